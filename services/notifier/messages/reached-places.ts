import type { Alert } from '../../../contracts/api/alerts.ts';
import { findTownsAround } from '../../../control/places/gazetteer.ts';
import { strongShakingMs } from '../../../core/notifications/strong-shaking.ts';

export interface ReachedPlace {
  readonly name: string;
  /** Unix milliseconds. */
  readonly atMs: number;
}

/** Farther away nothing shakes strongly that devices on a coast have noticed. */
const AROUND_M = 400_000;
const MOST = 4;

/** The largest towns around and when strong shaking arrives there, the first one first; empty for what is no earthquake. */
export function findReachedPlaces({ wave }: Pick<Alert, 'wave'>): readonly ReachedPlace[] {
  if (wave === null) return [];
  const [lon, lat] = wave.origin.coordinates;
  const front = { origin: { lat, lon }, depthM: wave.depth_m, atMs: Date.parse(wave.at), slowMS: wave.slow_m_s };
  return findTownsAround([front.origin], AROUND_M)
    .slice(0, MOST)
    .map(({ name, position }) => ({ name, atMs: strongShakingMs(front, position) }))
    .sort((a, b) => a.atMs - b.atMs);
}
