/** Decides when an event is estimated again, and whether it has changed enough for a new version of its alert. */
import { isEarthquakeRule } from '../../alerts/earthquake.ts';
import { distanceM } from '../../geo/position.ts';
import { intensityClass } from '../../seismology/intensity.ts';
import { peakIntensity } from '../../seismology/warned-area.ts';
import type { QuorumRule } from '../rules/rule.ts';
import { eventsForStatus, isPassing } from './earthquake/explain.ts';
import { isShakenBy, withoutMotionOf, withStationMotion } from './earthquake/measurement.ts';
import { estimateEvent } from './estimate-event.ts';
import {
  eventCentreOf,
  buildQuorumTransition,
  severityOfEvent,
  eventStatusOf,
  type QuorumEvent,
  type QuorumTransition,
  type LastPublishedEventState,
} from './quorum-event.ts';
import { triggeredFraction } from './triggered-fraction.ts';
import { independentVoters, type StationNetwork } from './trigger.ts';

/** Minimum interval between an earthquake's estimates. It is longer while `staleness` is below 1. */
const ESTIMATE_INTERVAL_US = 250_000;
/** Updates are published at most this often, unless a magnitude has grown by half a unit or an intensity by a class. */
const PUBLISH_INTERVAL_US = 1_000_000;

/** Completes a new event with what its stations have measured so far. */
export function startEvent(
  rule: QuorumRule,
  found: Omit<QuorumEvent, 'told'>,
  others: readonly QuorumEvent[],
  network: StationNetwork,
): QuorumEvent {
  let event: QuorumEvent = { ...found, told: { severity: rule.severity, voters: 0, position: eventCentreOf(found) } };
  if (isEarthquakeRule(rule)) {
    // When the last vote was delayed, the stations' newest reports are from after their strongest shaking.
    for (const station of [...(network.strongest?.values() ?? []), ...(network.moving?.values() ?? [])]) {
      const { position, device, status } = station.trigger;
      if (network.isExcluded?.(device) === true || eventsForStatus(rule, [event], status).length === 0) continue;
      const isVote =
        station === network.moving?.get(device) && event.members.some((member) => member.device === device);
      const isOwn =
        isVote ||
        (isPassing(rule, event, position, station.untilUs) &&
          !others.some((other) => isShakenBy(rule, other, station)));
      if (isOwn) event = withStationMotion(rule, event, withoutMotionOf(others, station), true);
    }
  }
  if (event.measurements !== undefined) {
    const atUs = measuredUntilUs(event, event.raisedUs);
    event = { ...estimateEvent(rule, event, network), estimatedUs: atUs, publishedUs: atUs };
  }
  return { ...event, told: summaryOf(rule, event) };
}

/**
 * Appends an update to `transitions` if the event has changed enough.
 *
 * @param atUs time of the change. For a motion report it is by the station's clock, so that replays are repeatable.
 */
export function reviseEvent(
  rule: QuorumRule,
  before: QuorumEvent,
  network: StationNetwork,
  transitions: QuorumTransition[],
  atUs: number,
): QuorumEvent {
  const isDue = isEstimateDue(rule, before, atUs);
  if (!isDue && before.measurements !== undefined) return before;
  const event = isDue
    ? { ...estimateEvent(rule, before, network), estimatedUs: measuredUntilUs(before, atUs) }
    : before;
  const [was, is] = [before.shaking, event.shaking];
  const classOf = (shaking: typeof was): number => intensityClass(peakIntensity(shaking?.warned ?? []));
  const isUrgent = classOf(is) > classOf(was) || (is?.magnitude ?? 0) >= (was?.magnitude ?? 0) + 0.5;
  const hasChanged = is?.magnitude !== was?.magnitude || is?.warned !== was?.warned;
  const told = summaryOf(rule, event);
  if (!isUrgent && !isOutdated(rule, event, told)) {
    if (!hasChanged) return { ...event, shaking: was };
    if (atUs - (before.publishedUs ?? -Infinity) < PUBLISH_INTERVAL_US)
      return { ...event, shaking: was, staleness: ESTIMATE_INTERVAL_US / PUBLISH_INTERVAL_US };
  }
  const updated = { ...event, told, publishedUs: atUs };
  const fraction = triggeredFraction(rule, independentVoters(event.members), event.origin, network);
  transitions.push(buildQuorumTransition(rule, updated, 'updated', fraction));
  return updated;
}

/** The end of an event's data. Dated by the server's clock instead, an estimate would hold back the reports of slow links. */
const measuredUntilUs = ({ shookUs, measurements = [] }: Omit<QuorumEvent, 'told'>, nowUs: number): number =>
  Math.min(nowUs, Math.max(shookUs, ...measurements.map(({ untilUs }) => untilUs)));

/** Without measurements only new votes matter, and one more changes little among many. */
function isEstimateDue(rule: QuorumRule, event: QuorumEvent, atUs: number): boolean {
  const { measurements, estimatedUs = -Infinity, staleness = 0, locatedFrom } = event;
  if (measurements === undefined)
    return rule.wave !== undefined && independentVoters(event.members).length > locatedFrom * 1.1;
  return (atUs - estimatedUs) * Math.min(1, staleness) >= ESTIMATE_INTERVAL_US;
}

/** The votes have doubled, the severity or status has changed, or the origin has moved by more than its error. */
function isOutdated(rule: QuorumRule, { told, origin }: QuorumEvent, now: LastPublishedEventState): boolean {
  const movedM = origin === undefined ? 0 : distanceM(origin.position, told.position);
  return (
    now.severity !== told.severity ||
    now.status !== (told.status ?? now.status) ||
    now.voters >= 2 * told.voters ||
    movedM > Math.max(origin?.errorM ?? 0, rule.within_m / 100)
  );
}

function summaryOf(rule: QuorumRule, event: QuorumEvent): LastPublishedEventState {
  const voters = independentVoters(event.members).length;
  const [severity, status] = [severityOfEvent(rule, event), eventStatusOf(rule, event)];
  return { severity, status, voters, position: eventCentreOf(event) };
}
