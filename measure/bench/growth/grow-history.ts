import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Pool } from 'pg';
import type { AdmittedPack } from '../../../contracts/redis/admitted-pack.ts';
import { parseMetricName } from '../../../core/telemetry/reading.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { openPostgres } from '../../../platform/postgres/open-postgres.ts';
import { Partitions } from '../../../platform/postgres/partitions.ts';
import { MetricDirectory } from '../../../services/worker/persist/metric-directory.ts';
import { ReadingsStore } from '../../../services/worker/persist/readings-store.ts';
import { askAtOnce } from '../api/closed-requests.ts';
import { writeHistory, type LongHistory } from '../api/long-history.ts';
import type { BenchContext } from '../bench.ts';
import { createBenchFleet } from '../load/bench-fleet.ts';
import { findPostgresServer } from '../load/find-postgres-server.ts';
import { registerFleet } from '../load/register-fleet.ts';
import { startPrivateApi, type PrivateApi } from '../private-api.ts';
import { createBenchDatabase, openBenchCluster } from '../private-database.ts';
import { openPrivateRedis } from '../private-redis.ts';
import { readCpuMs, readFamilyMs } from '../process-cost.ts';
import type { Curve, CurvePoint } from './curve.ts';

const DAY_MS = 86_400_000;
const DAYS = 7;
/** Ten a minute: a week of a device is a hundred thousand readings. */
const READINGS_OF_DEVICE = DAYS * 14_400;
const LEAST = 100_000;
/** One after the other, each another day of another device. */
const LOOKS = 200;
const BATCHES = 40;
const PACKS_OF_BATCH = 100;
const READINGS_OF_PACK = 10;
const SPACING_MS = 2000;

/** What it takes to read a day of a device, and to store a reading, among ever more rows. */
export async function growHistory(mostRows: number, context: BenchContext): Promise<readonly Curve[]> {
  const { folder, guard, stop, say, durable } = context;
  const own = join(folder, 'history');
  await mkdir(own);
  await using redis = await openPrivateRedis(join(own, 'redis'), durable === true ? 'always' : 'everysec', guard);
  await using cluster = await openBenchCluster({ guard, durable }, { autovacuum: 'off' });
  const stores = { redisUrl: redis.url, databaseUrl: await createBenchDatabase(cluster, 'history') };
  const database = openPostgres(
    { url: stores.databaseUrl, name: 'bench', maxConnections: 1, statementTimeoutMs: 600_000 },
    createLogger('bench', 'silent'),
  );
  try {
    const fleet = createBenchFleet(mostRows / LEAST);
    await registerFleet(database, fleet, [], stop);
    const devices = fleet.map(({ id }) => id);
    await using api = await startPrivateApi(stores, database, own, guard);
    const reading: CurvePoint[] = [];
    const storing: CurvePoint[] = [];
    const failures: string[] = [];
    for (let rows = LEAST, written = 0; rows <= mostRows; rows *= 10) {
      say(`${rows} stored readings`);
      const known = devices.slice(0, rows / LEAST);
      const history = await writeHistory(database, known.slice(written), { readings: READINGS_OF_DEVICE, days: DAYS });
      written = known.length;
      // What the server still has to write is none of what follows.
      await database.query('CHECKPOINT');
      await readDays(api, known, { ...history, laterMs: 30_000 });
      const server = await findPostgresServer(database);
      const beforeMs = readCpuMs(api.pid) + readFamilyMs(server);
      failures.push(...(await readDays(api, known, { ...history, laterMs: 0 })));
      reading.push({ count: rows, cost: (readCpuMs(api.pid) + readFamilyMs(server) - beforeMs) / LOOKS });
      storing.push({ count: rows, cost: await storeAmong(database, known, { ...history, step: storing.length }) });
      stop.throwIfAborted();
    }
    const common = { by: 'stored readings', problems: failures.slice(0, 1) };
    return [
      { name: 'day_of_history', costOf: 'reading a day of a device', unit: 'ms', points: reading, ...common },
      { name: 'storing', costOf: 'storing a reading', unit: 'µs', points: storing, ...common },
    ];
  } finally {
    await database.end();
  }
}

/** Answers what was refused. */
async function readDays(
  api: PrivateApi,
  devices: readonly string[],
  { fromMs, laterMs }: LongHistory & { readonly laterMs: number },
): Promise<readonly string[]> {
  const paths = Array.from({ length: LOOKS }, (_, look) => {
    const device = devices[(look * 7) % devices.length] ?? '';
    // Each from another minute on, so that no answer is one that was kept.
    const from = fromMs + (look % (DAYS - 1)) * DAY_MS + look * 60_000 + laterMs;
    const range = `from=${new Date(from).toISOString()}&to=${new Date(from + DAY_MS).toISOString()}`;
    return `/v1/devices/${device}/readings?${range}`;
  });
  return (await askAtOnce(api, { askers: 1, requestsEach: LOOKS, paths })).failures;
}

/** Processor time of PostgreSQL for each reading, microseconds. They belong to the last full day, between those that are there. */
async function storeAmong(
  database: Pool,
  devices: readonly string[],
  { toMs, step }: LongHistory & { readonly step: number },
): Promise<number> {
  const store = new ReadingsStore(database, new MetricDirectory(database), new Partitions(database));
  const server = await findPostgresServer(database);
  const packs = Array.from({ length: BATCHES * PACKS_OF_BATCH }, (_, index) =>
    // No two steps have readings of one time.
    packOf(devices[index % devices.length] ?? '', toMs - DAY_MS + index * READINGS_OF_PACK * SPACING_MS + step + 1),
  );
  const beforeMs = readFamilyMs(server);
  let stored = 0;
  for (let first = 0; first < packs.length; first += PACKS_OF_BATCH) {
    stored += (await store.store(packs.slice(first, first + PACKS_OF_BATCH))).stored;
  }
  if (stored !== packs.length * READINGS_OF_PACK) throw new Error(`${stored} readings were new`);
  return ((readFamilyMs(server) - beforeMs) * 1000) / stored;
}

function packOf(device: string, fromMs: number): AdmittedPack {
  const metric = parseMetricName('temperature');
  if (metric === undefined) throw new Error('temperature is a name');
  const each = <T>(make: (index: number) => T): T[] =>
    Array.from({ length: READINGS_OF_PACK }, (_, index) => make(index));
  return {
    ...{ device, key: 'bench', nonce: fromMs, created_us: fromMs * 1000, received_us: fromMs * 1000 },
    ...{ metrics: [metric], units: ['Cel'], metric: each(() => 0) },
    time_us: each((index) => (fromMs + index * SPACING_MS) * 1000),
    value: each((index) => 20 + index / 10),
  };
}
