import type { ReadingColumns } from '../detection/state/reading-columns.ts';

/** The metric in which the C library reports how many readings its full queue has dropped since start-up. */
const OVERFLOW_METRIC = 'queue_dropped';
const SHOWN_FOR_US = 86_400e6;

export interface DroppedReadings {
  readonly count: number;
  /** Server time at which the count last changed. */
  readonly atUs: number;
}

/** Returns `before` unless the readings report another count. */
export function updateDroppedReadings(
  before: DroppedReadings | undefined,
  readings: ReadingColumns,
  nowUs: number,
): DroppedReadings | undefined {
  const id = readings.metrics.indexOf(OVERFLOW_METRIC);
  for (let index = readings.length - 1; id >= 0 && index >= 0; index -= 1) {
    if (readings.metricIds[index] !== id) continue;
    const count = readings.values[index] ?? 0;
    return count > 0 && count !== before?.count ? { count, atUs: nowUs } : before;
  }
  return before;
}

export const recentDropCount = (dropped: DroppedReadings | undefined, nowUs: number): number | undefined =>
  dropped !== undefined && nowUs - dropped.atUs < SHOWN_FOR_US ? dropped.count : undefined;
