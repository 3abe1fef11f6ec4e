/** Which incidents the summary on Home names. This module must not use the DOM. */
import type { TimelineIncident, TimelineLane } from '../../../contracts/api/alert-timeline.ts';
import { bySeverity, spanOf } from '../../components/timeline/scale.ts';

const MAX_SENTENCES = 2;

const concernOf = ({ escalated, unacknowledged }: TimelineIncident): number =>
  Number(escalated === true) + Number(unacknowledged === true);

/**
 * The worst ended incidents: the most severe, then the escalated or unacknowledged, then the longest. A lane gets a second
 * sentence only if no other lane needs one.
 */
export function worstEnded<Lane extends Pick<TimelineLane, 'incidents'>>(lanes: readonly Lane[], nowMs: number) {
  const worstFirst = lanes
    .flatMap((lane) => lane.incidents.map((incident) => ({ lane, incident, ...spanOf(incident, nowMs) })))
    .filter(({ incident }) => incident.state !== 'active')
    .sort(
      (a, b) =>
        bySeverity(a.incident, b.incident) ||
        concernOf(b.incident) - concernOf(a.incident) ||
        b.toMs - b.fromMs - (a.toMs - a.fromMs),
    );
  const worstOfLanes = worstFirst.filter((each) => worstFirst.find(({ lane }) => lane === each.lane) === each);
  return [...new Set([...worstOfLanes, ...worstFirst])].slice(0, MAX_SENTENCES);
}
