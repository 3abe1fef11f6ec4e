import type { Pack } from '../pack.ts';

type SenmlRecord = Readonly<Record<string, string | number>>;

/**
 * Converts a pack to SenML records (RFC 8428), with the first reading's time as base time. Microsecond precision
 * survives the conversion to doubles because the receiver rounds base and relative times to integer microseconds before
 * adding them.
 */
export function senmlRecordsOf({ deviceId, unit, metrics, readings }: Pack): readonly SenmlRecord[] {
  const baseUs = readings[0]?.[1] ?? 0;
  return readings.map(([metricIndex, timeUs, value], index) => ({
    ...(index === 0 && { bn: `${deviceId}:`, bt: baseUs / 1e6, bu: unit }),
    n: metrics[metricIndex] ?? '',
    v: value,
    ...(timeUs !== baseUs && { t: (timeUs - baseUs) / 1e6 }),
  }));
}

export function encodeSenml(pack: Pack): Uint8Array {
  return Buffer.from(JSON.stringify(senmlRecordsOf(pack)));
}
