import { powerOfTen } from '../../core/telemetry/decimal.ts';
import { toCompactRecords } from '../../core/telemetry/senml/compact.ts';
import type { MetricFormat, Pack } from '../pack.ts';

type SenmlRecord = Readonly<Record<string, unknown>>;

/** Micrometres per second squared still leave 32-bit integers room for 200 g. */
const MAX_COMPACT_DECIMALS = 6;

/**
 * Converts a pack to SenML records (RFC 8428), with the first reading's time as base time. Microsecond precision
 * survives the conversion to doubles because the receiver rounds base and relative times to integer microseconds before
 * adding them.
 */
export function toSenmlRecords(pack: Pack): readonly SenmlRecord[] {
  return (pack.isCompact === true ? compactRecordsOf(pack) : undefined) ?? plainRecordsOf(pack);
}

/** Returns undefined if the compact form would round a value. */
function compactRecordsOf({ deviceId, unit, metrics, readings }: Pack): readonly SenmlRecord[] | undefined {
  const isExact = (scale: number): boolean =>
    readings.every(([, , value]) => Math.round(value * scale) / scale === value && Math.abs(value * scale) < 2 ** 31);
  const decimals = Array.from({ length: MAX_COMPACT_DECIMALS + 1 }, (_, count) => powerOfTen(count)).findIndex(isExact);
  if (decimals < 0) return undefined;
  const baseUs = readings[0]?.[1] ?? 0;
  const [first, ...others] = metrics.flatMap((metric, index) => {
    const own = readings.filter(([metricIndex]) => metricIndex === index);
    const waveform = { metric, timesUs: own.map(([, timeUs]) => timeUs), values: own.map(([, , value]) => value) };
    return toCompactRecords(waveform, { decimals, baseUs, toleranceUs: 0 });
  });
  return [{ bn: `${deviceId}:`, bt: baseUs / 1e6, bu: unit, ...first }, ...others];
}

function plainRecordsOf({ deviceId, unit, metrics, formats, readings }: Pack): readonly SenmlRecord[] {
  const baseUs = readings[0]?.[1] ?? 0;
  return readings.map(([metricIndex, timeUs, value], index) => ({
    ...(index === 0 && { bn: `${deviceId}:`, bt: baseUs / 1e6, ...(unit !== undefined && { bu: unit }) }),
    n: metrics[metricIndex] ?? '',
    ...valueFieldsOf(value, formats?.[metricIndex]),
    ...(timeUs !== baseUs && { t: (timeUs - baseUs) / 1e6 }),
  }));
}

function valueFieldsOf(value: number, format: MetricFormat | undefined): SenmlRecord {
  if (format === undefined) return { v: value };
  if (format.kind === 'boolean') return { vb: value === 1 };
  if (format.kind === 'text') return { vs: format.texts[value] };
  return { v: value, u: format.unit };
}

export function encodeSenml(pack: Pack): Uint8Array {
  return Buffer.from(JSON.stringify(toSenmlRecords(pack)));
}
