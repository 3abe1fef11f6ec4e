import type { Pool } from 'pg';
import { unless } from '../../../testbed/report/thresholds.ts';
import type { BenchContext } from '../bench.ts';
import type { Calibration } from '../calibration.ts';
import { formatRange, runConcurrentRequests, type ApiTarget } from './concurrent-requests.ts';
import { seedReadingHistory } from './seeded-history.ts';

const READINGS = 10_000_000;
const DAYS = 30;
/** Number of sequential requests, as from a single user. */
const REQUESTS = 300;

/** Gives a device a long history and queries it, each time with another range to avoid cache hits. */
export async function measureHistoryQueries(
  api: ApiTarget,
  database: Pool,
  device: string,
  { progress, stop }: Pick<BenchContext, 'progress' | 'stop'>,
  calibration: Calibration,
) {
  progress(`writing ${READINGS} readings of one device`);
  const { readings, fromMs, toMs } = await seedReadingHistory(database, [device], { readings: READINGS, days: DAYS });
  stop.throwIfAborted();
  progress(`${REQUESTS} statistics queries and as many one-day history queries`);
  const run = (pathOf: (index: number) => string) => {
    const paths = Array.from({ length: REQUESTS }, (_, index) => pathOf(index));
    return runConcurrentRequests(api, { clients: 1, requestsEach: REQUESTS, paths });
  };
  const statistics = await run(
    (index) => `/v1/statistics?device=${device}&time_zone=Asia/Kolkata&${formatRange(fromMs + index * 900_000, toMs)}`,
  );
  const day = await run((index) => {
    const startMs = fromMs + index * 7_200_000;
    return `/v1/devices/${device}/readings?${formatRange(startMs, startMs + 86_400_000)}`;
  });
  const statisticsMs = statistics.latencies.percentileMs(99);
  const dayMs = day.latencies.percentileMs(99);
  return {
    fields: {
      readings,
      statistics_p99_ms: statisticsMs,
      day_p99_ms: dayMs,
      statistics_p99_signatures: calibration.toSignatures(statisticsMs),
      day_p99_signatures: calibration.toSignatures(dayMs),
    },
    problems: unless(readings === READINGS, `${readings} of ${READINGS} readings were written`),
    failures: [...statistics.failures, ...day.failures],
  };
}
