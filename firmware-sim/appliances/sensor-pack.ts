import type { Pack, PackReading } from '../pack.ts';
import type { SensorMetric } from './sensor-metrics.ts';

/** A pack with a reading of each metric at each time. */
export function createSensorPack(
  deviceId: string,
  metrics: readonly SensorMetric[],
  timesMs: readonly number[],
  valueAt: (metric: SensorMetric, timeMs: number) => number,
): Pack {
  const readings = timesMs.flatMap((timeMs) =>
    metrics.map((metric, index): PackReading => {
      const value = Number(valueAt(metric, timeMs).toFixed(metric.decimals));
      return [index, timeMs * 1000, value];
    }),
  );
  return {
    deviceId,
    metrics: metrics.map(({ name }) => name),
    formats: metrics.map(({ format }) => format),
    readings,
  };
}
