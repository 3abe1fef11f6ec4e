import type { DrillReport, DrillParticipant } from '../../../contracts/api/drills.ts';
import { drillsApi } from '../../../contracts/api/endpoints/drills.ts';
import { callApi } from '../../api/api.ts';
import { now } from '../../api/clock.ts';
import { useApi } from '../../api/use-api.ts';
import { DateTime } from '../../components/badges.tsx';
import { useDocumentTitle, Panel, Table, ListRow } from '../../components/layout.tsx';
import { formatTimeOfDay, formatLongDate, formatDateTime, roundDuration } from '../../format/times.ts';
import { channelIcon } from '../../components/channel-icon.ts';
import { ConfirmButton } from '../../components/dialog.tsx';
import { LoadingPage } from '../../components/async-content.tsx';
import { userLocale, texts } from '../../i18n/texts.ts';
import { ResponseTimePlot } from './response-time-plot.tsx';
import { DrillResponseTables } from './drill-response-tables.tsx';
import { isDrillCancelled } from './drill-cancelled.ts';
import { useCurrentAndNextDrill } from '../../components/use-drills.ts';
import { formatCsv } from '../../format/csv.ts';
import { downloadFile } from '../../components/files.ts';
import './drills.css';

const REFRESH_INTERVAL_MS = 2000;

/** A drill's report: who responded and how fast, and who was not reached and why. */
export function DrillPage({ id }: { readonly id: string }) {
  const t = texts.value;
  const report = useApi(drillsApi.get, { params: { id }, intervalMs: REFRESH_INTERVAL_MS });
  const drill = report.data.value;
  useDocumentTitle(drill?.name ?? t.drills.title);
  if (drill === undefined) return <LoadingPage error={report.error.value} reload={report.reload} />;
  const unanswered = drill.participants.filter(({ state }) => state !== 'answered');
  const unreached = unanswered.filter(({ state }) => state === 'unreached').length;
  const wasCancelled = isDrillCancelled(drill);
  const hasStarted = drill.state !== 'planned' && !wasCancelled;
  return (
    <main id="main" class="drill is-exercise" tabIndex={-1}>
      <div class="band band-exercise">
        <span class="status status-exercise">{t.drills.exercise}</span> {drill.name}
        <DateTime at={drill.starts_at} />
      </div>
      <div class="page">
        <header class="lead">
          <div>
            <h1>
              {wasCancelled
                ? t.drills.cancelled
                : hasStarted
                  ? t.drills.responded(drill.answered, drill.people)
                  : t.drills.participantCount(drill.people)}
            </h1>
            <Summary drill={drill} />
          </div>
          <div class="toolbar">
            {unanswered.length > 0 && drill.state === 'over' && hasStarted && (
              <a
                class="btn main"
                href={`/drills?people=${unanswered.map(({ person }) => person.handle).join('+')}#start`}
              >
                {t.drills.repeatForNonResponders(unanswered.length)}
              </a>
            )}
            {drill.state !== 'over' && !drill.read_only && <EndDrill drill={drill} reload={report.reload} />}
            {hasStarted && (
              <button class="btn" onClick={() => exportDrill(drill)}>
                {t.drills.export}
              </button>
            )}
          </div>
        </header>
        <div class="columns">
          <div class="panel-stack">
            <Panel
              id="silent"
              title={
                !hasStarted
                  ? t.drills.participants
                  : unanswered.length === 0
                    ? t.drills.allResponded
                    : t.drills.noResponseCount(unanswered.length)
              }
              aside={unreached > 0 && t.drills.notDeliveredCount(unreached)}
            >
              <ul>
                {unanswered.map((participant) => (
                  <UnansweredRow key={participant.person.handle} participant={participant} isPlanned={!hasStarted} />
                ))}
              </ul>
            </Panel>
            {drill.answered > 0 && (
              <Panel id="fast" title={t.drills.responseTimes} aside={t.drills.chartLegend}>
                <div class="fast">
                  <ResponseTimePlot drill={drill} />
                </div>
              </Panel>
            )}
            <Responses participants={drill.participants.filter(({ state }) => state === 'answered')} />
          </div>
          <div class="panel-stack">
            {hasStarted && <DrillResponseTables participants={drill.participants} />}
            {drill.state !== 'planned' && <NextDrillPanel />}
          </div>
        </div>
      </div>
    </main>
  );
}

function Summary({ drill }: { readonly drill: DrillReport }) {
  const t = texts.value;
  const { state, half_within_s: medianS, previous, ended_by: endedBy, starts_at: startsAt } = drill;
  const time = (seconds: number): string => t.span(roundDuration(seconds));
  return (
    <p class="why">
      {medianS !== null && <b>{t.drills.medianResponse(time(medianS))} </b>}
      {previous !== null && medianS !== null && (
        <>
          {t.drills.previous(
            formatLongDate(Date.parse(previous.starts_at), userLocale.value),
            time(previous.half_within_s),
          )}{' '}
        </>
      )}
      {state === 'running' && t.drills.running}
      {state === 'planned' && t.drills.planned(formatDateTime(Date.parse(startsAt), userLocale.value, now.value))}
      {endedBy !== null && (
        <>
          {t.drills.ended} <a href={`/alerts/${endedBy}`}>{t.drills.viewAlert}</a>
        </>
      )}
    </p>
  );
}

function EndDrill({ drill, reload }: { readonly drill: DrillReport; readonly reload: () => void }) {
  const t = texts.value.drills;
  const isPlanned = drill.state === 'planned';
  const action = isPlanned ? t.cancel : t.end;
  const end = async (): Promise<void> => {
    await callApi(drillsApi.end, { params: { id: drill.id } });
    reload();
  };
  return (
    <ConfirmButton
      label={action}
      title={isPlanned ? t.cancelTitle : t.endTitle}
      hint={isPlanned ? t.cancelHint : t.endHint}
      submitLabel={action}
      cancelLabel={t.dismissDialog}
      onSubmit={end}
    />
  );
}

interface UnansweredRowProps {
  readonly participant: DrillParticipant;
  readonly isPlanned: boolean;
}

function UnansweredRow({ participant, isPlanned }: UnansweredRowProps) {
  const t = texts.value.drills;
  const { person, state, channel, reached_at: reachedAt, reason, zones } = participant;
  const title = state === 'reached' ? t.deliveredNoResponse : state === 'waiting' ? t.waiting : t.notDeliveredTo;
  return (
    <ListRow
      icon={channel === null ? 'cross' : channelIcon(channel.kind)}
      title={isPlanned ? person.name : title(person.name)}
      description={
        reachedAt !== null && channel !== null
          ? t.deliveredAt(formatTimeOfDay(Date.parse(reachedAt), userLocale.value), channel.name)
          : reason
      }
    >
      {zones !== null && <span class="aside">{zones.map(({ name }) => name).join(', ')}</span>}
    </ListRow>
  );
}

function Responses({ participants }: { readonly participants: readonly DrillParticipant[] }) {
  const t = texts.value;
  if (participants.length === 0) return null;
  return (
    <Panel id="answers" title={t.drills.responses}>
      <Table class="who" columns={[t.drills.person, t.drills.channel, [t.drills.responseTime, 'num']]}>
        {participants.map(({ person, channel, after_s: afterS }) => (
          <tr key={person.handle}>
            <td>{person.name}</td>
            <td>{channel?.name}</td>
            <td class="num">{t.span(roundDuration(afterS ?? 0))}</td>
          </tr>
        ))}
      </Table>
    </Panel>
  );
}

function NextDrillPanel() {
  const t = texts.value.drills;
  const drills = useCurrentAndNextDrill();
  if (drills === undefined) return null;
  const { next } = drills;
  return (
    <Panel id="next" title={t.next}>
      <ListRow
        as="div"
        icon="clock"
        title={next === null ? t.noNext : formatDateTime(Date.parse(next.starts_at), userLocale.value, now.value)}
        description={next !== null && t.by(next.people, next.channels)}
      >
        <a class="act" href={next === null ? '/drills#start' : `/drills/${next.id}`}>
          {next === null ? t.schedule : t.view}
        </a>
      </ListRow>
    </Panel>
  );
}

const COLUMNS = ['handle', 'name', 'zones', 'state', 'channel', 'reached_at', 'after_s', 'reason'];

function exportDrill({ participants, starts_at: startsAt }: DrillReport): void {
  const lines = participants.map(
    ({ person, zones, state, channel, reached_at: reachedAt, after_s: afterS, reason }) => [
      ...[person.handle, person.name, zones?.map(({ name }) => name).join(', ') ?? '', state, channel?.name ?? ''],
      ...[reachedAt ?? '', afterS === null ? '' : Math.round(afterS * 10) / 10, reason ?? ''],
    ],
  );
  downloadFile(`drill-${startsAt.slice(0, 10)}.csv`, 'text/csv', formatCsv([COLUMNS, ...lines]));
}
