import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Histogram } from 'hdr-histogram-js';
import type { Bench, BenchContext, BenchReport } from '../bench.ts';
import { createBenchFleet } from '../load/bench-fleet.ts';
import { registerFleet } from '../load/register-fleet.ts';
import { startBenchApi } from '../bench-api-process.ts';
import { createBenchDatabase, openBenchPostgres, connectBenchDatabase } from '../private-database.ts';
import { openTemporaryRedis } from '../private-redis.ts';
import { runConcurrentRequests, type RequestStatistics } from './concurrent-requests.ts';
import { measureEmbeddedDemo, type EmbeddedDemoResult } from './embedded-demo.ts';
import { seedReadingHistory } from './seeded-history.ts';

const DEVICES = 1000;
const READINGS = 10_000_000;
const DAYS = 30;
const CONCURRENT = 500;
const REQUESTS_EACH = 10;
/** Number of sequential requests, as from a single user. */
const SEQUENTIAL_REQUESTS = 300;
const TARGETS = {
  statisticsMs: 50,
  dayMs: 100,
  quickShare: 0.99,
  storingS: 1,
  detectingMoreS: 1,
  alertMoreS: 0.25,
} as const;

async function runApiBench(context: BenchContext): Promise<BenchReport> {
  const embedded = await measureEmbeddedDemo(context);
  const { guard, folder, stop, progress, durable } = context;
  const own = join(folder, 'api');
  await mkdir(own);
  await using redis = await openTemporaryRedis(join(own, 'redis'), durable === true ? 'always' : 'everysec', guard);
  await using cluster = await openBenchPostgres({ guard, durable });
  const stores = { redisUrl: redis.url, databaseUrl: await createBenchDatabase(cluster, 'api') };
  const database = connectBenchDatabase(stores.databaseUrl);
  try {
    const fleet = createBenchFleet(DEVICES);
    await registerFleet(database, fleet, [], stop);
    const device = fleet[0]?.id ?? '';
    progress(`writing ${READINGS} readings of one device`);
    const history = await seedReadingHistory(database, [device], { readings: READINGS, days: DAYS });
    stop.throwIfAborted();
    await using api = await startBenchApi(stores, database, own, guard);
    const range = (fromMs: number, toMs: number): string =>
      `from=${new Date(fromMs).toISOString()}&to=${new Date(toMs).toISOString()}`;
    const { fromMs, toMs } = history;
    progress(`${SEQUENTIAL_REQUESTS} statistics queries and as many one-day history queries`);
    // Vary the range to avoid cache hits.
    const statistics = await runConcurrentRequests(api, {
      ...{ clients: 1, requestsEach: SEQUENTIAL_REQUESTS },
      paths: Array.from({ length: SEQUENTIAL_REQUESTS }, (_, index) => {
        const later = index * 900_000;
        return `/v1/statistics?device=${device}&time_zone=Asia/Kolkata&${range(fromMs + later, toMs)}`;
      }),
    });
    const day = await runConcurrentRequests(api, {
      ...{ clients: 1, requestsEach: SEQUENTIAL_REQUESTS },
      paths: Array.from({ length: SEQUENTIAL_REQUESTS }, (_, index) => {
        const from = fromMs + index * 7_200_000;
        return `/v1/devices/${device}/readings?${range(from, from + 86_400_000)}`;
      }),
    });
    progress(`${CONCURRENT} requests at once`);
    const paths = [
      '/v1/platform',
      '/v1/devices?limit=100',
      '/v1/devices/map',
      '/v1/alerts',
      '/v1/troubles',
      '/v1/rules',
    ];
    const crowd = await runConcurrentRequests(api, { clients: CONCURRENT, requestsEach: REQUESTS_EACH, paths });
    return report({ statistics, day, crowd, readings: history.readings, embedded });
  } finally {
    await database.end();
  }
}

interface Measured {
  readonly statistics: RequestStatistics;
  readonly day: RequestStatistics;
  readonly crowd: RequestStatistics;
  readonly readings: number;
  readonly embedded: EmbeddedDemoResult;
}

const msAt = (latencyUs: Histogram, part: number): number => latencyUs.getValueAtPercentile(part) / 1000;

function report({ statistics, day, crowd, readings, embedded }: Measured): BenchReport {
  const [statisticsMs, dayMs, p99Ms] = [statistics, day, crowd].map(({ latencyUs }) => msAt(latencyUs, 99));
  const failures = [...embedded.failures, ...statistics.failures, ...day.failures, ...crowd.failures];
  return {
    fields: {
      requests: crowd.latencyUs.totalCount,
      concurrent: CONCURRENT,
      errors: failures.length,
      p99_ms: p99Ms,
      per_s: Math.round(crowd.perS),
      readings,
      statistics_p99_ms: statisticsMs,
      day_p99_ms: dayMs,
      embedded: {
        ...{ questions: embedded.questions, within_100_ms: Number(embedded.quickShare.toFixed(4)) },
        ...{ alone: embedded.calm, beside_the_console: embedded.busy },
      },
    },
    lines: [
      `${CONCURRENT} at once     p50 ${msAt(crowd.latencyUs, 50).toFixed(0)} ms, p99 ${p99Ms?.toFixed(0)} ms, ${Math.round(crowd.perS)} a second, ${failures.length} errors`,
      `statistics      p99 ${statisticsMs?.toFixed(1)} ms of a device with ${readings} readings (target ${TARGETS.statisticsMs})`,
      `a day by minutes p99 ${dayMs?.toFixed(1)} ms (target ${TARGETS.dayMs})`,
      `embedded        ${(100 * embedded.quickShare).toFixed(2)} % of ${embedded.questions} queries within 100 ms (target 99 %); storing at most ${embedded.busy.storing_s} s behind (target ${TARGETS.storingS} s), rules ${embedded.busy.detecting_s} s, and ${embedded.calm.detecting_s} s without the console; an alert takes ${embedded.busy.alert_s} s, and ${embedded.calm.alert_s} s without`,
    ],
    problems: [
      ...(embedded.quickShare >= TARGETS.quickShare ? [] : ['too many slow queries on the embedded database']),
      ...(embedded.busy.storing_s <= TARGETS.storingS ? [] : [`storing was ${embedded.busy.storing_s} s behind`]),
      ...(embedded.busy.detecting_s <= embedded.calm.detecting_s + TARGETS.detectingMoreS
        ? []
        : [`rules were ${embedded.busy.detecting_s} s behind, and ${embedded.calm.detecting_s} s without the console`]),
      // NaN (no alert was raised) fails this comparison on purpose.
      ...(embedded.busy.alert_s <= embedded.calm.alert_s + TARGETS.alertMoreS
        ? []
        : [`alerts took ${embedded.busy.alert_s} s, and ${embedded.calm.alert_s} s without the console`]),
      ...(failures.length === 0 ? [] : [`${failures.length} requests failed, such as ${failures[0] ?? ''}`]),
      ...((statisticsMs ?? Infinity) <= TARGETS.statisticsMs ? [] : [`statistics take ${statisticsMs} ms`]),
      ...((dayMs ?? Infinity) <= TARGETS.dayMs ? [] : [`a day by minutes takes ${dayMs} ms`]),
      ...(readings === READINGS ? [] : [`${readings} of ${READINGS} readings were written`]),
    ],
  };
}

export const apiBench: Bench = {
  name: 'api',
  description: '500 concurrent requests, and queries of a device with 10 million readings',
  run: runApiBench,
};
