import type { Pool } from 'pg';
import type { AdmittedPack } from '../../../contracts/redis/admitted-pack.ts';
import { parseMetricName } from '../../../core/telemetry/reading.ts';
import { DAY_MS } from '../../../core/time/units.ts';
import { ReadingsStore } from '../../../services/worker/persist/readings-store.ts';
import { createBenchFleet } from '../../../testbed/load/bench-fleet.ts';
import { registerFleet } from '../../../testbed/load/register-fleet.ts';
import { openDatabase } from '../../../testbed/stack/clients.ts';
import { formatRange, runConcurrentRequests } from '../api/concurrent-requests.ts';
import { seedReadingHistory, type SeededHistory } from '../api/seeded-history.ts';
import { startBenchApi, type BenchApi } from '../bench-api.ts';
import { openBenchStack, fsyncOf } from '../bench-stack.ts';
import type { BenchContext } from '../bench.ts';
import { readCpuMs, readFamilyCpuMs } from '../process-cost.ts';
import type { ScalingCurve, CurvePoint } from './curve.ts';

const DAYS = 7;
/** Ten readings per minute, about 100,000 per device per week. */
const READINGS_OF_DEVICE = DAYS * 14_400;
const MIN_ROWS = 100_000;
/** Sequential queries, each for a different device and day. */
const QUERIES = 200;
const BATCHES = 40;
const PACKS_OF_BATCH = 100;
const READINGS_OF_PACK = 10;
const SPACING_MS = 2000;

/** Measures the cost of reading one device-day and of storing a reading as the table grows. */
export async function measureHistoryScaling(maxRows: number, context: BenchContext): Promise<readonly ScalingCurve[]> {
  const { stop, progress, durable } = context;
  const postgres = { kind: 'postgres', durable, settings: { autovacuum: 'off' } } as const;
  await using stack = await openBenchStack(context, { fsync: fsyncOf(context), database: postgres });
  await using database = openDatabase(stack.urls.databaseUrl, { statementTimeoutMs: 600_000 });
  const server = stack.pidOf('postgres');
  const fleet = createBenchFleet(maxRows / MIN_ROWS);
  await registerFleet(database, fleet, [], stop);
  const devices = fleet.map(({ id }) => id);
  const api = await startBenchApi(stack);
  const reading: CurvePoint[] = [];
  const storing: CurvePoint[] = [];
  const failures: string[] = [];
  for (let rows = MIN_ROWS, written = 0; rows <= maxRows; rows *= 10) {
    progress(`${rows} stored readings`);
    const known = devices.slice(0, rows / MIN_ROWS);
    const history = await seedReadingHistory(database, known.slice(written), {
      readings: READINGS_OF_DEVICE,
      days: DAYS,
    });
    written = known.length;
    // Flush pending writes so that they do not count towards the measurement.
    await database.query('CHECKPOINT');
    await readDays(api, known, { ...history, laterMs: 30_000 });
    const beforeMs = readCpuMs(api.pid) + readFamilyCpuMs([server]);
    failures.push(...(await readDays(api, known, { ...history, laterMs: 0 })));
    reading.push({ count: rows, cost: (readCpuMs(api.pid) + readFamilyCpuMs([server]) - beforeMs) / QUERIES });
    storing.push({
      count: rows,
      cost: await storeAmong(database, server, known, { ...history, step: storing.length }),
    });
    stop.throwIfAborted();
  }
  const common = { by: 'stored readings', problems: failures.slice(0, 1) };
  return [
    { name: 'day_of_history', costOf: 'reading a day of a device', unit: 'ms', points: reading, ...common },
    { name: 'storing', costOf: 'storing a reading', unit: 'µs', points: storing, ...common },
  ];
}

/** Returns the failed requests. */
async function readDays(
  api: BenchApi,
  devices: readonly string[],
  { fromMs, laterMs }: SeededHistory & { readonly laterMs: number },
): Promise<readonly string[]> {
  const paths = Array.from({ length: QUERIES }, (_, query) => {
    const device = devices[(query * 7) % devices.length] ?? '';
    // Shift each range by a minute to avoid cache hits.
    const from = fromMs + (query % (DAYS - 1)) * DAY_MS + query * 60_000 + laterMs;
    return `/v1/devices/${device}/readings?${formatRange(from, from + DAY_MS)}`;
  });
  return (await runConcurrentRequests(api, { clients: 1, requestsEach: QUERIES, paths })).failures;
}

/**
 * Returns PostgreSQL's CPU time per stored reading, in microseconds. The readings interleave with those of the last
 * full day.
 */
async function storeAmong(
  database: Pool,
  server: number,
  devices: readonly string[],
  { toMs, step }: SeededHistory & { readonly step: number },
): Promise<number> {
  const store = new ReadingsStore(database, 1);
  const packs = Array.from({ length: BATCHES * PACKS_OF_BATCH }, (_, index) =>
    // The offset by `step` keeps timestamps unique across steps.
    packOf(devices[index % devices.length] ?? '', toMs - DAY_MS + index * READINGS_OF_PACK * SPACING_MS + step + 1),
  );
  const beforeMs = readFamilyCpuMs([server]);
  let stored = 0;
  for (let first = 0; first < packs.length; first += PACKS_OF_BATCH) {
    stored += (await store.store(packs.slice(first, first + PACKS_OF_BATCH))).stored;
  }
  if (stored !== packs.length * READINGS_OF_PACK) throw new Error(`${stored} readings were new`);
  return ((readFamilyCpuMs([server]) - beforeMs) * 1000) / stored;
}

function packOf(device: string, fromMs: number): AdmittedPack {
  const metric = parseMetricName('temperature');
  if (metric === undefined) throw new Error('temperature is a name');
  const each = <T>(make: (index: number) => T): T[] =>
    Array.from({ length: READINGS_OF_PACK }, (_, index) => make(index));
  return {
    device,
    key: 'bench',
    nonce: fromMs,
    created_us: fromMs * 1000,
    received_us: fromMs * 1000,
    metrics: [metric],
    units: ['Cel'],
    metric: each(() => 0),
    time_us: each((index) => (fromMs + index * SPACING_MS) * 1000),
    value: each((index) => 20 + index / 10),
  };
}
