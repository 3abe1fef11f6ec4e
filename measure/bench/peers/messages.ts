import { DAY_MS } from '../../../core/time/units.ts';
import { ACCELERATION_METRICS, type Pack, type PackReading } from '../../../firmware-sim/pack.ts';
import { gaussianAt, uniformAt } from '../../../firmware-sim/random.ts';
import { round } from '../../../testbed/report/statistics.ts';

/** Every side raises an alert when one of these metrics exceeds the limit. */
export const ALERT_METRICS = ['temperature', 'acc_x'];
export const ALERT_LIMIT = 90;

/** A weather and air quality station: the mean, daily swing, noise and decimals of each metric. */
const STATION = {
  temperature: [14, 6, 0.03, 2],
  humidity: [65, 15, 0.2, 1],
  pressure: [1013, 1.5, 0.03, 2],
  wind_speed: [4, 2, 0.5, 1],
  pm2_5: [12, 5, 0.8, 1],
  pm10: [20, 8, 1.2, 1],
  noise: [50, 8, 2, 1],
  soil_moisture: [31, 0.5, 0.05, 1],
  water_level: [1.8, 0.1, 0.004, 2],
  battery: [3.9, 0.1, 0.003, 2],
} as const;
/** An ADXL355 at 100 Hz. */
const NOISE_MS2 = 0.0011;

export interface Shape {
  readonly metrics: readonly string[];
  /** The readings of the message that the device with this index sends at this time. */
  readonly readingsAt: (device: number, timeMs: number) => PackReading[];
}

const TEN_READINGS = {
  metrics: Object.keys(STATION),
  readingsAt: (device, timeMs): PackReading[] =>
    Object.values(STATION).map(([mean, swing, noise, decimals], metric) => {
      const daily = Math.sin(2 * Math.PI * (timeMs / DAY_MS + uniformAt(device, metric)));
      const value = mean + swing * daily + noise * gaussianAt(device, metric, timeMs % DAY_MS);
      return [metric, timeMs * 1000, round(value, decimals)];
    }),
} satisfies Shape;

export const SHAPES = {
  readings: TEN_READINGS,
  oneReading: { ...TEN_READINGS, readingsAt: (device, timeMs) => TEN_READINGS.readingsAt(device, timeMs).slice(0, 1) },
  waveforms: {
    metrics: ACCELERATION_METRICS,
    readingsAt: (device, timeMs) =>
      Array.from({ length: 300 }, (_, index) => {
        const [axis, atMs] = [index % 3, timeMs - 10 * (99 - Math.floor(index / 3))];
        const value = (axis === 2 ? 9.80665 : 0) + NOISE_MS2 * gaussianAt(device, axis, atMs % DAY_MS);
        return [axis, atMs * 1000, round(value, 4)];
      }),
  },
} satisfies Record<string, Shape>;

/** @param alerts whether the newest reading of the first metric exceeds the limit */
export function createPack(deviceId: string, { metrics }: Shape, readings: PackReading[], alerts = false): Pack {
  const last = alerts ? readings.findLastIndex(([metric]) => metric === 0) : -1;
  return {
    deviceId,
    metrics,
    unit: metrics === ACCELERATION_METRICS ? 'm/s2' : '/',
    readings: readings.map((reading, index) => (index === last ? [0, reading[1], ALERT_LIMIT + 1] : reading)),
  };
}
