import { powerOfTen } from '../../core/telemetry/decimal.ts';
import { toCompactRecords } from '../../core/telemetry/senml/compact.ts';
import type { Pack } from '../pack.ts';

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

function plainRecordsOf({ deviceId, unit, metrics, booleanMetrics, readings }: Pack): readonly SenmlRecord[] {
  const baseUs = readings[0]?.[1] ?? 0;
  // SenML's base unit applies to every record, so a pack with booleans gives each number its own unit.
  const [baseUnit, ownUnit] = booleanMetrics === undefined ? [{ bu: unit }, {}] : [{}, { u: unit }];
  return readings.map(([metricIndex, timeUs, value], index) => {
    const name = metrics[metricIndex] ?? '';
    return {
      ...(index === 0 && { bn: `${deviceId}:`, bt: baseUs / 1e6, ...baseUnit }),
      n: name,
      ...(booleanMetrics?.includes(name) === true ? { vb: value === 1 } : { v: value, ...ownUnit }),
      ...(timeUs !== baseUs && { t: (timeUs - baseUs) / 1e6 }),
    };
  });
}

export function encodeSenml(pack: Pack): Uint8Array {
  return Buffer.from(JSON.stringify(toSenmlRecords(pack)));
}
