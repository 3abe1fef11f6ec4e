import type { DrillParticipant } from '../../../contracts/api/drills.ts';
import { Panel, Table } from '../../components/layout.tsx';
import { formatNumber } from '../../format/measures.ts';
import { roundDuration } from '../../format/times.ts';
import { userLocale, texts } from '../../i18n/texts.ts';

export function DrillResponseTables({ participants }: { readonly participants: readonly DrillParticipant[] }) {
  const t = texts.value.drills;
  const channels = groupResponses(participants, ({ channel }) => (channel === null ? [] : [channel.name]));
  // Participants with access to all zones are not counted in any zone.
  const zones = groupResponses(participants, ({ zones: own }) => own?.map(({ name }) => name) ?? []);
  return (
    <>
      {channels.length > 0 && <Groups id="by-channel" title={t.byChannel} what={t.channel} groups={channels} />}
      {zones.length > 0 && <Groups id="by-zone" title={t.byZone} what={t.zone} groups={zones} />}
    </>
  );
}

interface GroupsProps {
  readonly id: string;
  readonly title: string;
  readonly what: string;
  readonly groups: readonly ResponseGroup[];
}

function Groups({ id, title, what, groups }: GroupsProps) {
  const t = texts.value;
  const { locale } = userLocale.value;
  return (
    <Panel id={id} title={title}>
      <Table columns={[what, [t.drills.respondedColumn, 'num'], [t.deliveries.medianDelay, 'num']]}>
        {groups.map(({ name, people, answered, medianS }) => (
          <tr key={name}>
            <td>{name}</td>
            <td class={`num${answered < people ? ' missing' : ''}`}>
              {t.deliveries.deliveredOfTotal(formatNumber(answered, locale), formatNumber(people, locale))}
            </td>
            <td class="num">{medianS === undefined ? '–' : t.span(roundDuration(medianS))}</td>
          </tr>
        ))}
      </Table>
    </Panel>
  );
}

interface ResponseGroup {
  readonly name: string;
  readonly people: number;
  readonly answered: number;
  /** Median response time in seconds; undefined if no participant has responded. */
  readonly medianS: number | undefined;
}

/** Groups participants, counting each in every group that `namesOf` returns. Sorted by lowest response rate. */
function groupResponses(
  participants: readonly DrillParticipant[],
  namesOf: (participant: DrillParticipant) => readonly string[],
): readonly ResponseGroup[] {
  const groups = new Map<string, DrillParticipant[]>();
  for (const participant of participants) {
    for (const name of namesOf(participant)) groups.set(name, [...(groups.get(name) ?? []), participant]);
  }
  return [...groups]
    .map(([name, people]): ResponseGroup => {
      const times = people.flatMap(({ after_s: afterS }) => (afterS === null ? [] : [afterS])).sort((a, b) => a - b);
      return { name, people: people.length, answered: times.length, medianS: times[Math.ceil(times.length / 2) - 1] };
    })
    .sort((a, b) => a.answered / a.people - b.answered / b.people || b.people - a.people);
}
