import { eraseDevice } from '../../../control/fleet/erasure/erase-device.ts';
import { createBenchFleet } from '../../../testbed/load/bench-fleet.ts';
import { registerFleet } from '../../../testbed/load/register-fleet.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { round } from '../../../testbed/report/statistics.ts';
import { openDatabase } from '../../../testbed/stack/clients.ts';
import { startAlertPipeline, WARM_UP_S, type LatencyRun } from '../alerts/alert-timer.ts';
import { openBenchStack } from '../bench-stack.ts';
import type { BenchContext } from '../bench.ts';
import { Calibration, referenceSignatures } from '../calibration.ts';
import { reportFields } from '../report-fields.ts';
import { countReadings, seedDevice } from './seed-device.ts';

const DEFAULT_READINGS = 10_000_000;
const ALERTING_DEVICES = 100;
const IDLE_S = 30;
/** Alerts are timed in runs of this length until the erasure has finished. */
const RUN_S = 15;
const MAX_RUNS = 80;
/** Analysing and counting millions of rows takes longer than a service may wait. */
const STATEMENT_TIMEOUT_MS = 300_000;
const CLASSES = {
  correctness: { readings_left: { atMost: 0 }, neighbour_readings_lost: { atMost: 0 }, alerts_missing: { atMost: 0 } },
  information: { added_delay_signatures: { atMost: referenceSignatures(100) } },
};

export async function runErasureBench(context: BenchContext): Promise<Report> {
  const { stop, progress, readings = DEFAULT_READINGS, embedded = false } = context;
  const calibration = Calibration.measure();
  await using stack = await openBenchStack(context, embedded ? { database: { kind: 'embedded' } } : {});
  await using database = openDatabase(stack.urls.directDatabaseUrl, { statementTimeoutMs: STATEMENT_TIMEOUT_MS });
  const alerting = createBenchFleet(ALERTING_DEVICES + 2);
  const silent = alerting.splice(ALERTING_DEVICES);
  const [device = '', neighbour = ''] = silent.map(({ id }) => id);
  progress(`storing ${readings} readings of one device`);
  await registerFleet(database, silent, [], stop);
  const stored = await seedDevice(database, device, neighbour, readings);
  const neighbourReadings = await countReadings(database, neighbour);

  progress('timing alerts, and then again while the device is erased');
  const timeAlerts = await startAlertPipeline(stack, stop, alerting);
  await timeAlerts(WARM_UP_S);
  const idle = await timeAlerts(IDLE_S);
  const readErasureS = async (): Promise<number | null> => {
    const sql = 'SELECT extract(epoch FROM finished_at - erased_at)::float8 AS seconds FROM erased_devices';
    return (await database.query<{ seconds: number | null }>(sql)).rows[0]?.seconds ?? null;
  };
  const [first] = await Promise.all([
    timeAlerts(RUN_S),
    eraseDevice({ database }, ADMIN, device, { reason: 'Benchmark' }).then(valueOf),
  ]);
  const busy = [first];
  while ((await readErasureS()) === null) {
    if (busy.length === MAX_RUNS) throw new Error('the erasure does not finish');
    busy.push(await timeAlerts(RUN_S));
  }

  const worstMs = (runs: readonly LatencyRun[], percent: number): number =>
    round(Math.max(...runs.map(({ latencies }) => latencies.percentileMs(percent))), 1);
  const addedMs = Math.max(0, worstMs(busy, 100) - worstMs([idle], 100));
  const fields = {
    readings: stored,
    erasure_s: round((await readErasureS()) ?? NaN, 1),
    readings_left: await countReadings(database, device),
    neighbour_readings_lost: neighbourReadings - (await countReadings(database, neighbour)),
    alerts_missing: [idle, ...busy].reduce((sum, { missing }) => sum + missing, 0),
    alert_p99_ms: worstMs([idle], 99),
    alert_p99_with_erasure_ms: worstMs(busy, 99),
    alert_max_ms: worstMs([idle], 100),
    alert_max_with_erasure_ms: worstMs(busy, 100),
    added_delay_ms: round(addedMs, 1),
    added_delay_signatures: calibration.toSignatures(addedMs),
    ...calibration.fields,
  };
  return reportFields({ fields }, CLASSES);
}
