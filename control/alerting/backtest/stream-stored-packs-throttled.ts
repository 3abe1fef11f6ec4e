import type { ReplayPack } from '../../../core/detection/engine/detection-replay.ts';
import { DELAYED_ENVELOPE_THRESHOLD_US, LATE_READING_THRESHOLD_US } from '../../../core/telemetry/reading.ts';
import type { Queryable } from '../../../platform/postgres/readings/series-query.ts';
import { streamReadings } from '../../../platform/postgres/readings/stream-readings.ts';
import type { Actor } from '../../actor.ts';
import type { DatabaseStore } from '../../stores.ts';
import { groupReadingsIntoPacks, type HistoricalReading } from './history-packs.ts';
import { runThrottled, type DatabaseBudget } from './database-budget.ts';
import { listHistorySeries, MAX_FUTURE_SKEW_US, type ReadingHistoryFilter } from './stream-stored-packs.ts';

/** Bounds the readings of one statement to half of this, so that it does not block other clients for long. */
const BUFFER_READINGS = 6000;

/**
 * Like `streamStoredPacks`, but in small statements with pauses, for the embedded database's shared session. Statements are
 * limited by rows: a time window that has grown during a gap could take in millions of readings at once.
 */
export async function* streamStoredPacksThrottled(
  stores: DatabaseStore,
  actor: Actor,
  arrival: { readonly fromUs: number; readonly toUs: number },
  filter: ReadingHistoryFilter,
  budget: DatabaseBudget,
): AsyncGenerator<ReplayPack> {
  const series = await listHistorySeries(stores, actor, filter);
  const batches = streamReadings(throttleQueries(stores.database, budget), series, {
    fromUs:
      arrival.fromUs - DELAYED_ENVELOPE_THRESHOLD_US - LATE_READING_THRESHOLD_US - Math.ceil(filter.oldestS * 1e6),
    toUs: arrival.toUs + MAX_FUTURE_SKEW_US,
    arrival,
    excludeLate: filter.oldestS === 0,
    bufferReadings: BUFFER_READINGS,
  });
  /** Rows held back because a later batch may still contain rows that arrived earlier. */
  let buffered: HistoricalReading[] = [];
  let flushAtLength = BUFFER_READINGS;
  for await (const batch of batches) {
    for (const reading of batch) buffered.push({ series: reading.series, reading });
    if (buffered.length <= flushAtLength) continue;
    const dueUs = (batch.at(-1)?.timeUs ?? -Infinity) - MAX_FUTURE_SKEW_US;
    yield* groupReadingsIntoPacks(buffered.filter(({ reading }) => reading.receivedUs < dueUs));
    buffered = buffered.filter(({ reading }) => reading.receivedUs >= dueUs);
    // Scanning the buffer after every batch would take quadratic time.
    flushAtLength = 1.25 * buffered.length + BUFFER_READINGS;
  }
  yield* groupReadingsIntoPacks(buffered);
}

function throttleQueries(database: Queryable, budget: DatabaseBudget): Queryable {
  const query = async (text: string, values: unknown[]) =>
    await runThrottled(budget, () => database.query(text, values));
  return { query: query as Queryable['query'] };
}
