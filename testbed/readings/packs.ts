import { parseMetricName, type MetricName, type Reading } from '../../core/telemetry/reading.ts';
import { serialiseReadingsAsPack } from './serialise-readings.ts';

export interface DevicePack {
  readonly device: string;
  readonly readings: readonly Reading[];
  /** Now when it does not matter. */
  readonly receivedUs?: number;
  /** When it was received, if that does not matter. */
  readonly createdUs?: number;
}

export function metricName(text: string): MetricName {
  const name = parseMetricName(text);
  if (name === undefined) throw new Error(`${text} is not a metric name`);
  return name;
}

export function numberReading(metric: string, timeUs: number, value: number, unit = 'm/s2'): Reading {
  return { metric: metricName(metric), timeUs, unit, value };
}

export function encodePack(pack: DevicePack): string {
  const { device, readings, receivedUs = Date.now() * 1000, createdUs = receivedUs } = pack;
  const origin = { device, key: 'thumbprint', nonce: receivedUs, createdUs, receivedUs };
  return serialiseReadingsAsPack(origin, readings);
}
