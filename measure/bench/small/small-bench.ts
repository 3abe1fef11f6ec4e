import { join } from 'node:path';
import { Redis } from 'ioredis';
import { redisChannels } from '../../../contracts/redis/redis-keys.ts';
import { DAY_MS } from '../../../core/time/units.ts';
import { loadLocalRuntimeInfo } from '../../../platform/config/run-file.ts';
import { createBenchFleet } from '../../../testbed/load/bench-fleet.ts';
import { seedProbes } from '../../../testbed/readings/probe-rollups.ts';
import { checkFigures } from '../../../testbed/report/figures.ts';
import { mergeReports, type Report } from '../../../testbed/report/report.ts';
import { mapValues, round } from '../../../testbed/report/statistics.ts';
import { formatMarkdownTable } from '../../../testbed/report/tables.ts';
import { unless } from '../../../testbed/report/thresholds.ts';
import { openDatabase } from '../../../testbed/stack/clients.ts';
import { startLocalRun } from '../../../testbed/stack/local-run.ts';
import { measureAlertLatency, registerAlertFleet } from '../alerts/alert-timer.ts';
import { heaviestPaths, signIn, keepBusy, TABS, type ApiLoad } from '../api/busy-console.ts';
import { waitForRegistryVersion } from '../bench-stack.ts';
import type { BenchContext } from '../bench.ts';

const LAYOUTS = { separate: [], small: ['--small'] } as const;
type Layout = keyof typeof LAYOUTS;

const DEVICES = 50;
/** Multiples of ten, after which each device's alert has cleared again. */
const WARM_UP_S = 10;
const PHASE_S = 20;
const PROBES = Array.from({ length: 20 }, (_, index) => `probe-${index}`);
const REPORT_DAYS = 31;
const COLUMNS = ['layout', 'beside', 'alerts', 'p50_ms', 'p99_ms', 'max_ms'] as const;

const dateBefore = (days: number): string => new Date(Date.now() - days * DAY_MS).toISOString().slice(0, 10);

/** What the API is asked without a pause while alerts are timed. */
const API_LOADS: Readonly<Record<string, ApiLoad>> = {
  nothing: { clients: 0, paths: () => [] },
  console: { clients: TABS, paths: heaviestPaths },
  report: { clients: 1, paths: () => [reportPath()] },
};

function reportPath(): string {
  const query = new URLSearchParams({ from: dateBefore(REPORT_DAYS), to: dateBefore(1), chart: 'true' });
  for (const probe of PROBES) query.append('device', probe);
  return `/v1/readings/report?${query.toString()}`;
}

async function measureLayout(layout: Layout, { folder: parent, guard, progress, stop }: BenchContext) {
  const folder = join(parent, layout);
  await using run = await startLocalRun(folder, { guard, args: ['--no-sim', ...LAYOUTS[layout]] });
  const info = await loadLocalRuntimeInfo(folder);
  if (info === undefined) throw new Error('telltale start wrote no run file');
  await using database = openDatabase(info.database_url);
  await seedProbes(database, PROBES, dateBefore(REPORT_DAYS), dateBefore(0), '5 + 3.1 * sin(n / 50.0)');
  const fleet = createBenchFleet(DEVICES);
  const redis = new Redis(info.redis_url);
  using _connection = { [Symbol.dispose]: () => redis.disconnect() };
  await waitForRegistryVersion(redis, await registerAlertFleet(database, fleet), stop);
  await redis.subscribe(redisChannels.alerts);
  const api = { port: Number(run.ports['TELLTALE_API_PORT']), token: await signIn(new URL(run.link)) };
  const ingestPort = Number(run.ports['TELLTALE_INGEST_PORT']);
  await measureAlertLatency(ingestPort, fleet, WARM_UP_S, redis, stop);

  const rows = [];
  for (const [beside, load] of Object.entries(API_LOADS)) {
    progress(`${layout}, beside ${beside}`);
    const alerts = measureAlertLatency(ingestPort, fleet, PHASE_S, redis, stop);
    const { measured, failures } = await keepBusy(api, load, alerts);
    const { latencies, missing } = measured;
    rows.push({
      layout,
      beside,
      alerts: latencies.count,
      p50_ms: round(latencies.percentileMs(50), 1),
      p99_ms: round(latencies.percentileMs(99), 1),
      max_ms: round(latencies.percentileMs(100), 1),
      problems: [
        ...unless(missing === 0, `${missing} alerts were not received`),
        ...unless(failures.length === 0, `${failures.length} requests failed, such as ${failures[0]}`),
      ].map((problem) => `${layout}, beside ${beside}: ${problem}`),
    });
  }
  return rows;
}

export async function runSmallBench(context: BenchContext): Promise<Report> {
  const rows = [...(await measureLayout('separate', context)), ...(await measureLayout('small', context))];
  const cells = rows.map((row) => COLUMNS.map((column) => row[column]));
  const medians = Object.fromEntries(rows.map((row, index) => [`phases.${index}.p50_ms`, row.p50_ms]));
  const problems = rows.flatMap((row) => row.problems);
  const report = { fields: { phases: rows }, lines: [formatMarkdownTable(COLUMNS, cells)], problems };
  return mergeReports([report, checkFigures(medians, { regression: mapValues(medians, () => ({})) })]);
}
