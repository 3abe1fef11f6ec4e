import type { Queryable } from '../../../platform/postgres/readings/series-query.ts';
import { streamReadings } from '../../../platform/postgres/readings/stream-readings.ts';
import type { Actor } from '../../actor.ts';
import type { DatabaseStore } from '../../stores.ts';
import { runThrottled, type DatabaseBudget } from './database-budget.ts';
import type { ReadingHistoryFilter } from './history-filter.ts';
import type { StoredPack } from './history-packs.ts';
import {
  BUFFER_READINGS,
  MAX_FUTURE_SKEW_US,
  MAX_LIVE_AGE_US,
  PeriodHistory,
  type OverflowListener,
  type ReplayPeriod,
} from './period-history.ts';
import { listHistorySeries } from './stream-stored-packs.ts';

/**
 * Like `streamStoredPacks`, but in small statements with pauses, for the embedded database's shared session. Statements are
 * limited by rows: a time window that has grown during a gap could take in millions of readings at once.
 */
export async function* streamStoredPacksThrottled(
  stores: DatabaseStore,
  actor: Actor,
  period: ReplayPeriod,
  filter: ReadingHistoryFilter,
  budget: DatabaseBudget,
  onOverflow?: OverflowListener,
): AsyncGenerator<StoredPack> {
  const database = throttleQueries(stores.database, budget);
  const history = new PeriodHistory(await listHistorySeries(stores, actor, filter), period, filter, onOverflow);
  await history.loadEarlier(database);
  const batches = streamReadings(database, history.series, {
    fromUs: history.startUs - MAX_LIVE_AGE_US,
    toUs: period.toUs + MAX_FUTURE_SKEW_US,
    arrival: { fromUs: history.startUs },
    bufferReadings: BUFFER_READINGS,
  });
  let flushAtLength = BUFFER_READINGS;
  for await (const batch of batches) {
    for (const reading of batch) history.add({ series: reading.series, reading });
    if (history.length <= flushAtLength) continue;
    // A later batch may still contain rows that arrived earlier.
    yield* history.takeArrivedBefore((batch.at(-1)?.timeUs ?? -Infinity) - MAX_FUTURE_SKEW_US);
    // Scanning the buffer after every batch would take quadratic time.
    flushAtLength = 1.25 * history.length + BUFFER_READINGS;
  }
  yield* history.takeArrivedBefore(Infinity);
}

function throttleQueries(database: Queryable, budget: DatabaseBudget): Queryable {
  const query = async (text: string, values: unknown[]) =>
    await runThrottled(budget, () => database.query(text, values));
  return { query: query as Queryable['query'] };
}
