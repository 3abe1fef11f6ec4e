import type { Timeline, TimelineIncident } from '../../../../contracts/api/alert-timeline.ts';
import { Figure, Figures } from '../../../components/figures.tsx';
import { formatRoughDuration, laneNameOf, levelOf } from '../../../components/timeline/incident-text.ts';
import { bySeverity } from '../../../components/timeline/scale.ts';
import { formatNumber } from '../../../format/measures.ts';
import { userLocale } from '../../../i18n/texts.ts';
import { timelineTexts } from '../../../i18n/timeline.ts';

const isActive = ({ state }: TimelineIncident): boolean => state === 'active';

export function Totals({ timeline: { totals, lanes } }: { readonly timeline: Timeline }) {
  const t = timelineTexts.value;
  const number = (count: number): string => formatNumber(count, userLocale.value.locale);
  const nameLanes = (count: number, matches: (incident: TimelineIncident) => boolean): string | undefined => {
    const lane = lanes.find(({ incidents }) => incidents.some(matches));
    if (lane === undefined) return undefined;
    const isOnlyLane = lane.incidents.filter(matches).length === count;
    // A crowded lane does not name all of its incidents.
    if (!isOnlyLane && lane.crowd.length > 0) return undefined;
    return isOnlyLane ? laneNameOf(lane) : t.andOthers(laneNameOf(lane));
  };
  const { devices, devices_with_incidents: alerted, median_resolved_s: medianS } = totals;
  const notes = {
    incidents: alerted > 0 && t.onDevices(number(alerted), number(devices)),
    active: nameLanes(totals.active, isActive),
    escalated: nameLanes(totals.escalated, ({ escalated }) => escalated === true),
    resolved: medianS !== null && t.median(formatRoughDuration(medianS)),
  };
  const [worst] = lanes.flatMap(({ incidents }) => incidents.filter(isActive)).sort(bySeverity);
  return (
    <Figures class="timeline-totals">
      {(['incidents', 'active', 'escalated', 'resolved'] as const).map((name) => (
        <Figure
          key={name}
          label={t.totals[name]}
          value={number(totals[name])}
          note={notes[name]}
          level={name === 'active' && worst ? levelOf(worst) : undefined}
        />
      ))}
    </Figures>
  );
}
