import type { AdmittedPack } from '../../contracts/redis/admitted-pack.ts';
import type { MetricName, Reading } from '../../core/telemetry/reading.ts';

export interface PackMetadata {
  readonly device: string;
  readonly key: string;
  readonly nonce: number;
  readonly createdUs: number;
  readonly receivedUs: number;
}

/** Formats single readings as a pack without chunks. */
export function serialiseReadingsAsPack(origin: PackMetadata, readings: readonly Reading[]): string {
  const metrics: MetricName[] = [];
  const units: (string | null)[] = [];
  const indexes = new Map<string, number>();
  const metric = readings.map((reading) => {
    const known = indexes.get(reading.metric);
    if (known !== undefined) return known;
    indexes.set(reading.metric, metrics.length);
    units.push(reading.unit ?? null);
    return metrics.push(reading.metric) - 1;
  });
  const hasSums = readings.some((reading) => reading.sum !== undefined);
  const { device, key, nonce, createdUs, receivedUs } = origin;
  const pack: AdmittedPack = {
    device,
    key,
    nonce,
    created_us: createdUs,
    received_us: receivedUs,
    metrics,
    units,
    metric,
    time_us: readings.map((reading) => reading.timeUs),
    value: readings.map((reading) => reading.value ?? null),
    sum: hasSums ? readings.map((reading) => reading.sum ?? null) : undefined,
  };
  return JSON.stringify(pack);
}
