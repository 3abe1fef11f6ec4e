/**
 * Finds an earthquake among onsets that stations picked in the coda of another. Most of them belong to other events or to
 * none, and an S wave is picked as often as a P wave, so the largest consistent set is searched for before it is located.
 */
import { LocalPlaneProjection } from '../../../geo/local-plane.ts';
import type { QuorumRule } from '../../rules/rule.ts';
import type { Trigger } from '../trigger.ts';

/** Only stations within this distance can see an earthquake through the coda of another. */
const REACH_M = 60_000;
const STEP_M = 4000;
/** Maximum residual of an onset, in seconds. Tight, because chance fits grow quickly with it. */
export const CODA_TOLERANCE_S = 1;
/** Score penalty for a source at the edge of the search area, in units of fitting onsets. */
const DISTANCE_PENALTY = 1.5;

/**
 * Grid search for the source that explains the newest trigger and most others. Returns the triggers that it explains.
 */
export function findCommonSourceTriggers(
  { wave }: QuorumRule,
  triggers: readonly Trigger[],
  newest: Trigger,
): readonly Trigger[] {
  if (wave === undefined) return [];
  const {
    fast_m_s: fast,
    slow_m_s: slow,
    depths_m: [depthM = 0],
  } = wave;
  const plane = new LocalPlaneProjection(newest.position);
  const onsets = triggers.map((trigger) => ({
    ...plane.toPoint(trigger.position),
    afterS: (trigger.onsetUs - newest.onsetUs) / 1e6,
  }));
  const slantM = (east: number, north: number): number => Math.sqrt(east ** 2 + north ** 2 + depthM ** 2);
  const misfitsS = (x: number, y: number, speedMS: number): number[] => {
    const originS = -slantM(x, y) / speedMS;
    return onsets.map((onset) => {
      const [awayM, travelS] = [slantM(onset.x - x, onset.y - y), onset.afterS - originS];
      return Math.min(Math.abs(travelS - awayM / fast), Math.abs(travelS - awayM / slow));
    });
  };
  let best = { score: -Infinity, misfits: [] as readonly number[] };
  for (let x = -REACH_M; x <= REACH_M; x += STEP_M) {
    for (let y = -REACH_M; y <= REACH_M; y += STEP_M) {
      for (const speedMS of [fast, slow]) {
        const misfits = misfitsS(x, y, speedMS);
        const fit = misfits.reduce((sum, misfitS) => sum + Math.max(0, 1 - (misfitS / CODA_TOLERANCE_S) ** 2), 0);
        const score = fit - (DISTANCE_PENALTY * slantM(x, y)) / REACH_M;
        if (score > best.score) best = { score, misfits };
      }
    }
  }
  return triggers.filter((_, index) => (best.misfits[index] ?? Infinity) <= CODA_TOLERANCE_S);
}
