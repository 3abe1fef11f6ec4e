import { useEffect, useState } from 'preact/hooks';
import { z } from 'zod';
import { drillReportSchema, type DrillReport, type DrillParticipant } from '../../../contracts/api/drills.ts';
import { callApi } from '../../api/api.ts';
import { now } from '../../api/clock.ts';
import { useResource } from '../../api/use-resource.ts';
import { formatClock, formatLongDay, formatDateTime, roundDuration } from '../../format/times.ts';
import { channelIcon } from '../../components/channel-icon.ts';
import { Dialog } from '../../components/dialog.tsx';
import { Icon } from '../../components/icon.tsx';
import { LoadingPage } from '../../components/async-content.tsx';
import { reader, texts } from '../../i18n/texts.ts';
import { ResponseTimePlot } from './response-time-plot.tsx';
import { ResponseTables } from './response-tables.tsx';
import { isDrillCancelled } from './drill-cancelled.ts';
import { exportDrill } from './export-drill.ts';
import { NextDrillPanel } from './next-drill.tsx';
import './drills.css';

const EVERY_MS = 2000;

/** A drill's report: who responded and how fast, and who was not reached and why. */
export function DrillPage({ id }: { readonly id: string }) {
  const t = texts.value;
  const report = useResource(
    id,
    (signal) => callApi(drillReportSchema, `/v1/drills/${encodeURIComponent(id)}`, { signal }),
    EVERY_MS,
  );
  const drill = report.data.value;
  useEffect(() => {
    document.title = `${drill?.name ?? t.drills.title} · Telltale`;
  }, [drill?.name, t]);
  if (drill === undefined) return <LoadingPage error={report.error.value} reload={report.reload} />;
  const unanswered = drill.participants.filter(({ state }) => state !== 'answered');
  const unreached = unanswered.filter(({ state }) => state === 'unreached').length;
  const wasCancelled = isDrillCancelled(drill);
  const hasStarted = drill.state !== 'planned' && !wasCancelled;
  return (
    <main id="main" class="drill is-exercise" tabIndex={-1}>
      <div class="band band-exercise">
        <span class="status status-exercise">{t.drills.exercise}</span> {drill.name}
        <time dateTime={drill.starts_at}>{formatDateTime(Date.parse(drill.starts_at), reader.value, now.value)}</time>
      </div>
      <div class="page">
        <header class="lead">
          <div>
            <h1>
              {wasCancelled
                ? t.drills.calledOff
                : hasStarted
                  ? t.drills.answered(drill.answered, drill.people)
                  : t.drills.asks(drill.people)}
            </h1>
            <Summary drill={drill} />
          </div>
          <div class="do">
            {unanswered.length > 0 && drill.state === 'over' && hasStarted && (
              <a
                class="btn main"
                href={`/drills?people=${unanswered.map(({ person }) => person.handle).join('+')}#start`}
              >
                {t.drills.again(unanswered.length)}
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
        <div class="cols">
          <div>
            <section class="panel" aria-labelledby="silent">
              <header>
                <h2 id="silent">
                  {!hasStarted
                    ? t.drills.asked
                    : unanswered.length === 0
                      ? t.drills.all
                      : t.drills.silent(unanswered.length)}
                </h2>
                {unreached > 0 && <span class="end">{t.drills.unreachedOf(unreached)}</span>}
              </header>
              <ul>
                {unanswered.map((participant) => (
                  <UnansweredRow key={participant.person.handle} participant={participant} isPlanned={!hasStarted} />
                ))}
              </ul>
            </section>
            {drill.answered > 0 && (
              <section class="panel" aria-labelledby="fast">
                <header>
                  <h2 id="fast">{t.drills.fast}</h2>
                  <span class="end">{t.drills.dot}</span>
                </header>
                <div class="fast">
                  <ResponseTimePlot drill={drill} />
                </div>
              </section>
            )}
            <Responses participants={drill.participants.filter(({ state }) => state === 'answered')} />
          </div>
          <div>
            {hasStarted && <ResponseTables participants={drill.participants} />}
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
    <p>
      {medianS !== null && <b>{t.drills.half(time(medianS))} </b>}
      {previous !== null && medianS !== null && (
        <>
          {t.drills.before(
            formatLongDay(Date.parse(previous.starts_at), reader.value),
            time(previous.half_within_s),
          )}{' '}
        </>
      )}
      {state === 'running' && t.drills.running}
      {state === 'planned' && t.drills.planned(formatDateTime(Date.parse(startsAt), reader.value, now.value))}
      {endedBy !== null && (
        <>
          {t.drills.ended} <a href={`/alerts/${endedBy}`}>{t.drills.theAlert}</a>
        </>
      )}
    </p>
  );
}

/** Button that ends a running drill early, or cancels a planned one. */
function EndDrill({ drill, reload }: { readonly drill: DrillReport; readonly reload: () => void }) {
  const t = texts.value.drills;
  const [isEnding, setEnding] = useState(false);
  const isPlanned = drill.state === 'planned';
  const action = isPlanned ? t.callOff : t.end;
  const end = async (): Promise<void> => {
    await callApi(z.unknown(), `/v1/drills/${drill.id}`, { method: 'DELETE' });
    reload();
  };
  return (
    <>
      <button class="btn" onClick={() => setEnding(true)}>
        {action}
      </button>
      {isEnding && (
        <Dialog
          title={isPlanned ? t.callOffTitle : t.endTitle}
          hint={isPlanned ? t.callOffHint : t.endHint}
          submitLabel={action}
          cancelLabel={t.keep}
          onSubmit={end}
          closed={() => setEnding(false)}
        />
      )}
    </>
  );
}

interface UnansweredRowProps {
  readonly participant: DrillParticipant;
  readonly isPlanned: boolean;
}

function UnansweredRow({ participant, isPlanned }: UnansweredRowProps) {
  const t = texts.value.drills;
  const { person, state, channel, reached_at: reachedAt, reason, zones } = participant;
  const title = state === 'reached' ? t.reached : state === 'waiting' ? t.waiting : t.unreached;
  return (
    <li class="row">
      <Icon name={channel === null ? 'cross' : channelIcon(channel.kind)} />
      <div>
        <h3>{isPlanned ? person.name : title(person.name)}</h3>
        <p>
          {reachedAt !== null && channel !== null
            ? t.at(formatClock(Date.parse(reachedAt), reader.value), channel.name)
            : reason}
        </p>
      </div>
      {zones !== null && <span class="aside">{zones.map(({ name }) => name).join(', ')}</span>}
    </li>
  );
}

function Responses({ participants }: { readonly participants: readonly DrillParticipant[] }) {
  const t = texts.value;
  if (participants.length === 0) return null;
  return (
    <section class="panel" aria-labelledby="answers">
      <header>
        <h2 id="answers">{t.drills.who}</h2>
      </header>
      <table class="table who">
        <thead>
          <tr>
            <th>{t.drills.person}</th>
            <th>{t.drills.channel}</th>
            <th class="num">{t.drills.after}</th>
          </tr>
        </thead>
        <tbody>
          {participants.map(({ person, channel, after_s: afterS }) => (
            <tr key={person.handle}>
              <td>{person.name}</td>
              <td>{channel?.name}</td>
              <td class="num">{t.span(roundDuration(afterS ?? 0))}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}
