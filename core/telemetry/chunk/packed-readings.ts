/**
 * Packed readings hold the numbers of many messages, with all that a row of `readings` says about each. `data` has the
 * format of a chunk's (chunk.ts). `timing` has that format too, with five columns of integers in place of metrics:
 *
 *     0  time, in whole milliseconds after those of the first time, less `index * stepMs`
 *     1  the remaining microseconds of the time
 *     2  time of receipt less time, both in whole milliseconds
 *     3  the remaining microseconds of the time of receipt
 *     4  1 if late, plus 2 if held
 *
 * A constant column takes no space, so clocks that count milliseconds do not pay for microseconds.
 */
import { decodeChunkValues } from './chunk.ts';
import { encodeColumns } from './encode-chunk.ts';

export const LATE_FLAG = 1;
export const HELD_FLAG = 2;
/** What a row costs besides `data` and `timing`, with its index entry. */
const ROW_BYTES = 150;
const MIN_SPLIT_SAMPLES = 32;

/** Parallel columns. Times are Unix microseconds; `timesUs` is strictly ascending. */
export interface ReadingTiming {
  readonly timesUs: Float64Array;
  readonly receivedUs: Float64Array;
  readonly flags: Float64Array;
}

export interface PackedTiming {
  readonly samples: number;
  readonly firstUs: number;
  readonly stepMs: number;
  readonly timing: Uint8Array;
}

export interface PackedReadings extends PackedTiming {
  readonly data: Uint8Array;
  /** The timing that was packed. */
  readonly source: ReadingTiming;
}

const wholeMs = (us: number): number => Math.floor(us / 1000);
const restUs = (us: number): number => us - 1000 * wholeMs(us);

/**
 * Packs 2 to 1,000 readings of each metric. One outage or outlier widens every value of its column, so the readings
 * are split in halves wherever that takes less space.
 */
export function packReadings(source: ReadingTiming, series: readonly Float64Array[]): PackedReadings[] {
  const { timesUs, receivedUs, flags } = source;
  const [samples, firstUs = 0, lastUs = 0] = [timesUs.length, timesUs[0], timesUs.at(-1)];
  const stepMs = Math.round((lastUs - firstUs) / 1000 / (samples - 1));
  const timing = encodeColumns([
    timesUs.map((us, index) => wholeMs(us) - wholeMs(firstUs) - index * stepMs),
    timesUs.map(restUs),
    receivedUs.map((us, index) => wholeMs(us) - wholeMs(timesUs[index] ?? 0)),
    receivedUs.map(restUs),
    flags,
  ]);
  const whole = [{ samples, firstUs, stepMs, timing, data: encodeColumns(series), source }];
  if (samples < MIN_SPLIT_SAMPLES) return whole;
  const halves = [[0, samples >> 1], [samples >> 1]].flatMap(([start, end]) => {
    const cut = (column: Float64Array): Float64Array => column.subarray(start, end);
    return packReadings({ timesUs: cut(timesUs), receivedUs: cut(receivedUs), flags: cut(flags) }, series.map(cut));
  });
  return sizeOf(halves) < sizeOf(whole) ? halves : whole;
}

const sizeOf = (rows: readonly PackedReadings[]): number =>
  rows.reduce((bytes, { data, timing }) => bytes + ROW_BYTES + data.length + timing.length, 0);

export function decodePackedTiming({ samples, firstUs, stepMs, timing }: PackedTiming): ReadingTiming {
  const column = (position: number): Float64Array => decodeChunkValues({ samples, data: timing }, position);
  const [timeRestUs, receivedRestUs] = [column(1), column(3)];
  const timesMs = column(0).map((ms, index) => wholeMs(firstUs) + index * stepMs + ms);
  return {
    timesUs: timesMs.map((ms, index) => 1000 * ms + (timeRestUs[index] ?? 0)),
    receivedUs: column(2).map((ms, index) => 1000 * (ms + (timesMs[index] ?? 0)) + (receivedRestUs[index] ?? 0)),
    flags: column(4),
  };
}
