/**
 * Fits an `adaptive` quorum to the spacing of its stations. The rule's values hold for stations tens of kilometres apart.
 * Where they are closer, paths are more alike and chance coincidences more frequent, so the quorum is stricter.
 */
import { distanceM, type Position } from '../../geo/position.ts';
import type { QuorumRule } from '../rule.ts';
import { votersAmong, type Listener } from './trigger.ts';

type Station = Omit<Listener, 'heardUntilUs'>;

/** Spacings at which the rule's values hold, and at which the strictest do. */
const SPARSE_M = 30_000;
const DENSE_M = 10_000;
const DENSE_WINDOW_SHARE = 0.25;
const DENSE_FRACTION = 0.7;
/** The P wave reaches one more station within about half a second, so one more vote costs no time. */
const EXTRA_VOTE_M = 3000;

/** Neighbours farther off than this do not change the result. */
export const ADAPT_WITHIN_M = 2 * SPARSE_M;

/** The rule as it applies around a place. @param stations those that could vote, at least all within ADAPT_WITHIN_M */
export function effectiveQuorum(rule: QuorumRule, around: Position, stations: Iterable<Station>): QuorumRule {
  if (rule.adaptive !== true) return rule;
  const byDistance = [...stations].map((station) => ({ ...station, awayM: distanceM(around, station.position) }));
  const nearest = votersAmong(byDistance.sort((a, b) => a.awayM - b.awayM));
  // The distance within which a quorum and one spare station stand.
  const spacingM = nearest[rule.k]?.awayM ?? Infinity;
  const density = Math.min(1, Math.max(0, (SPARSE_M - spacingM) / (SPARSE_M - DENSE_M)));
  return {
    ...rule,
    k: (nearest[rule.k + 1]?.awayM ?? Infinity) <= EXTRA_VOTE_M ? rule.k + 1 : rule.k,
    window_s: rule.window_s * (1 - density * (1 - DENSE_WINDOW_SHARE)),
    fraction: rule.fraction + density * Math.max(0, DENSE_FRACTION - rule.fraction),
  };
}
