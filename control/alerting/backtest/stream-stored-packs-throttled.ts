import type { ReplayPack } from '../../../core/detection/engine/detection-replay.ts';
import { DELAYED_ENVELOPE_THRESHOLD_US, LATE_READING_THRESHOLD_US } from '../../../core/telemetry/reading.ts';
import type { Actor } from '../../actor.ts';
import type { DatabaseStore } from '../../stores.ts';
import { groupReadingsIntoPacks, loadHistoricalReadings, type HistoricalReading } from './history-packs.ts';
import { runThrottled, type DatabaseBudget } from './database-budget.ts';
import { listHistorySeries, MAX_FUTURE_SKEW_US, type ReadingHistoryFilter } from './stream-stored-packs.ts';

/** Target number of readings per statement, small enough not to block other clients for long. */
const TARGET_ROWS = 2000;
const FIRST_WINDOW_US = 2_000_000;
const MIN_WINDOW_US = 100_000;
const MAX_WINDOW_US = 3_600_000_000;

/**
 * Like `streamStoredPacks`, but in small statements with pauses, for the embedded database's shared session. Windows are by
 * reading time rather than arrival time, so that each row is scanned once.
 */
export async function* streamStoredPacksThrottled(
  stores: DatabaseStore,
  actor: Actor,
  arrival: { readonly fromUs: number; readonly toUs: number },
  filter: ReadingHistoryFilter,
  budget: DatabaseBudget,
): AsyncGenerator<ReplayPack> {
  const series = await listHistorySeries(stores, actor, filter);
  const endUs = arrival.toUs + MAX_FUTURE_SKEW_US;
  let fromUs =
    arrival.fromUs - DELAYED_ENVELOPE_THRESHOLD_US - LATE_READING_THRESHOLD_US - Math.ceil(filter.oldestS * 1e6);
  let widthUs = FIRST_WINDOW_US;
  /** Rows held back because a later window may still contain rows that arrived earlier. */
  let buffered: HistoricalReading[] = [];
  let flushAtLength = 4 * TARGET_ROWS;
  while (fromUs < endUs) {
    const toUs = Math.min(endUs, Math.round(fromUs + widthUs));
    const window = { fromUs, toUs, arrival, excludeLate: filter.oldestS === 0 };
    const rows = await runThrottled(budget, () => loadHistoricalReadings(stores.database, series, window));
    for (const row of rows) buffered.push(row);
    fromUs = toUs;
    widthUs = Math.min(MAX_WINDOW_US, Math.max(MIN_WINDOW_US, widthUs * growthOf(rows.length)));
    if (buffered.length > flushAtLength || fromUs >= endUs) {
      const dueUs = fromUs >= endUs ? Infinity : fromUs - MAX_FUTURE_SKEW_US;
      yield* groupReadingsIntoPacks(buffered.filter(({ reading }) => reading.receivedUs < dueUs));
      buffered = buffered.filter(({ reading }) => reading.receivedUs >= dueUs);
      // Scanning the buffer after every window would take quadratic time.
      flushAtLength = 1.25 * buffered.length + 4 * TARGET_ROWS;
    }
  }
}

const growthOf = (rows: number): number => Math.min(4, Math.max(0.1, TARGET_ROWS / Math.max(1, rows)));
