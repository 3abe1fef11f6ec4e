/** Decides when an earthquake is estimated again, and whether it has changed enough for a new version of its alert. */
import { intensityClass } from '../../../seismology/intensity.ts';
import { peakIntensity } from '../../../seismology/estimate-shaking.ts';
import type { QuorumRule } from '../../rules/rule.ts';
import { hasMoreVotes, isOutdated, type Revision } from '../publish-event.ts';
import { eventCentreOf, type EventSummary } from '../quorum-event.ts';
import { triggeredFraction } from '../triggered-fraction.ts';
import { independentVoters, type StationNetwork } from '../trigger.ts';
import {
  describeEarthquake,
  severityOfEarthquake,
  statusOfEarthquake,
  type DetectedEarthquake,
} from './detected-earthquake.ts';
import { estimateSource } from './estimate-source.ts';
import { eventsForStatus, isPassing } from './explain.ts';
import { isShakenBy, withoutMotionOf, withStationMotion } from './measurement.ts';
import { samplerEffort } from './sampler-effort.ts';

/** Minimum interval between an earthquake's estimates. It is longer while `staleness` is below 1. */
const ESTIMATE_INTERVAL_US = 250_000;
/** Below half the sampler's full effort, the interval grows too, up to this. */
const LONGEST_INTERVAL_US = 4e6;
/**
 * While the worker lags, refinements are at least this many intervals apart: a second for a single new earthquake. They
 * never stop, because a growing magnitude widens the warning.
 */
const LAGGING_INTERVALS = 4;
const LONGEST_LAGGING_INTERVAL_US = 8e6;
/** Updates are published at most this often, unless a magnitude has grown by half a unit or an intensity by a class. */
const PUBLISH_INTERVAL_US = 1_000_000;

/** Completes a new earthquake with what its stations have measured so far. */
export function startEarthquake(
  rule: QuorumRule,
  found: Omit<DetectedEarthquake, 'lastPublished'>,
  others: readonly DetectedEarthquake[],
  network: StationNetwork,
): DetectedEarthquake {
  const unpublished = { severity: rule.severity, voters: 0, position: eventCentreOf(found) };
  let event: DetectedEarthquake = { ...found, lastPublished: unpublished };
  // When the last vote was delayed, the stations' newest reports are from after their strongest shaking.
  for (const station of [...(network.strongest?.values() ?? []), ...(network.moving?.values() ?? [])]) {
    const { position, device, status } = station.trigger;
    if (network.isExcluded?.(device) === true || eventsForStatus(rule, [event], status).length === 0) continue;
    const isVote = station === network.moving?.get(device) && event.members.some((member) => member.device === device);
    const isOwn =
      isVote ||
      (isPassing(rule, event, position, station.untilUs) && !others.some((other) => isShakenBy(rule, other, station)));
    if (isOwn) event = withStationMotion(rule, event, withoutMotionOf(others, station), true);
  }
  if (event.measurements !== undefined) {
    const atUs = measuredUntilUs(event, event.raisedUs);
    const effort = samplerEffort(event.raisedUs, others, event.raisedUs);
    event = { ...estimateSource(rule, event, network, effort), estimatedUs: atUs, publishedUs: atUs };
  }
  return { ...event, lastPublished: summaryOf(rule, event) };
}

/** @param atUs time of the change. For a motion report it is by the station's clock, so that replays are repeatable. */
export function reviseEarthquake(
  rule: QuorumRule,
  before: DetectedEarthquake,
  active: readonly DetectedEarthquake[],
  network: StationNetwork,
  atUs: number,
): Revision {
  const others = active.filter(({ subject }) => subject !== before.subject);
  const effort = samplerEffort(before.raisedUs, others, atUs);
  const isDue = isEstimateDue(before, effort, atUs) && !isDeferred(before, effort, network, atUs);
  if (!isDue && before.measurements !== undefined) return { event: before };
  const event = isDue
    ? { ...estimateSource(rule, before, network, effort), estimatedUs: measuredUntilUs(before, atUs) }
    : before;
  const [was, is] = [before.shaking, event.shaking];
  const classOf = (shaking: typeof was): number => intensityClass(peakIntensity(shaking?.warned ?? []));
  const isUrgent = classOf(is) > classOf(was) || (is?.magnitude ?? 0) >= (was?.magnitude ?? 0) + 0.5;
  const hasChanged = is?.magnitude !== was?.magnitude || is?.warned !== was?.warned;
  const lastPublished = summaryOf(rule, event);
  if (!isUrgent && !isOutdated(rule, event, lastPublished)) {
    if (!hasChanged) return { event: { ...event, shaking: was } };
    if (atUs - (before.publishedUs ?? -Infinity) < PUBLISH_INTERVAL_US)
      return { event: { ...event, shaking: was, staleness: ESTIMATE_INTERVAL_US / PUBLISH_INTERVAL_US } };
  }
  const updated = { ...event, lastPublished, publishedUs: atUs };
  const fraction = triggeredFraction(rule, independentVoters(event.members), event.origin, network);
  return { event: updated, update: describeEarthquake(rule, updated, 'updated', fraction) };
}

/** The end of an event's data. Dated by the server's clock instead, an estimate would hold back the reports of slow links. */
const measuredUntilUs = ({ shookUs, measurements = [] }: DetectedEarthquake, nowUs: number): number =>
  Math.min(nowUs, Math.max(shookUs, ...measurements.map(({ untilUs }) => untilUs)));

function isEstimateDue(event: DetectedEarthquake, effort: number, atUs: number): boolean {
  const { measurements, estimatedUs = -Infinity, staleness = 0 } = event;
  if (measurements === undefined) return hasMoreVotes(event);
  return (atUs - estimatedUs) * Math.min(1, staleness) >= estimateIntervalUs(effort);
}

/** Until an earthquake has a magnitude, each of its estimates counts as the first, which is never deferred. */
function isDeferred(event: DetectedEarthquake, effort: number, network: StationNetwork, atUs: number): boolean {
  const { shaking, estimatedUs = -Infinity } = event;
  if (network.isLagging !== true || shaking?.magnitude === undefined) return false;
  return atUs - estimatedUs < Math.min(LONGEST_LAGGING_INTERVAL_US, LAGGING_INTERVALS * estimateIntervalUs(effort));
}

const estimateIntervalUs = (effort: number): number =>
  Math.min(LONGEST_INTERVAL_US, ESTIMATE_INTERVAL_US / Math.min(1, 2 * effort));

function summaryOf(rule: QuorumRule, event: DetectedEarthquake): EventSummary {
  const voters = independentVoters(event.members).length;
  const [severity, status] = [severityOfEarthquake(rule, event), statusOfEarthquake(rule, event)];
  return { severity, status, voters, position: eventCentreOf(event) };
}
