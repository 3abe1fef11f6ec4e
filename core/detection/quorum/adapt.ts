/**
 * Adapts an `adaptive` quorum to the spacing and noise of its stations. The rule's values apply to stations tens of
 * kilometres apart. Closer stations have more similar paths and more chance coincidences, so the quorum becomes
 * stricter; extra votes also cost little time there.
 */
import { distanceM, type Position } from '../../geo/position.ts';
import { predominantFrequencyHz } from '../../seismology/motion.ts';
import type { QuorumRule } from '../rules/rule.ts';
import { independentVoters, type OnlineStation, type StationNetwork, type Trigger } from './trigger.ts';

type Station = Omit<OnlineStation, 'heardUntilUs'>;

/** Station spacing at which the rule's own values apply (sparse), and at which the strictest values apply (dense). */
const SPARSE_M = 30_000;
const DENSE_M = 10_000;
const DENSE_WINDOW_SHARE = 0.25;
const DENSE_FRACTION = 0.7;
/** Within this radius, the P wave reaches one more station in about half a second. */
const EXTRA_VOTE_RADIUS_M = 3000;
/** Each of these counts of disturbed neighbours, once reached, requires one more vote. */
const DISTURBED_NEIGHBOURS = [1, 4];
/**
 * Thunder and traffic lie above this frequency. So does part of a nearby earthquake's P wave, but rarely at every
 * station.
 */
const NOISE_HZ = 7;
/** Extra votes are required only if at least this many stations beyond `k` are within SPARSE_M. */
const SPARE_STATIONS = 5;
/** An onset this much before the first vote belongs to another signal. */
const BEFORE_US = 1e6;

/**
 * The rule with `k`, `window_s` and `fraction` adapted to the station spacing around a position.
 * @param stations eligible stations; must include the nearest ones
 */
export function adaptQuorumToDensity(rule: QuorumRule, around: Position, stations: Iterable<Station>): QuorumRule {
  if (rule.adaptive !== true) return rule;
  const nearest = nearestVoters(around, stations);
  // The distance that contains a quorum plus one spare station.
  const spacingM = nearest[rule.k]?.awayM ?? Infinity;
  const density = Math.min(1, Math.max(0, (SPARSE_M - spacingM) / (SPARSE_M - DENSE_M)));
  return {
    ...rule,
    k: (nearest[rule.k + 1]?.awayM ?? Infinity) <= EXTRA_VOTE_RADIUS_M ? rule.k + 1 : rule.k,
    window_s: rule.window_s * (1 - density * (1 - DENSE_WINDOW_SHARE)),
    fraction: rule.fraction + density * Math.max(0, DENSE_FRACTION - rule.fraction),
  };
}

/** `adaptQuorumToDensity` for the stations that are online. */
export function adaptQuorumToOnlineStations(rule: QuorumRule, around: Position, network: StationNetwork): QuorumRule {
  if (rule.adaptive !== true) return rule;
  // Try small radii first: in a dense network the largest contains thousands of stations.
  for (const radiusM of [EXTRA_VOTE_RADIUS_M, DENSE_M]) {
    const stations = [...network.onlineStations(around, radiusM)];
    if (independentVoters(stations).length > rule.k + 1) return adaptQuorumToDensity(rule, around, stations);
  }
  return adaptQuorumToDensity(rule, around, network.onlineStations(around, SPARSE_M));
}

/** Whether there are enough stations around a position to require more evidence without losing much time. */
export function isNetworkDense(rule: QuorumRule, around: Position, network: StationNetwork): boolean {
  return (
    rule.adaptive === true &&
    independentVoters([...network.onlineStations(around, SPARSE_M)]).length >= rule.k + SPARE_STATIONS
  );
}

/**
 * The number of votes that a group needs. If stations were already moving or triggering before it, as in a storm or in
 * traffic, a few of them may fit an origin by chance.
 *
 * @param group sorted by onset
 * @param open all triggers that belong to no event
 */
export function requiredVotesUnderNoise(
  rule: QuorumRule,
  group: readonly Trigger[],
  open: readonly Trigger[],
  network: StationNetwork,
): number {
  const [first] = group;
  if (first === undefined || !isNetworkDense(rule, first.position, network)) return rule.k;
  const moving = [...(network.moving?.values() ?? [])].map(({ trigger, whole }) => ({
    ...trigger,
    onsetUs: whole.onsetUs,
  }));
  const disturbed = [...open, ...moving].filter(
    ({ onsetUs, position }) => onsetUs < first.onsetUs - BEFORE_US && distanceM(position, first.position) <= SPARSE_M,
  );
  const count = independentVoters(disturbed).length;
  const isHighFrequency = group.every(({ device }) => {
    const peak = network.moving?.get(device)?.peak;
    return peak !== undefined && predominantFrequencyHz(peak) >= NOISE_HZ;
  });
  return (
    rule.k + Math.max(isHighFrequency ? 1 : 0, DISTURBED_NEIGHBOURS.filter((threshold) => count >= threshold).length)
  );
}

function nearestVoters(around: Position, stations: Iterable<Station>) {
  const byDistance = [...stations].map((station) => ({ ...station, awayM: distanceM(around, station.position) }));
  return independentVoters(byDistance.sort((a, b) => a.awayM - b.awayM));
}
