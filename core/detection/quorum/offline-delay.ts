import { distanceM, type Position } from '../../geo/position.ts';
import { travelTimeS } from '../../seismology/arrival.ts';
import { independentVoters, type Trigger } from './trigger.ts';
import type { WaveVelocityModel } from '../../seismology/source.ts';

type Vote = Pick<Trigger, 'device' | 'site' | 'owner' | 'position' | 'onsetUs'>;

export interface RaisedQuorum {
  /** Number of votes required. */
  readonly needed: number;
  readonly wave: Pick<WaveVelocityModel, 'fast_m_s'>;
  readonly origin: { readonly position: Position; readonly depthM: number; readonly timeUs: number };
  readonly votes: readonly Vote[];
}

export interface OfflineStationDelay {
  readonly devices: readonly string[];
  readonly s: number;
}

/** Smaller delays are within the error of the estimate. */
const MIN_DELAY_S = 1;

/**
 * Estimates how much sooner the quorum would have been reached if the offline stations had triggered, with the median
 * delay after the wave's arrival. Undefined if they would have made no difference.
 */
export function estimateOfflineStationDelay(
  { needed, wave, origin, votes }: RaisedQuorum,
  offline: readonly Omit<Vote, 'onsetUs'>[],
): OfflineStationDelay | undefined {
  const arrivalUs = (position: Position): number =>
    origin.timeUs + travelTimeS(distanceM(origin.position, position), origin.depthM, wave.fast_m_s) * 1e6;
  const lags = votes.map(({ position, onsetUs }) => Math.max(0, onsetUs - arrivalUs(position))).sort((a, b) => a - b);
  const lagUs = lags[lags.length >> 1] ?? 0;
  const hypothetical = offline.map((device) => ({ ...device, onsetUs: arrivalUs(device.position) + lagUs }));
  const firstVotes = (candidates: readonly Vote[]): readonly Vote[] =>
    independentVoters([...candidates].sort((a, b) => a.onsetUs - b.onsetUs)).slice(0, needed);
  const [real, better] = [firstVotes(votes), firstVotes([...votes, ...hypothetical])];
  const [last, sooner] = [real[needed - 1], better[needed - 1]];
  if (last === undefined || sooner === undefined) return undefined;
  const s = (last.onsetUs - sooner.onsetUs) / 1e6;
  if (s < MIN_DELAY_S) return undefined;
  const missing = new Set(offline.map(({ device }) => device));
  return {
    devices: better.filter(({ device }) => missing.has(device)).map(({ device }) => device),
    s: Math.round(s * 10) / 10,
  };
}
