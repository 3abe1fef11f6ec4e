/**
 * The second way to detect an earthquake: sustained strong motion at two independent sites (compare PLUM and SASMEX).
 * It needs no onsets and no origin.
 *
 * Two sites can be disturbed by chance at once, so their neighbours are checked too. Quiet ones must not outnumber moving ones,
 * and a third site must be moving. Two sites alone suffice only where no other is near enough to confirm them.
 */
import { leastSeriousStatus, mostSeriousStatusWithQuorum } from '../../../alerts/alert.ts';
import { distanceM } from '../../../geo/position.ts';
import { predominantFrequencyHz } from '../../../seismology/motion.ts';
import {
  MAX_FREQUENCY_HZ,
  MIN_STRONG_MOTION_SITES,
  MIN_STRONG_MOTION_DURATION_S,
} from '../../../seismology/strong-motion.ts';
import { isRuleScheduledAndUnmuted } from '../../rules/active-hours.ts';
import type { QuorumRule } from '../../rules/rule.ts';
import {
  SAME_ARRIVAL_US,
  sortedByOnset,
  IndependentVoteCounter,
  independentVoters,
  type ShakingStation,
  type StationNetwork,
  type Trigger,
} from '../trigger.ts';
import type { DetectedEarthquake } from './detected-earthquake.ts';
import { eventsForStatus, hasArrived, isPlausible } from './explain.ts';
import { withoutMotionOf } from './measurement.ts';
import { hasShakingReturned } from './renewal.ts';

/** Strong motion at two sites farther apart than this is treated as a coincidence. */
export const MAX_PAIR_M = 200_000;
/** One train or building site can shake two sites that are closer than this. */
const MIN_LONE_PAIR_M = 5000;
/** An earthquake of intensity III at one site is measurable up to this distance from it. */
const MEASURABLE_RADIUS_M = 100_000;
const NEIGHBOURS = 4;
/** Maximum age of a report. Allows for devices that send a message every 10 s. */
export const FRESH_US = 12e6;
/** An onset that precedes the strong motion by more than this belongs to another signal. */
const MAX_LEAD_US = 30e6;
/** How much weaker than a strong site its neighbour may be (MMI), and the distance that allows one unit more. */
const NEIGHBOUR_DEFICIT = 2.5;
const DEFICIT_PER_M = 1 / 40_000;

/** Returns a new event (without measurements) if this report completes a strong-motion quorum. */
export function detectStrongMotionEvent(
  rule: QuorumRule,
  events: readonly DetectedEarthquake[],
  newest: ShakingStation,
  network: StationNetwork,
): Pick<DetectedEarthquake, 'subject' | 'members' | 'strongMotionStatus'> | undefined {
  const isExplained = (station: ShakingStation): boolean =>
    eventsForStatus(rule, events, station.trigger.status).some((event) => explainsStrongMotion(rule, event, station));
  const isCandidate = (station: ShakingStation): boolean =>
    station.isFixed &&
    network.isExcluded?.(station.trigger.device) !== true &&
    (station.strong?.intensity ?? 0) >= (rule.strong_motion?.intensity ?? Infinity) &&
    Math.abs(station.untilUs - newest.untilUs) <= FRESH_US &&
    !isExplained(station);
  if (!isCandidate(newest) || !isRuleScheduledAndUnmuted(rule, undefined, newest.untilUs)) return undefined;
  const partners = [...(network.moving?.values() ?? [])]
    .filter(
      (station) => apartM(station, newest) <= MAX_PAIR_M && areIndependent(station, newest) && isCandidate(station),
    )
    .sort((a, b) => apartM(a, newest) - apartM(b, newest));
  for (const partner of partners.slice(0, NEIGHBOURS)) {
    const pair = [newest, partner] as const;
    if (!areAlike(newest, partner) || !isConfirmed(rule, pair, network)) continue;
    const statuses = [newest.trigger.status, partner.trigger.status];
    return {
      // The suffix keeps the subject unique: the same stream entry may carry a vote that starts another event.
      subject: `${newest.trigger.id}-m`,
      members: sortedByOnset(pair.map((station) => voteOf(withoutMotionOf(events, station)))),
      strongMotionStatus: mostSeriousStatusWithQuorum(statuses, MIN_STRONG_MOTION_SITES),
    };
  }
  return undefined;
}

function explainsStrongMotion(rule: QuorumRule, event: DetectedEarthquake, station: ShakingStation): boolean {
  const { trigger, untilUs, recent, strong } = station;
  const { position } = trigger;
  const freshUntilUs = event.raisedUs + FRESH_US;
  if (hasShakingReturned(rule, event, station, freshUntilUs)) return false;
  // An alert covers the spell of strong motion that raised it, however badly it is located.
  const isSameSpell = event.origin === undefined || (strong?.sinceUs ?? 0) <= freshUntilUs;
  const isNear = event.members.some((member) => distanceM(member.position, position) <= MAX_PAIR_M);
  if (event.strongMotionStatus !== undefined && isSameSpell && isNear) return true;
  // A coda can stay strong for long, but not stronger than the earthquake could have been.
  return hasArrived(rule, event, position, untilUs) && isPlausible(rule, event, position, untilUs, recent.acceleration);
}

/** Whether two sites measured strong motion. Such an event is never cancelled for missing onsets. */
export function isConfirmedByMotion({ strongMotionStatus, measurements = [] }: DetectedEarthquake): boolean {
  const strong = measurements.filter(({ isStrong, isFixed }) => isStrong && isFixed);
  return strongMotionStatus !== undefined || independentVoters(strong).length >= MIN_STRONG_MOTION_SITES;
}

/** Whether the two sites' intensities are close enough to come from one earthquake. */
function areAlike(a: ShakingStation, b: ShakingStation): boolean {
  const difference = Math.abs((a.strong?.intensity ?? 0) - (b.strong?.intensity ?? 0));
  return difference <= NEIGHBOUR_DEFICIT + DEFICIT_PER_M * apartM(a, b);
}

function isConfirmed(
  rule: QuorumRule,
  pair: readonly [ShakingStation, ShakingStation],
  network: StationNetwork,
): boolean {
  const [a, b] = pair;
  const status = leastSeriousStatus(a.trigger.status, b.trigger.status);
  // A moving station that cannot confirm the event (mobile, faulty or an exercise device) does not contradict it
  // either.
  const canConfirm = (device: string): boolean => {
    const station = network.moving?.get(device);
    return (
      station === undefined ||
      (station.isFixed && station.fault === undefined && leastSeriousStatus(station.trigger.status, status) === status)
    );
  };
  const neighbourhoods = pair.map((site) => neighboursOf(site, pair, network, canConfirm));
  const isMoving = (device: string): boolean => {
    const station = network.moving?.get(device);
    return (
      station !== undefined &&
      predominantFrequencyHz(station.recent) <= MAX_FREQUENCY_HZ + 1 &&
      Math.abs(station.untilUs - a.untilUs) <= FRESH_US
    );
  };
  const isContradicted = pair.some((site, index) => {
    const neighbours = neighbourhoods[index] ?? [];
    const quiet = neighbours.filter(({ device, awayM, heardUntilUs }) => {
      const dueUs =
        (site.strong?.sinceUs ?? 0) +
        (awayM / (rule.wave?.fast_m_s ?? Infinity) - MIN_STRONG_MOTION_DURATION_S / 2) * 1e6;
      return awayM <= MEASURABLE_RADIUS_M && heardUntilUs >= dueUs && !isMoving(device);
    });
    return quiet.length > neighbours.filter(({ device }) => isMoving(device)).length + 1;
  });
  if (isContradicted) return false;
  const others = neighbourhoods.flat();
  if (others.some(({ device }) => isMoving(device))) return true;
  const isAlone = others.every(({ awayM }) => awayM > MEASURABLE_RADIUS_M);
  return isAlone && apartM(a, b) >= MIN_LONE_PAIR_M && pair.every(({ strong }) => strong?.hasGrown === true);
}

/** The nearest online stations that are independent of the pair and of each other. */
function neighboursOf(
  { trigger }: ShakingStation,
  pair: readonly ShakingStation[],
  network: StationNetwork,
  canConfirm: (device: string) => boolean,
) {
  const votes = new IndependentVoteCounter();
  for (const site of pair) votes.add(site.trigger);
  return [...network.onlineStations(trigger.position, MAX_PAIR_M)]
    .map((station) => ({ ...station, awayM: distanceM(trigger.position, station.position) }))
    .sort((a, b) => a.awayM - b.awayM)
    .filter((station) => canConfirm(station.device) && votes.add(station))
    .slice(0, NEIGHBOURS);
}

/** Converts a station's strong motion into a vote. */
function voteOf(station: ShakingStation): Trigger {
  const { trigger, whole, strong, renewedUs = -Infinity } = station;
  const strongFromUs = (strong?.sinceUs ?? trigger.onsetUs) - MIN_STRONG_MOTION_DURATION_S * 1e6;
  const beganUs = Math.max(strongFromUs, renewedUs);
  // An onset from before the shaking died down belongs to the earlier shock.
  const earliestUs = Math.max(beganUs - MAX_LEAD_US, renewedUs - SAME_ARRIVAL_US);
  const arrival = [whole, station].find(({ onsetUs }) => onsetUs >= earliestUs);
  const { isInCoda, ...vote } = { ...trigger, onsetUs: arrival?.onsetUs ?? beganUs };
  if (arrival?.isSharp !== true) return { ...vote, isEmergent: true };
  return arrival !== station ? vote : { ...vote, isInCoda };
}

const apartM = (a: ShakingStation, b: ShakingStation): number => distanceM(a.trigger.position, b.trigger.position);

const areIndependent = (a: ShakingStation, b: ShakingStation): boolean =>
  independentVoters([a.trigger, b.trigger]).length === 2;
