import type { DeviceId } from '../../../identity/ids.ts';
import { parseMetricName, type MetricName } from '../../reading.ts';

/** The metric that a resolved SenML name stands for. The name may begin with the device's id and a colon. */
export function metricOfName(name: string, deviceId: DeviceId): MetricName | undefined {
  const prefix = `${deviceId}:`;
  return parseMetricName(name.startsWith(prefix) ? name.slice(prefix.length) : name);
}

/** Puts the metric before the reason for a rejection, because people cannot see the pack that its pointer refers to. */
export function nameMetric(metric: string | undefined, detail: string): string {
  const isNamed = detail.startsWith(`${metric} has no value`) || detail.startsWith(`${metric} is a number of`);
  return metric === undefined || isNamed ? detail : `${metric}: ${detail}`;
}
