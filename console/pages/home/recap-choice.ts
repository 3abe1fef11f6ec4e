/** Which incidents the summary on Home names. This module must not use the DOM. */
import type { TimelineIncident, TimelineLane } from '../../../contracts/api/alert-timeline.ts';
import { byGravity, type Gravity } from '../../../core/alerts/concern.ts';
import type { Period } from '../../app/period-link.ts';
import { spanOf } from '../../components/timeline/scale.ts';

const MAX_SENTENCES = 3;

const gravityOf = ({ incident, fromMs, toMs }: Period & { readonly incident: TimelineIncident }): Gravity => ({
  ...incident,
  durationMs: toMs - fromMs,
});

/** New limits that end an alert usually correct a mistake in the set-up. */
const lastIfCorrected = ({ end_reason: reason }: TimelineIncident): number => Number(reason === 'limits_changed');

/** The gravest ended incidents. A lane gets a second sentence only if no other lane needs one. */
export function worstEnded<Lane extends Pick<TimelineLane, 'incidents'>>(lanes: readonly Lane[], nowMs: number) {
  const worstFirst = lanes
    .flatMap((lane) => lane.incidents.map((incident) => ({ lane, incident, ...spanOf(incident, nowMs) })))
    .filter(({ incident }) => incident.state !== 'active')
    .sort((a, b) => lastIfCorrected(a.incident) - lastIfCorrected(b.incident) || byGravity(gravityOf(a), gravityOf(b)));
  const worstOfLanes = worstFirst.filter(
    (each) => !lastIfCorrected(each.incident) && worstFirst.find(({ lane }) => lane === each.lane) === each,
  );
  return [...new Set([...worstOfLanes, ...worstFirst])].slice(0, MAX_SENTENCES);
}
