import { distanceM, type Position } from '../../../core/geo/position.ts';
import { sensorNoiseAt } from '../../ground-motion/noise.ts';
import type { SensorSite } from '../../ground-motion/shaking.ts';
import type { Vector3 } from '../../pack.ts';
import { uniformBetweenAt } from '../../random.ts';
import {
  createBandNoise,
  scaleVector,
  ZERO_VECTOR,
  sumVectors,
  burstEnvelope,
  type Disturbance,
  type AccelerationFunction,
} from './disturbance.ts';

const SOUND_M_S = 340;
const THUNDER_REACH_M = 8000;
/** Thunder amplitude at about 1 km. */
const THUNDER_MS2 = 0.2;
const THUNDER_S = 4;
/** Lightning induces a one-sample electrical spike in every sensor within this range. */
const SPARK_REACH_M = 12_000;
const SPARK_MS2 = 0.4;
const RAIN_MS2 = 0.003;
/** Hash salts that separate these random streams from others with the same seed. */
const STRIKE_SALT = 31;
const RAIN_SALT = 32;

interface Strike extends Position {
  readonly atUs: number;
  readonly rumble: AccelerationFunction;
}

export interface ThunderstormOptions {
  readonly seed: number;
  readonly startUs: number;
  readonly durationS: number;
  readonly strikes: number;
  readonly sites: readonly SensorSite[];
  /** Sample interval in microseconds, which is also the duration of a spike. */
  readonly sampleUs: number;
}

/**
 * Random lightning strikes near devices: a simultaneous spike in nearby sensors, thunder travelling at the speed of
 * sound, and rain noise everywhere.
 */
export function createThunderstorm({
  seed,
  startUs,
  durationS,
  strikes,
  sites,
  sampleUs,
}: ThunderstormOptions): Disturbance {
  const all = Array.from({ length: strikes }, (_, number): Strike => {
    const site = sites[Math.floor(uniformBetweenAt(0, sites.length, seed, STRIKE_SALT, number, 1))];
    const { lat, lon } = site?.position ?? { lat: 0, lon: 0 };
    return {
      lat: lat + uniformBetweenAt(-0.03, 0.03, seed, STRIKE_SALT, number, 2),
      lon: lon + uniformBetweenAt(-0.03, 0.03, seed, STRIKE_SALT, number, 3),
      atUs: startUs + uniformBetweenAt(0, durationS, seed, STRIKE_SALT, number, 4) * 1e6,
      rumble: createBandNoise(5, 18, seed, STRIKE_SALT, number),
    };
  });
  return {
    accelerationAt: (site, timeUs) =>
      sumVectors([
        sensorNoiseAt(seed + RAIN_SALT, site.index, timeUs, RAIN_MS2),
        ...all.map((strike) => strikeAcceleration(strike, site, timeUs, sampleUs)),
      ]),
  };
}

function strikeAcceleration(strike: Strike, site: SensorSite, timeUs: number, sampleUs: number): Vector3 {
  const sinceS = (timeUs - strike.atUs) / 1e6;
  if (sinceS < 0 || sinceS > THUNDER_REACH_M / SOUND_M_S + 3 * THUNDER_S) return ZERO_VECTOR;
  const apartM = distanceM(strike, site.position);
  const isSpark = timeUs - strike.atUs < sampleUs && apartM < SPARK_REACH_M;
  const spark: Vector3 = isSpark ? [SPARK_MS2, -SPARK_MS2, SPARK_MS2] : ZERO_VECTOR;
  if (apartM > THUNDER_REACH_M) return spark;
  const elapsedS = sinceS - apartM / SOUND_M_S;
  const strengthMs2 = (THUNDER_MS2 / (0.3 + apartM / 1000)) * burstEnvelope(elapsedS, THUNDER_S);
  // Offset the noise per site, so that sites are uncorrelated.
  return strengthMs2 === 0
    ? spark
    : sumVectors([spark, scaleVector(strike.rumble(elapsedS + 100 * site.index), strengthMs2)]);
}
