import type { Pool } from 'pg';
import type { RequestLogFilter } from '../../../contracts/api/security.ts';
import { createLocalOperator } from '../../../control/actor.ts';
import type { Outcome } from '../../../control/outcome.ts';
import { loadSecuritySummary } from '../../../control/security/traffic/load-security-summary.ts';
import { listRequests } from '../../../control/security/traffic/list-requests.ts';
import { DAY_MS } from '../../../core/time/units.ts';
import { dropPartition, listPartitions } from '../../../platform/postgres/partitioned-tables.ts';
import { PartitionCreator } from '../../../platform/postgres/partitions.ts';
import { insertRequestLogEntries } from '../../../platform/postgres/request-store.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { Latencies, mapValues, round } from '../../../testbed/report/statistics.ts';
import { unless } from '../../../testbed/report/thresholds.ts';
import { openDatabase } from '../../../testbed/stack/clients.ts';
import { startPostgresServer } from '../../../testbed/stack/postgres-server.ts';
import type { BenchContext } from '../bench.ts';
import { Calibration, referenceSignatures } from '../calibration.ts';
import { reportFields } from '../report-fields.ts';
import { queryNumber } from '../query-number.ts';

/**
 * Writes realistic traffic: one office address with half the requests, a few hundred other addresses, and rejected
 * anonymous clients.
 */
async function writeRequests(
  database: Pool,
  { requests, days }: { readonly requests: number; readonly days: number },
  stop: AbortSignal,
): Promise<number> {
  const firstMs = Math.floor(Date.now() / DAY_MS) * DAY_MS - (days - 1) * DAY_MS;
  const starts = Array.from({ length: days }, (_, day) => firstMs + day * DAY_MS);
  await new PartitionCreator(database).ensureFor(
    'api_requests',
    starts.map((ms) => ms * 1000),
  );
  const perDay = Math.ceil(requests / days);
  for (const [day, startMs] of starts.entries()) {
    stop.throwIfAborted();
    const count = Math.min(perDay, requests - day * perDay);
    // Today's requests stop at the current time.
    const lengthMs = Math.min(DAY_MS, Date.now() - startMs);
    await database.query(
      `INSERT INTO api_requests (time, id, address, method, route, probe, status, refused, who, tried, country, city, times)
       SELECT to_timestamp($1::float8 / 1000) + n * $2::float8 / $3::int * interval '1 millisecond', n,
         CASE WHEN is_anonymous THEN '203.0.113.0'::inet + n % 200 WHEN n % 2 = 0 THEN '10.0.0.1' ELSE '10.1.0.0'::inet + n % 400 END, 'GET',
         CASE WHEN is_anonymous AND n % 3 = 0 THEN NULL WHEN n % 50021 = 0 THEN '/v1/rare' WHEN n % 4 = 0 THEN '/v1/alerts' ELSE '/v1/route-' || n % 90 END,
         NULL, CASE WHEN is_anonymous THEN 401 ELSE 200 END, is_anonymous,
         CASE WHEN NOT is_anonymous THEN 'operator:person-' || n % 60 END, CASE WHEN n % 5000 = 0 THEN 'ana' END,
         CASE WHEN n % 1000 = 7 THEN 'GT' ELSE 'MX' END, NULL, 1
       FROM (SELECT n, n % 25 = 0 AS is_anonymous FROM generate_series(0, $3::int - 1) n) made`,
      [startMs, lengthMs, count],
    );
  }
  await database.query(
    `INSERT INTO api_visits (time, address, who, answered, refused, country, city)
     SELECT date_trunc('hour', time, 'UTC'), address, coalesce(who, ''), count(*) FILTER (WHERE NOT refused), count(*) FILTER (WHERE refused),
       max(country), NULL FROM api_requests WHERE time > now() - interval '3 days' GROUP BY 1, 2, 3`,
  );
  await database.query('VACUUM ANALYZE api_requests, api_visits');
  return await queryNumber(database, 'SELECT count(*) FROM api_requests');
}

const DEFAULT_REQUESTS = 10_000_000;
/** On a busy machine, inserting one day of requests exceeds the default statement timeout. */
const WRITE_TIMEOUT_MS = 300_000;
const DAYS = 30;
const RUNS = 25;
const LIMIT = { atMost: referenceSignatures(200) };
const CLASSES = {
  correctness: { requests: {} },
  information: { slowest_signatures: LIMIT, longest_wait_signatures: LIMIT },
};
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

export async function runRequestsBench(context: BenchContext): Promise<Report> {
  const { guard, stop, progress, durable, rows: requests = DEFAULT_REQUESTS } = context;
  const calibration = Calibration.measure();
  await using cluster = await startPostgresServer({ durable }, { guard });
  const url = await cluster.createDatabase();
  await using writer = openDatabase(url, { statementTimeoutMs: WRITE_TIMEOUT_MS });
  await using database = openDatabase(url, { maxConnections: 3 });
  progress(`writing ${requests} requests of ${DAYS} days`);
  const written = await writeRequests(writer, { requests, days: DAYS }, stop);
  const slowest = new Map<string, number>();
  progress('the searches of the page');
  for (const [name, choice] of Object.entries(SEARCHES)) {
    const search = async () => await listRequests({ database }, ACTOR, { ...choice, limit: PAGE });
    slowest.set(name, await measure(search, stop));
  }
  slowest.set('the page Security', await measure(async () => await loadSecuritySummary({ database }, ACTOR), stop));
  progress('dropping days while requests are stored and searched');
  const waits = await dropDays(database, stop);
  const fields = {
    requests: written,
    slowest_ms: mapValues(Object.fromEntries(slowest), (ms) => round(ms, 1)),
    longest_wait_ms: waits.maxMs,
    uses: waits.count,
    slowest_signatures: calibration.toSignatures(Math.max(...slowest.values())),
    longest_wait_signatures: calibration.toSignatures(waits.maxMs),
    ...calibration.fields,
  };
  const problems = unless(written === requests, `${written} of ${requests} requests were written`);
  return reportFields({ fields, problems }, CLASSES);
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
async function dropDays(database: Pool, stop: AbortSignal): Promise<Latencies> {
  const waits = new Latencies();
  let isDropping = true;
  const use = async (work: () => Promise<unknown>): Promise<void> => {
    while (isDropping) {
      const beganMs = performance.now();
      await work();
      waits.record(performance.now() - beganMs);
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
    use(() => insertRequestLogEntries(database, [{ atMs: Date.now(), id: 1, ...request, ...anonymous }])),
    use(() => listRequests({ database }, ACTOR, { limit: PAGE })),
  ]);
  return waits;
}
