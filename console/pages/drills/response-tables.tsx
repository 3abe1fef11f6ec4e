import type { DrillParticipant } from '../../../contracts/api/drills.ts';
import { Panel, Table } from '../../components/layout.tsx';
import { formatNumber } from '../../format/measures.ts';
import { roundDuration } from '../../format/times.ts';
import { userLocale, texts } from '../../i18n/texts.ts';
import { groupResponses, type ResponseGroup } from './response-groups.ts';

/** Response rates and median response times by channel and by zone. */
export function ResponseTables({ participants }: { readonly participants: readonly DrillParticipant[] }) {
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
              {t.deliveries.of(formatNumber(answered, locale), formatNumber(people, locale))}
            </td>
            <td class="num">{medianS === undefined ? '–' : t.span(roundDuration(medianS))}</td>
          </tr>
        ))}
      </Table>
    </Panel>
  );
}
