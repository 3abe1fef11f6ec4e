/**
 * The second way to detect an earthquake: sustained strong motion at two independent sites (compare PLUM and SASMEX).
 * It needs no onsets and no origin.
 *
 * Two sites can be disturbed by chance at once, so the neighbours are heard too. Quiet ones must not outnumber moving ones,
 * and a third site must be moving. Two sites alone suffice only where no other is near enough to confirm them.
 */
import { leastSerious, statusOfMany } from '../../../alerts/alert.ts';
import { distanceM } from '../../../geo/position.ts';
import { intensityOfMotion } from '../../../seismology/intensity.ts';
import { STRONG_SITES, SUSTAINED_S } from '../../../seismology/strong-motion.ts';
import { isInForce } from '../../in-force.ts';
import type { QuorumRule } from '../../rule.ts';
import { statusOf, type QuorumEvent } from '../quorum-event.ts';
import { inOrder, Votes, votersAmong, type MovingStation, type Network, type Trigger } from '../trigger.ts';
import { expectedAt, isPassing, isSinceFirstWave } from './wavefield.ts';

/** Farther apart, two strong sites are taken for a coincidence. */
const MAX_PAIR_M = 200_000;
/** Nearer, one train or building site can shake both. */
const MIN_LONE_PAIR_M = 5000;
/** An earthquake of intensity III at one site is measurable this far from it. */
const WITNESS_M = 100_000;
const NEIGHBOURS = 4;
/** Reports older than this say nothing about now. */
const FRESH_US = 5e6;
/** An onset longer before the strong motion is of something else. */
const MAX_LEAD_US = 30e6;
/** Intensity above what a known earthquake explains: its estimate while its waves pass, its measured peak afterwards. */
const OVER_ESTIMATE = 2;
const OVER_PEAK = 1;

/** The new event, without measurements; undefined if this report and the others make none. */
export function findStrongMotion(
  rule: QuorumRule,
  events: readonly QuorumEvent[],
  newest: MovingStation,
  network: Network,
): Pick<QuorumEvent, 'subject' | 'members' | 'strongMotion'> | undefined {
  const isCandidate = (station: MovingStation): boolean =>
    station.isFixed &&
    network.isExcluded?.(station.trigger.device) !== true &&
    (station.strong?.intensity ?? 0) >= (rule.strong_motion?.intensity ?? Infinity) &&
    Math.abs(station.untilUs - newest.untilUs) <= FRESH_US &&
    !events.some((event) => explains(rule, event, station));
  if (!isCandidate(newest) || !isInForce(rule, undefined, newest.untilUs)) return undefined;
  const partners = [...(network.moving?.values() ?? [])]
    .filter(
      (station) => apartM(station, newest) <= MAX_PAIR_M && areIndependent(station, newest) && isCandidate(station),
    )
    .sort((a, b) => apartM(a, newest) - apartM(b, newest));
  for (const partner of partners.slice(0, NEIGHBOURS)) {
    if (!isConfirmed(rule, [newest, partner], network)) continue;
    const statuses = [newest.trigger.status, partner.trigger.status];
    return {
      // The same entry may carry a vote that becomes the subject of another event.
      subject: `${newest.trigger.id}-m`,
      members: inOrder([newest, partner].map(voteOf)),
      strongMotion: statusOfMany(statuses, STRONG_SITES),
    };
  }
  return undefined;
}

/** Strong motion at two sites is not undone by missing onsets. */
export function isConfirmedByMotion({ strongMotion, measurements = [] }: QuorumEvent): boolean {
  const strong = measurements.filter(({ isStrong, isFixed }) => isStrong && isFixed);
  return strongMotion !== undefined || votersAmong(strong).length >= STRONG_SITES;
}

function explains(rule: QuorumRule, event: QuorumEvent, { trigger, untilUs, strong }: MovingStation): boolean {
  const status = statusOf(rule, event);
  if (status !== leastSerious(rule.status, trigger.status) && leastSerious(status, trigger.status) === status)
    return false;
  if (!isSinceFirstWave(rule, event, trigger.position, untilUs)) return false;
  if (event.origin === undefined) return true;
  const expected = expectedAt(event, trigger.position);
  const intensity = strong?.intensity ?? 0;
  if (isPassing(rule, event, trigger.position, untilUs)) return intensity < expected + OVER_ESTIMATE;
  const peak = event.measurements?.find(({ device }) => device === trigger.device)?.peak;
  return intensity < Math.max(expected, peak ? intensityOfMotion(peak.acceleration, peak.velocity) : 0) + OVER_PEAK;
}

function isConfirmed(rule: QuorumRule, pair: readonly [MovingStation, MovingStation], network: Network): boolean {
  const [a, b] = pair;
  const status = leastSerious(a.trigger.status, b.trigger.status);
  const neighbourhoods = pair.map((site) => neighboursOf(site, pair, network));
  const isMoving = (device: string): boolean => {
    const station = network.moving?.get(device);
    return (
      station?.isFixed === true &&
      station.fault === undefined &&
      leastSerious(station.trigger.status, status) === status &&
      Math.abs(station.untilUs - a.untilUs) <= FRESH_US
    );
  };
  const isContradicted = pair.some((site, index) => {
    const neighbours = neighbourhoods[index] ?? [];
    const quiet = neighbours.filter(({ device, awayM, heardUntilUs }) => {
      const dueUs = (site.strong?.sinceUs ?? 0) + (awayM / (rule.wave?.fast_m_s ?? Infinity) - SUSTAINED_S / 2) * 1e6;
      return awayM <= WITNESS_M && heardUntilUs >= dueUs && !isMoving(device);
    });
    return quiet.length > neighbours.filter(({ device }) => isMoving(device)).length + 1;
  });
  if (isContradicted) return false;
  const others = neighbourhoods.flat();
  if (others.some(({ device }) => isMoving(device))) return true;
  const isAlone = others.every(({ awayM }) => awayM > WITNESS_M);
  return isAlone && apartM(a, b) >= MIN_LONE_PAIR_M && pair.every(({ strong }) => strong?.hasGrown === true);
}

/** The nearest online stations that are independent of the pair and of each other. */
function neighboursOf({ trigger }: MovingStation, pair: readonly MovingStation[], network: Network) {
  const votes = new Votes();
  for (const site of pair) votes.take(site.trigger);
  return [...network.listeners(trigger.position, MAX_PAIR_M)]
    .map((listener) => ({ ...listener, awayM: distanceM(trigger.position, listener.position) }))
    .sort((a, b) => a.awayM - b.awayM)
    .filter((listener) => votes.take(listener))
    .slice(0, NEIGHBOURS);
}

function voteOf({ trigger, isSharp, strong }: MovingStation): Trigger {
  const beganUs = (strong?.sinceUs ?? trigger.onsetUs) - SUSTAINED_S * 1e6;
  if (beganUs - trigger.onsetUs > MAX_LEAD_US) return { ...trigger, onsetUs: beganUs, isEmergent: true };
  return isSharp ? trigger : { ...trigger, isEmergent: true };
}

const apartM = (a: MovingStation, b: MovingStation): number => distanceM(a.trigger.position, b.trigger.position);

const areIndependent = (a: MovingStation, b: MovingStation): boolean =>
  votersAmong([a.trigger, b.trigger]).length === 2;
