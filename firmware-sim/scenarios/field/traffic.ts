import { uniformBetweenAt } from '../../random.ts';
import { createBandNoise, scaleVector, ZERO_VECTOR, burstEnvelope, type Disturbance } from './disturbance.ts';

const TRUCK_MS2 = 0.05;
const PASSING_S = 8;
const TRUCK_SALT = 41;

/** Trucks passing at random times, each of which shakes only one device. */
export function createTraffic(
  seed: number,
  startUs: number,
  durationS: number,
  trucks: number,
  sites: number,
): Disturbance {
  const passing = Array.from({ length: trucks }, (_, number) => ({
    site: Math.floor(uniformBetweenAt(0, sites, seed, TRUCK_SALT, number, 1)),
    atUs: startUs + uniformBetweenAt(0, durationS, seed, TRUCK_SALT, number, 2) * 1e6,
    rumble: createBandNoise(4, 12, seed, TRUCK_SALT, number),
  }));
  return {
    accelerationAt: (site, timeUs) => {
      const truck = passing.find(
        ({ site: index, atUs }) => index === site.index && timeUs >= atUs && timeUs < atUs + 3e7,
      );
      if (truck === undefined) return ZERO_VECTOR;
      const elapsedS = (timeUs - truck.atUs) / 1e6;
      return scaleVector(truck.rumble(elapsedS), TRUCK_MS2 * burstEnvelope(elapsedS, PASSING_S));
    },
  };
}
