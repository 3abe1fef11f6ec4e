/** The backlog that the demo's sensors upload when they start, as loggers that were offline. */
import { DEMO_HISTORY_MS, DEMO_SENSORS } from '../../core/demo/demo-sensors.ts';
import { HOUR_MS, MINUTE_MS } from '../../core/time/units.ts';
import type { Pack } from '../pack.ts';
import { SENSOR_METRICS, type SensorMetric } from './sensor-metrics.ts';
import { createSensorPack } from './sensor-pack.ts';

/** Lets a day of a sensor fit into one pack. From several, the platform would learn a reporting interval of hours. */
const STEP_MS = 10 * MINUTE_MS;

/**
 * A pack for each sensor, for the time from `sinceMs`, but at most a day, to `untilMs`.
 * It has only the incidents that fit into that time, so a short restart adds none.
 */
export function createHistory(sinceMs: number, untilMs: number): readonly Pack[] {
  const fromMs = Math.max(sinceMs, untilMs - DEMO_HISTORY_MS);
  const timesMs: number[] = [];
  for (let timeMs = untilMs - STEP_MS; timeMs > fromMs; timeMs -= STEP_MS) timesMs.unshift(timeMs);
  if (timesMs.length === 0) return [];

  const valueAt = ({ curve, incident }: SensorMetric, timeMs: number): number => {
    const usual = curve(timeMs);
    if (incident === undefined) return usual;
    const startMs = untilMs - incident.hoursAgo * HOUR_MS;
    const progress = (timeMs - startMs) / (incident.minutes * MINUTE_MS);
    if (startMs < fromMs || progress <= 0 || progress >= 1) return usual;
    return usual + (incident.peak - usual) * Math.sin(Math.PI * progress);
  };

  return DEMO_SENSORS.map(({ id }) => createSensorPack(id, SENSOR_METRICS[id], timesMs, valueAt));
}
