import type { Vector3 } from '../pack.ts';
import { gaussianAt } from '../random.ts';

/** Noise per axis (standard deviation) of a cheap MEMS accelerometer in a quiet building. */
const NOISE_MS2 = 0.005;

/** @param deviationMs2 standard deviation per axis */
export function sensorNoiseAt(seed: number, siteIndex: number, timeUs: number, deviationMs2 = NOISE_MS2): Vector3 {
  const axis = (index: number) => deviationMs2 * gaussianAt(seed, siteIndex, index, timeUs);
  return [axis(0), axis(1), axis(2)];
}
