import { distanceM } from '../../../core/geo/position.ts';
import { uniformBetweenAt } from '../../random.ts';
import {
  createBandNoise,
  scaleVector,
  ZERO_VECTOR,
  sumVectors,
  burstEnvelope,
  type Disturbance,
} from './disturbance.ts';

interface WaveTrain {
  /** Apparent velocity along the surface, in m/s. */
  readonly speedMS: number;
  readonly afterS: number;
  readonly peakMs2: number;
  readonly lengthS: number;
  readonly lowestHz: number;
  readonly highestHz: number;
}

/** A weak and steep P wave, and long surface waves that are stronger and slow. */
const TRAINS: readonly WaveTrain[] = [
  { speedMS: 16_000, afterS: 0, peakMs2: 0.006, lengthS: 12, lowestHz: 0.6, highestHz: 1.2 },
  { speedMS: 3600, afterS: 6, peakMs2: 0.02, lengthS: 40, lowestHz: 0.04, highestHz: 0.09 },
];
const FAR_M = 2_000_000;

/** A great earthquake thousands of kilometres away, which is harmless locally and must not raise an alert. */
export function createTeleseism(seed: number, firstUs: number): Disturbance {
  const bearing = uniformBetweenAt(0, 2 * Math.PI, seed, 51);
  const far = { lat: 47 + (FAR_M / 111_195) * Math.cos(bearing), lon: 19 + (FAR_M / 75_800) * Math.sin(bearing) };
  const trains = TRAINS.map((train, number) => ({
    ...train,
    rumble: createBandNoise(train.lowestHz, train.highestHz, seed, 52, number),
  }));
  return {
    accelerationAt: (site, timeUs) => {
      const behindM = distanceM(site.position, far) - FAR_M;
      const sinceS = (timeUs - firstUs) / 1e6;
      return sumVectors(
        trains.map(({ speedMS, afterS, peakMs2, lengthS, rumble }) => {
          const elapsedS = sinceS - afterS - behindM / speedMS;
          if (elapsedS <= 0) return ZERO_VECTOR;
          return scaleVector(rumble(elapsedS), peakMs2 * burstEnvelope(elapsedS, lengthS));
        }),
      );
    },
  };
}
