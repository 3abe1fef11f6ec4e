import { setTimeout as delay } from 'node:timers/promises';
import pg from 'pg';
import { scrapeMetricsText, sumMetric } from '../../../runtime/terminal/read-metrics.ts';
import { fillStreams, type StreamFillPlan } from '../../../testbed/load/fill-streams.ts';
import { initShardStreams } from '../../../testbed/load/prepare-log.ts';
import { median } from '../../../testbed/report/statistics.ts';
import type { PostgresServer } from '../../../testbed/stack/postgres-server.ts';
import { openBenchStack, fsyncOf } from '../bench-stack.ts';
import type { BenchContext } from '../bench.ts';
import { readCpuMs, readMainThreadCpuMs, readFamilyCpuMs } from '../process-cost.ts';
import { roundCpuCost, startCpuMeter, type CpuCostByComponent } from '../cost-by-part.ts';
import { queryNumber } from '../query-number.ts';

export interface DrainMeasurement {
  readonly rows: number;
  /** Rows in the readings table; `rolledUp` is the count according to the rollups. */
  readonly stored: number;
  readonly rolledUp: number;
  readonly rowsPerS: number;
  readonly cost: CpuCostByComponent;
  /** Baseline: rows per second for a server-side COPY of the same rows into an unindexed table. */
  readonly copyPerS: number;
}

type Drain = Pick<DrainMeasurement, 'rowsPerS' | 'cost'>;

const POLL_MS = 50;
const MAX_POLL_MS = 1000;
/** The bench times out below this rate. */
const MIN_ROWS_PER_S = 500;
/** COPY is repeated because single runs vary by a third. */
const COPIES = 5;

/** Fills the streams, times one worker draining them into a scratch database, then measures the COPY baseline. */
export async function measureDrain(
  plan: StreamFillPlan,
  cluster: PostgresServer,
  context: BenchContext,
): Promise<DrainMeasurement> {
  const { stop, progress } = context;
  const url = await cluster.createDatabase('drain');
  const rows = plan.devices * plan.entriesPerDevice * plan.readingsPerEntry;
  await using stack = await openBenchStack(context, { fsync: fsyncOf(context), database: { kind: 'given', url } });
  await initShardStreams(stack.redis, plan.shardCount);
  progress(`${plan.readingsPerEntry} readings an entry: filling the log with ${rows}`);
  await fillStreams(stack.redis, plan);
  stop.throwIfAborted();
  const worker = await stack.start('worker', { until: 'spawned' });
  const drain = await timeDrain(rows, worker.adminPort, stop, () => ({
    postgres: readFamilyCpuMs([cluster.pid]),
    storing: readCpuMs(worker.pid) - readMainThreadCpuMs(worker.pid),
    rules: readMainThreadCpuMs(worker.pid),
    redis: readCpuMs(stack.pidOf('redis')),
    bench: readCpuMs(process.pid),
  }));
  await worker.stop();
  progress(`${plan.readingsPerEntry} readings an entry: copying the same rows`);
  const copied = await copySame(url);
  await cluster.administer('DROP DATABASE drain WITH (FORCE)');
  return { rows, ...drain, ...copied };
}

/** Times from the first stored rows to the last, excluding process startup. */
async function timeDrain(
  rows: number,
  adminPort: number,
  stop: AbortSignal,
  readMs: () => Readonly<Record<string, number>>,
): Promise<Drain> {
  const deadlineMs = performance.now() + (rows * 1000) / MIN_ROWS_PER_S;
  let first:
    | { readonly rows: number; readonly atMs: number; readonly costOf: (rows: number) => CpuCostByComponent }
    | undefined;
  let pauseMs = POLL_MS;
  while (performance.now() < deadlineMs) {
    stop.throwIfAborted();
    await delay(pauseMs);
    const stored = sumMetric(await scrapeMetricsText(adminPort).catch(() => ''), 'persist_rows_total');
    const atMs = performance.now();
    if (first === undefined && stored > 0) first = { rows: stored, atMs, costOf: startCpuMeter(readMs) };
    if (first === undefined || stored === first.rows) continue;
    const rowsPerS = ((stored - first.rows) * 1000) / (atMs - first.atMs);
    if (stored >= rows) return { rowsPerS, cost: roundCpuCost(first.costOf(stored - first.rows)) };
    // Each scrape costs the worker a few milliseconds, so poll frequently only near the end.
    const leftMs = ((rows - stored) * 1000) / rowsPerS;
    pauseMs = Math.max(POLL_MS, Math.min(MAX_POLL_MS, leftMs / 4));
  }
  throw new Error(`the worker stores less than ${MIN_ROWS_PER_S} rows a second`);
}

async function copySame(url: string): Promise<Pick<DrainMeasurement, 'stored' | 'rolledUp' | 'copyPerS'>> {
  const client = new pg.Client({ connectionString: url });
  await client.connect();
  try {
    const stored = await queryNumber(client, 'SELECT count(*) FROM readings');
    const rolledUp = await queryNumber(client, 'SELECT coalesce(sum(readings), 0) FROM readings_minute');
    const { rows } = await client.query<{ path: string }>(
      `SELECT current_setting('data_directory') || '/bench.copy' AS path`,
    );
    const path = pg.escapeLiteral(rows[0]?.path ?? '');
    await client.query(`COPY (SELECT * FROM readings) TO ${path}`);
    const tookMs: number[] = [];
    for (let round = 0; round < COPIES; round += 1) {
      await client.query('CREATE TABLE copied (LIKE readings)');
      await client.query('CHECKPOINT');
      const startedAtMs = performance.now();
      await client.query(`COPY copied FROM ${path}`);
      tookMs.push(performance.now() - startedAtMs);
      await client.query('DROP TABLE copied');
    }
    return { stored, rolledUp, copyPerS: (stored * 1000) / median(tookMs) };
  } finally {
    await client.end();
  }
}
