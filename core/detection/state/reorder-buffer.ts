/**
 * Reorder buffer for rules with `lateness_s`. The watermark trails the newest reading by `lateness_s`. Readings that it
 * passes are evaluated in time order, so their arrival order does not matter; readings that arrive behind it are late.
 * A `lateness_s` above a minute is the maximum age of a reading on arrival; the watermark still trails by a minute.
 *
 *        evaluated           │    buffered      newest
 *      ──────────────────────┼──────────────────────▶ reading time
 *                            watermark ◀ lateness_s ▶
 */
import type { NumericReading } from './reading-evaluation.ts';

type BufferedReading = Omit<NumericReading, 'device'>;

/** State of the reorder buffer. The field names are part of the checkpoint format. */
export interface ReorderBuffer {
  /** Buffered readings, sorted by time. */
  readonly waiting?: readonly BufferedReading[] | undefined;
  /** All readings up to this time have been evaluated. */
  readonly watermarkUs?: number | undefined;
  /** Arrival time of the newest buffered reading, Unix microseconds by the server's clock. */
  readonly arrivedUs?: number | undefined;
  /** Set if the newest buffered reading is dated after its envelope: readings after this time are not out of order. */
  readonly reachedUs?: number | undefined;
}

/**
 * Maximum time in the reorder buffer, in seconds. A rule with a larger `lateness_s` accepts old readings and has no
 * other timers.
 */
export const MAX_REORDER_DELAY_S = 60;

/** Buffer capacity per rule and device. It is bounded because the buffer is checkpointed. */
const MAX_BUFFERED = 1000;

export interface ReleasedReadings {
  /** Readings to evaluate now, sorted by time. */
  readonly readings: readonly NumericReading[];
  /** The new buffer state. Undefined if the reading is a duplicate or behind the watermark. */
  readonly buffer: ReorderBuffer | undefined;
  /** Transit delay (arrival minus reading time), estimated from the newest reading. */
  readonly delayUs: number;
}

const NOTHING_RELEASED: ReleasedReadings = { readings: [], buffer: undefined, delayUs: 0 };

/**
 * Adds a reading to the buffer and releases the readings that the watermark has passed.
 *
 * @param latenessUs 0 releases everything
 * @param reachedUs latest plausible reading time of the message; the watermark does not pass it
 */
export function bufferReading(
  before: ReorderBuffer,
  reading: NumericReading,
  latenessUs: number,
  { arrivedUs, reachedUs = Infinity }: { readonly arrivedUs: number; readonly reachedUs?: number | undefined },
): ReleasedReadings {
  const { waiting = [], watermarkUs = -Infinity } = before;
  if (reading.timeUs <= watermarkUs) return NOTHING_RELEASED;
  const position = lowerBound(waiting, (known) => compareReadings(known, reading) >= 0);
  const existing = waiting[position];
  if (existing !== undefined && compareReadings(existing, reading) === 0) return NOTHING_RELEASED;
  const all = waiting.toSpliced(position, 0, withoutDevice(reading));
  const lastUs = all.at(-1)?.timeUs ?? -Infinity;
  const newestUs = Math.min(lastUs, reachedUs);
  const overfullUs = all[all.length - MAX_BUFFERED - 1]?.timeUs ?? -Infinity;
  const passedUs = Math.max(watermarkUs, newestUs - latenessUs, overfullUs);
  const releasedCount = lowerBound(all, ({ timeUs }) => timeUs > passedUs);
  const newestArrivedUs = Math.max(arrivedUs, before.arrivedUs ?? -Infinity);
  return {
    readings: all.slice(0, releasedCount).map((each) => ({ device: reading.device, ...each })),
    buffer: {
      waiting: releasedCount === all.length ? undefined : all.slice(releasedCount),
      watermarkUs: Math.max(watermarkUs, Math.min(passedUs, newestUs)),
      arrivedUs: newestArrivedUs,
      ...(newestUs < lastUs && { reachedUs: newestUs }),
    },
    delayUs: newestArrivedUs - lastUs,
  };
}

/** Releases all buffered readings. Called when nothing has arrived for the whole lateness. */
export function flushReorderBuffer(before: ReorderBuffer, device: string): ReleasedReadings {
  const { waiting = [], arrivedUs, reachedUs = Infinity } = before;
  const last = waiting.at(-1);
  if (last === undefined) return NOTHING_RELEASED;
  return {
    readings: waiting.map((each) => ({ device, ...each })),
    buffer: { watermarkUs: Math.min(last.timeUs, reachedUs) },
    delayUs: (arrivedUs ?? last.timeUs) - last.timeUs,
  };
}

/** When the buffer is due to be flushed, Unix microseconds by the server's clock. */
export function reorderFlushDueUs({ waiting, arrivedUs }: ReorderBuffer, latenessUs: number): number | undefined {
  return waiting === undefined || arrivedUs === undefined ? undefined : arrivedUs + Math.round(latenessUs);
}

/** Binary search for the first item that satisfies a monotonic predicate. */
function lowerBound<T>(items: readonly T[], predicate: (item: T) => boolean): number {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    const item = items[middle];
    if (item === undefined || predicate(item)) high = middle;
    else low = middle + 1;
  }
  return low;
}

function withoutDevice({ metric, timeUs, value, unit, position }: NumericReading): BufferedReading {
  return { metric, timeUs, value, ...(unit !== undefined && { unit }), ...(position !== undefined && { position }) };
}

/** Ties are broken by value, so that the same one of two conflicting readings wins in any arrival order. */
function compareReadings(a: BufferedReading, b: BufferedReading): number {
  if (a.timeUs !== b.timeUs) return a.timeUs - b.timeUs;
  if (a.metric !== b.metric) return a.metric < b.metric ? -1 : 1;
  return a.value - b.value;
}
