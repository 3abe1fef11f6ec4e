import type { Pool } from 'pg';
import type { BenchContext } from '../bench.ts';
import { runConcurrentRequests, type ApiTarget, type RequestStatistics } from './concurrent-requests.ts';
import { seedReadingHistory } from './seeded-history.ts';

export const READINGS = 10_000_000;
const DAYS = 30;
/** Number of sequential requests, as from a single user. */
const REQUESTS = 300;

export interface HistoryQueryResult {
  readonly readings: number;
  /** p99 of the statistics of a month. */
  readonly statisticsMs: number;
  /** p99 of a day's readings by the minute. */
  readonly dayMs: number;
  readonly failures: readonly string[];
}

const range = (fromMs: number, toMs: number): string =>
  `from=${new Date(fromMs).toISOString()}&to=${new Date(toMs).toISOString()}`;

/** Gives a device a long history and queries it, each time with another range to avoid cache hits. */
export async function measureHistoryQueries(
  api: ApiTarget,
  database: Pool,
  device: string,
  { progress, stop }: Pick<BenchContext, 'progress' | 'stop'>,
): Promise<HistoryQueryResult> {
  progress(`writing ${READINGS} readings of one device`);
  const { readings, fromMs, toMs } = await seedReadingHistory(database, [device], { readings: READINGS, days: DAYS });
  stop.throwIfAborted();
  progress(`${REQUESTS} statistics queries and as many one-day history queries`);
  const run = (pathOf: (index: number) => string): Promise<RequestStatistics> => {
    const paths = Array.from({ length: REQUESTS }, (_, index) => pathOf(index));
    return runConcurrentRequests(api, { clients: 1, requestsEach: REQUESTS, paths });
  };
  const statistics = await run(
    (index) => `/v1/statistics?device=${device}&time_zone=Asia/Kolkata&${range(fromMs + index * 900_000, toMs)}`,
  );
  const day = await run((index) => {
    const startMs = fromMs + index * 7_200_000;
    return `/v1/devices/${device}/readings?${range(startMs, startMs + 86_400_000)}`;
  });
  return {
    readings,
    statisticsMs: statistics.latencies.percentileMs(99),
    dayMs: day.latencies.percentileMs(99),
    failures: [...statistics.failures, ...day.failures],
  };
}
