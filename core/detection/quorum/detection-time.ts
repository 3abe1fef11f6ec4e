import { distanceM, type Position } from '../../geo/position.ts';
import type { QuorumRule } from '../rules/rule.ts';
import { independentVoters } from './trigger.ts';

/** A station that is eligible to vote in a quorum. */
export interface EligibleStation {
  readonly device: string;
  readonly site: string | null;
  readonly owner: string | null;
  readonly position: Position;
}

/**
 * Seconds from an event at `place` until its wave has reached `k` independent stations; undefined if too few are in
 * range.
 */
export function detectionTimeS(
  { k, within_m: withinM, wave }: Pick<QuorumRule, 'k' | 'within_m' | 'wave'>,
  place: Position,
  devices: readonly EligibleStation[],
): number | undefined {
  const near = devices
    .map((device) => ({ ...device, awayM: distanceM(place, device.position) }))
    .filter(({ awayM }) => awayM <= withinM)
    .sort((a, b) => a.awayM - b.awayM);
  const last = independentVoters(near)[k - 1];
  return last && travelTimeS({ wave }, last.awayM);
}

/** Travel time of the fast wave to a station, in seconds, from the rule's first depth. */
export function travelTimeS({ wave }: Pick<QuorumRule, 'wave'>, awayM: number): number {
  return wave === undefined ? 0 : Math.hypot(awayM, wave.depths_m[0] ?? 0) / wave.fast_m_s;
}
