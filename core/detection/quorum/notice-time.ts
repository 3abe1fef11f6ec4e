import { distanceM, type Position } from '../../geo/position.ts';
import type { QuorumRule } from '../rules/rule.ts';
import { votersAmong } from './trigger.ts';

/** A device that may vote. */
export interface PossibleVoter {
  readonly device: string;
  readonly site: string | null;
  readonly owner: string | null;
  readonly position: Position;
}

/** How long what begins at a place goes unnoticed by these devices, seconds; undefined when too few of them are near it. */
export function noticeTimeS(
  { k, within_m: withinM, wave }: Pick<QuorumRule, 'k' | 'within_m' | 'wave'>,
  place: Position,
  devices: readonly PossibleVoter[],
): number | undefined {
  const near = devices
    .map((device) => ({ ...device, awayM: distanceM(place, device.position) }))
    .filter(({ awayM }) => awayM <= withinM)
    .sort((a, b) => a.awayM - b.awayM);
  const last = votersAmong(near)[k - 1];
  return last && travelTimeS({ wave }, last.awayM);
}

/** Of the fast wave to a station, from the rule's first depth. */
export function travelTimeS({ wave }: Pick<QuorumRule, 'wave'>, awayM: number): number {
  return wave === undefined ? 0 : Math.hypot(awayM, wave.depths_m[0] ?? 0) / wave.fast_m_s;
}
