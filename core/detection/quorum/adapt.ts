/**
 * Fits an `adaptive` quorum to the spacing and the noise of its stations. The rule's values hold for stations tens of
 * kilometres apart. Where they are closer, paths are more alike and chance coincidences more frequent, so the quorum is
 * stricter; there, more votes also cost little time.
 */
import { distanceM, type Position } from '../../geo/position.ts';
import { predominantFrequencyHz } from '../../seismology/motion.ts';
import type { QuorumRule } from '../rules/rule.ts';
import { votersAmong, type Listener, type Network, type Trigger } from './trigger.ts';

type Station = Omit<Listener, 'heardUntilUs'>;

/** Spacings at which the rule's values hold, and at which the strictest do. */
const SPARSE_M = 30_000;
const DENSE_M = 10_000;
const DENSE_WINDOW_SHARE = 0.25;
const DENSE_FRACTION = 0.7;
/** The P wave reaches one more station within about half a second. */
const EXTRA_VOTE_RADIUS_M = 3000;
/** Numbers of disturbed neighbours, each of which asks for one more vote. */
const DISTURBED_NEIGHBOURS = [1, 4];
/** Thunder and traffic lie above this. So does some of a near earthquake's P wave, but seldom at every station. */
const NOISE_HZ = 7;
/** Extra votes are asked only if this many further stations stand within SPARSE_M. */
const SPARE_STATIONS = 5;
/** Onsets this much before the first vote are not of the same wave. */
const BEFORE_US = 1e6;

/** The rule as it applies around a place while all is quiet. @param stations that could vote, at least the nearest */
export function effectiveQuorum(rule: QuorumRule, around: Position, stations: Iterable<Station>): QuorumRule {
  if (rule.adaptive !== true) return rule;
  const nearest = nearestVoters(around, stations);
  // The distance within which a quorum and one spare station stand.
  const spacingM = nearest[rule.k]?.awayM ?? Infinity;
  const density = Math.min(1, Math.max(0, (SPARSE_M - spacingM) / (SPARSE_M - DENSE_M)));
  return {
    ...rule,
    k: (nearest[rule.k + 1]?.awayM ?? Infinity) <= EXTRA_VOTE_RADIUS_M ? rule.k + 1 : rule.k,
    window_s: rule.window_s * (1 - density * (1 - DENSE_WINDOW_SHARE)),
    fraction: rule.fraction + density * Math.max(0, DENSE_FRACTION - rule.fraction),
  };
}

/** The same from the stations that are online. */
export function quorumAround(rule: QuorumRule, around: Position, network: Network): QuorumRule {
  if (rule.adaptive !== true) return rule;
  // Small circles first: in a dense network the large one holds thousands.
  for (const radiusM of [EXTRA_VOTE_RADIUS_M, DENSE_M]) {
    const stations = [...network.listeners(around, radiusM)];
    if (votersAmong(stations).length > rule.k + 1) return effectiveQuorum(rule, around, stations);
  }
  return effectiveQuorum(rule, around, network.listeners(around, SPARSE_M));
}

/** Whether enough stations stand around a place to ask for more evidence without losing much time. */
export function isDense(rule: QuorumRule, around: Position, network: Network): boolean {
  return (
    rule.adaptive === true && votersAmong([...network.listeners(around, SPARSE_M)]).length >= rule.k + SPARE_STATIONS
  );
}

/**
 * The votes that a group needs. Where stations were already moving or triggering before it, as in a storm or in traffic,
 * a few of them fit an origin by chance.
 *
 * @param group by onset
 * @param open  all triggers that belong to no event
 */
export function votesAgainstNoise(
  rule: QuorumRule,
  group: readonly Trigger[],
  open: readonly Trigger[],
  network: Network,
): number {
  const [first] = group;
  if (first === undefined || !isDense(rule, first.position, network)) return rule.k;
  const moving = [...(network.moving?.values() ?? [])].map(({ trigger, whole }) => ({
    ...trigger,
    onsetUs: whole.onsetUs,
  }));
  const disturbed = [...open, ...moving].filter(
    ({ onsetUs, position }) => onsetUs < first.onsetUs - BEFORE_US && distanceM(position, first.position) <= SPARSE_M,
  );
  const count = votersAmong(disturbed).length;
  const isHighFrequency = group.every(({ device }) => {
    const peak = network.moving?.get(device)?.peak;
    return peak !== undefined && predominantFrequencyHz(peak) >= NOISE_HZ;
  });
  return rule.k + Math.max(isHighFrequency ? 1 : 0, DISTURBED_NEIGHBOURS.filter((least) => count >= least).length);
}

function nearestVoters(around: Position, stations: Iterable<Station>) {
  const byDistance = [...stations].map((station) => ({ ...station, awayM: distanceM(around, station.position) }));
  return votersAmong(byDistance.sort((a, b) => a.awayM - b.awayM));
}
