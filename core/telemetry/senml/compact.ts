/**
 * The compact waveform record: `vi_` holds a metric's samples as integers, `e_` their power of ten, and `dt_` the
 * seconds between them. The labels end in `_`, so servers that do not know them reject the pack (RFC 8428 section 4.4).
 */
import { MAX_DECIMALS, powerOfTen } from '../decimal.ts';
import { MAX_READINGS_PER_PACK } from '../reading.ts';
import type { SenmlRecord } from './record.ts';

const MIN_INTERVAL_S = 1e-6;

/** A base value with no more decimals than the samples is added as an integer, which avoids floating-point error. */
export function decodeCompactSample(integer: number, exponent: number, baseValue: number): number {
  if (exponent >= 0) return integer * powerOfTen(exponent) + baseValue;
  const scale = powerOfTen(-exponent);
  const base = Math.round(baseValue * scale);
  return base / scale === baseValue && Number.isSafeInteger(base)
    ? (integer + base) / scale
    : integer / scale + baseValue;
}

/** Offset of a sample from its record's time. */
export const compactSampleOffsetUs = (index: number, intervalS: number): number => Math.round(index * intervalS * 1e6);

/**
 * Validates the compact fields of a record, and returns the first error.
 *
 * @param readingsBefore readings in the pack's earlier records
 */
export function validateCompactRecord(
  { vi_: samples, e_: exponent = 0, dt_: intervalS }: SenmlRecord,
  readingsBefore: number,
): { field: string; detail: string } | undefined {
  if (samples === undefined) {
    return { field: 'vi_', detail: 'e_ and dt_ describe the samples in vi_: add vi_, or omit them' };
  }
  if (readingsBefore + samples.length > MAX_READINGS_PER_PACK)
    return { field: 'vi_', detail: TOO_MANY_READINGS_MESSAGE };
  if (samples.length === 0) return { field: 'vi_', detail: 'vi_ is empty: omit the record until there are samples' };
  if (!Number.isInteger(exponent) || Math.abs(exponent) > MAX_DECIMALS) {
    return {
      field: 'e_',
      detail: `e_ must be an integer from -${MAX_DECIMALS} to ${MAX_DECIMALS}: -3 means thousandths`,
    };
  }
  if (intervalS === undefined ? samples.length > 1 : intervalS < MIN_INTERVAL_S) {
    return { field: 'dt_', detail: 'dt_ must be the seconds between samples, at least 0.000001: 0.01 for 100 Hz' };
  }
  for (let index = 0; index < samples.length; index += 1) {
    const sample = samples[index];
    if (typeof sample === 'number' && (sample | 0) === sample) continue;
    const fix = typeof sample === 'number' ? 'scale it with e_' : 'after a missing sample, start a new record';
    return { field: `vi_/${index}`, detail: `a sample must be a signed 32-bit integer: ${fix}` };
  }
  return undefined;
}

export const TOO_MANY_READINGS_MESSAGE = `a pack has at most ${MAX_READINGS_PER_PACK} readings, counting each sample: send several packs`;

export interface Waveform {
  readonly metric: string;
  /** Ascending Unix microseconds. */
  readonly timesUs: readonly number[];
  readonly values: readonly number[];
}

export interface CompactEncodingOptions {
  /** Values are rounded to this many decimal places. */
  readonly decimals: number;
  /** How far a sample may be moved to make the spacing even. */
  readonly toleranceUs: number;
  /** The pack's `bt`, Unix microseconds. */
  readonly baseUs: number;
}

/** Encodes a waveform as compact records, one for each evenly spaced stretch, so that gaps stay gaps. */
export function toCompactRecords(waveform: Waveform, options: CompactEncodingOptions): Record<string, unknown>[] {
  const { metric, timesUs, values } = waveform;
  const encode = (start: number, end: number): Record<string, unknown>[] => {
    const firstUs = timesUs[start] ?? 0;
    const times = timesUs.slice(start, end);
    const intervalS = Number((((times.at(-1) ?? 0) - firstUs) / Math.max(1, times.length - 1) / 1e6).toFixed(10));
    const errorsUs = times.map((timeUs, index) => Math.abs(timeUs - firstUs - compactSampleOffsetUs(index, intervalS)));
    if (Math.max(...errorsUs) > options.toleranceUs) {
      const irregularityUs = times
        .slice(1)
        .map((timeUs, index) => Math.abs(timeUs - (times[index] ?? 0) - intervalS * 1e6));
      const split = start + irregularityUs.indexOf(Math.max(...irregularityUs)) + 1;
      return [...encode(start, split), ...encode(split, end)];
    }
    return [
      {
        n: metric,
        ...(firstUs !== options.baseUs && { t: (firstUs - options.baseUs) / 1e6 }),
        ...(times.length > 1 && { dt_: intervalS }),
        e_: -options.decimals,
        vi_: values.slice(start, end).map((value) => Math.round(value * powerOfTen(options.decimals)) + 0),
      },
    ];
  };
  return timesUs.length === 0 ? [] : encode(0, timesUs.length);
}
