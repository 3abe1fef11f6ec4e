/** Shares the sampler's time between earthquakes: a single new one gets most, and each of many old ones least. */
import type { DetectedEarthquake } from './detected-earthquake.ts';

/** By this age most places near the source have been warned, and an earthquake weighs half as much as a new one. */
const HALF_WEIGHT_US = 10e6;

/**
 * From 0 to 1. Alone, an earthquake loses effort more slowly than weight, because a great one grows for a minute.
 *
 * @param others the other active earthquakes
 */
export function samplerEffort(raisedUs: number, others: readonly DetectedEarthquake[], nowUs: number): number {
  const weightAt = (sinceUs: number): number => 1 / (1 + Math.max(0, nowUs - sinceUs) / HALF_WEIGHT_US);
  const own = weightAt(raisedUs);
  const all = others.reduce((sum, other) => sum + weightAt(other.raisedUs), own);
  return own / Math.max(all, Math.sqrt(own));
}
