import type { Histogram } from 'hdr-histogram-js';
import type { Pool } from 'pg';
import type { RequestLogFilter } from '../../../contracts/api/security.ts';
import { createLocalOperator } from '../../../control/actor.ts';
import type { Outcome } from '../../../control/outcome.ts';
import { describeSecurity } from '../../../control/security/traffic/describe-security.ts';
import { listRequests } from '../../../control/security/traffic/list-requests.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { openPostgres } from '../../../platform/postgres/open-postgres.ts';
import { dropPartition, listPartitions } from '../../../platform/postgres/partitioned-tables.ts';
import { storeRequests } from '../../../platform/postgres/request-store.ts';
import type { Bench, BenchContext, BenchReport } from '../bench.ts';
import { createBenchDatabase, openBenchCluster } from '../private-database.ts';
import { writeRequests } from './write-requests.ts';
import { createHistogram } from '../../../firmware-sim/report/tally.ts';

const REQUESTS = 10_000_000;
const DAYS = 30;
const RUNS = 25;
const TARGET_MS = 200;
const PAGE = 100;
const ACTOR = createLocalOperator('bench', 'localhost');

/** The request log's filters, with common, rare and absent values. */
const SEARCHES: Readonly<Record<string, RequestLogFilter>> = {
  newest: {},
  refused: { only: 'refused' },
  'failed sign-ins': { only: 'failed-sign-ins' },
  'a busy address': { address: '10.0.0.1' },
  'a rare address': { address: '203.0.113.9' },
  'an unknown address': { address: '198.51.100.1' },
  'a network': { address: '203.0.113.0/24' },
  'an account': { who: 'operator:person-7' },
  'a busy route': { route: '/v1/alerts' },
  'a rare route': { route: '/v1/rare' },
  'refused of a busy route': { route: '/v1/alerts', only: 'refused' },
  'a country': { country: 'GT' },
  'an account and a rare route': { who: 'operator:person-7', route: '/v1/rare' },
};

async function runRequestsBench({ guard, stop, progress, durable }: BenchContext): Promise<BenchReport> {
  await using cluster = await openBenchCluster({ guard, durable });
  const url = await createBenchDatabase(cluster, 'requests');
  const database = openPostgres({ url, name: 'bench', maxConnections: 3 }, createLogger('bench', 'silent'));
  try {
    progress(`writing ${REQUESTS} requests of ${DAYS} days`);
    const written = await writeRequests(database, { requests: REQUESTS, days: DAYS }, stop);
    const slowest = new Map<string, number>();
    progress('the searches of the page');
    for (const [name, choice] of Object.entries(SEARCHES)) {
      const search = async () => await listRequests({ database }, ACTOR, { ...choice, limit: PAGE });
      slowest.set(name, await measure(search, stop));
    }
    slowest.set('the page Security', await measure(async () => await describeSecurity({ database }, ACTOR), stop));
    progress('dropping days while requests are stored and searched');
    const waits = await dropDays(database, stop);
    return report(written, slowest, waits);
  } finally {
    await database.end();
  }
}

/** Returns the slowest of several runs, in milliseconds. */
async function measure(query: () => Promise<Outcome<unknown>>, stop: AbortSignal): Promise<number> {
  let slowestMs = 0;
  for (let run = 0; run < RUNS; run += 1) {
    stop.throwIfAborted();
    const beganMs = performance.now();
    const { ok } = await query();
    if (!ok) throw new Error('a search was rejected');
    slowestMs = Math.max(slowestMs, performance.now() - beganMs);
  }
  return slowestMs;
}

/** Drops daily partitions and returns the latencies of concurrent reads and writes. */
async function dropDays(database: Pool, stop: AbortSignal): Promise<Histogram> {
  const waitsUs = createHistogram();
  let isDropping = true;
  const use = async (work: () => Promise<unknown>): Promise<void> => {
    while (isDropping) {
      const beganMs = performance.now();
      await work();
      waitsUs.recordValue(Math.max(1, Math.round((performance.now() - beganMs) * 1000)));
    }
  };
  const request = { address: '10.0.0.1', method: 'GET', route: '/v1/alerts', probe: null, status: 200, refused: false };
  const anonymous = { who: null, tried: null, country: null, city: null, times: 1 };
  const drop = async (): Promise<void> => {
    const partitions = await listPartitions(database, 'api_requests');
    for (const partition of partitions.slice(0, DAYS / 2)) {
      stop.throwIfAborted();
      await dropPartition(database, partition);
    }
    isDropping = false;
  };
  await Promise.all([
    drop().finally(() => (isDropping = false)),
    use(() => storeRequests(database, [{ atMs: Date.now(), id: 1, ...request, ...anonymous }])),
    use(() => listRequests({ database }, ACTOR, { limit: PAGE })),
  ]);
  return waitsUs;
}

function report(written: number, slowest: ReadonlyMap<string, number>, waitsUs: Histogram): BenchReport {
  const longestMs = waitsUs.maxValue / 1000;
  const slow = [...slowest].filter(([, ms]) => ms > TARGET_MS);
  const rounded = [...slowest].map(([name, ms]) => [name, Number(ms.toFixed(1))]);
  return {
    fields: {
      requests: written,
      slowest_ms: Object.fromEntries(rounded) as object,
      longest_wait_ms: longestMs,
      uses: waitsUs.totalCount,
    },
    lines: [
      ...[...slowest].map(
        ([name, ms]) => `${name.padEnd(28)} at most ${ms.toFixed(1)} ms of ${RUNS} (target ${TARGET_MS})`,
      ),
      `dropping ${DAYS / 2} days          ${waitsUs.totalCount} others waited at most ${longestMs.toFixed(1)} ms (target ${TARGET_MS})`,
    ],
    problems: [
      ...slow.map(([name, ms]) => `${name} takes ${ms.toFixed(0)} ms`),
      ...(longestMs <= TARGET_MS ? [] : [`a query waited ${longestMs.toFixed(0)} ms while a day was dropped`]),
      ...(written === REQUESTS ? [] : [`${written} of ${REQUESTS} requests were written`]),
    ],
  };
}

export const requestsBench: Bench = {
  name: 'requests',
  description: 'searches of 10 million requests, and days that are dropped meanwhile',
  run: runRequestsBench,
};
