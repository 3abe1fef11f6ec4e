import { basename, join } from 'node:path';
import { redisChannels } from '../../../contracts/redis/redis-keys.ts';
import { loadArchiveUsage } from '../../../control/system/archive/restore-period.ts';
import { setArchiveUrl } from '../../../platform/archive/read-block.ts';
import { probeArchive } from '../../../platform/postgres/archive-catalogue.ts';
import { listPartitions } from '../../../platform/postgres/partitioned-tables.ts';
import { eventually } from '../../../testbed/eventually.ts';
import { createBenchFleet } from '../../../testbed/load/bench-fleet.ts';
import { NONE } from '../../../testbed/report/figures.ts';
import type { Report } from '../../../testbed/report/report.ts';
import type { MeasurementContext } from '../../../testbed/report/run-measurement.ts';
import { median, round, sum } from '../../../testbed/report/statistics.ts';
import { unless } from '../../../testbed/report/thresholds.ts';
import { startSeaweed } from '../../../testbed/stack/seaweed.ts';
import type { Stack } from '../../../testbed/stack/stack.ts';
import { measureAlertLatency, registerAlertFleet } from '../../bench/alerts/alert-timer.ts';
import { openBenchStack, startPipeline } from '../../bench/bench-stack.ts';
import { readPeakResidentBytes } from '../../bench/process-cost.ts';
import { reportFields } from '../../bench/report-fields.ts';
import { archiveAll, isArchived, killAtEachStep, startArchiving } from './kill-at-each-step.ts';
import { digestSamples, storeNoise, storeRecordings } from './sample-data.ts';

/** Peak memory varies with the timing of garbage collection. */
const MAX_MEMORY_RATIO = 1.2;
/** As in the alert latency benchmark. */
const MAX_P99_RATIO = 5;
const MAX_ADDED_P50_MS = 10;
const WINDOW_S = 5;

export async function runArchiveStress(
  { weed, recordings }: { readonly weed: string; readonly recordings: readonly string[] },
  context: MeasurementContext,
): Promise<Report> {
  await using seaweed = await startSeaweed(weed, join(context.folder, 'seaweed'), 2, context);
  await using stack = await openBenchStack(context);
  using _archive = { [Symbol.dispose]: () => setArchiveUrl(undefined) };
  const { database } = stack;
  setArchiveUrl(seaweed.url);

  const networks = [];
  const seen = new Set<string>();
  for (const folder of recordings) {
    context.progress(`archiving the recordings in ${folder}`);
    await storeRecordings(database, folder);
    const { rows } = await database.query<{ id: string }>('SELECT DISTINCT device_id AS id FROM chunks');
    const devices = rows.map(({ id }) => id);
    if (devices.some((device) => seen.has(device))) throw new Error(`${folder} repeats a device of another folder`);
    for (const device of devices) seen.add(device);
    const [digest, before] = [await digestSamples(database, devices), await loadArchiveUsage({ database })];
    const storedBytes = sum((await listPartitions(database, 'chunks')).map(({ bytes }) => bytes));
    await (await archiveAll(stack, seaweed.url)).stop();
    const after = await loadArchiveUsage({ database });
    const samples = after.readings - before.readings;
    const isExact = (await digestSamples(database, devices)) === digest;
    const sizes = {
      archive: round((after.bytes - before.bytes) / samples, 2),
      postgres: round(storedBytes / samples, 2),
    };
    networks.push({ devices, digest, isExact, figures: { network: basename(folder), samples, ...sizes } });
  }
  context.progress('killing the jobs service at each step');
  const kills = await killAtEachStep(stack, seaweed.url);
  context.progress('archiving a small day, and one ten times as large');
  const load = await measureLoad(stack, seaweed.url, context.stop);

  context.progress('reading with one of two volume servers killed');
  await seaweed.volumes[0]?.kill9();
  // Empties the caches of both sides.
  await seaweed.gateway.restart();
  setArchiveUrl(seaweed.url);
  await eventually(() => probeArchive(database, {}));
  const isExact = networks.length > 0 && networks.every((network) => network.isExact);
  let survives = true;
  for (const { devices, digest } of networks) survives &&= (await digestSamples(database, devices)) === digest;

  const sizes = networks.map(({ figures }) => figures);
  const fields = {
    bytes_per_sample: sizes,
    exact: isExact,
    exact_without_volume: survives,
    exact_after_kill: kills,
    ...load,
  };
  const report = {
    fields,
    problems: [
      ...unless(isExact, 'the recordings did not read back exactly'),
      ...unless(survives, 'the recordings did not read back exactly without a volume server'),
      ...Object.entries(kills).flatMap(([step, isSame]) => unless(isSame, `samples differ after a kill: ${step}`)),
    ],
  };
  return reportFields(report, {
    correctness: { alerts_missing: NONE },
    regression: {
      memory_ratio: { atMost: MAX_MEMORY_RATIO },
      p50_ms_archiving: { atMost: round(load.p50_ms_idle + MAX_ADDED_P50_MS, 1) },
    },
    information: { p99_ms_archiving: { atMost: round(MAX_P99_RATIO * load.p99_ms_idle, 1) } },
  });
}

/** Compares memory for two sizes of a day, and alerts during the larger with alerts before it. */
async function measureLoad(stack: Stack, url: string, stop: AbortSignal) {
  const { database } = stack;
  const storeDay = async (day: string, hours: number): Promise<number> => {
    for (let device = 0; device < 4; device += 1) await storeNoise(database, `load-${day}-${device}`, day, hours);
    return 4 * hours * 3600 * 300;
  };
  const samples = [await storeDay('2024-03-01', 2)];
  let jobs = await archiveAll(stack, url);
  const peaks = [readPeakResidentBytes(jobs.pid)];
  await jobs.stop();
  samples.push(await storeDay('2024-03-02', 20));
  await database.query('CHECKPOINT');

  const fleet = createBenchFleet(50);
  const { ingest } = await startPipeline(stack, await registerAlertFleet(database, fleet), stop);
  const subscriber = stack.connectRedis();
  await subscriber.subscribe(redisChannels.alerts);
  const measure = () => measureAlertLatency(ingest.port, fleet, WINDOW_S, subscriber, stop);
  await measure();
  const [idle, busy] = [
    [await measure(), await measure(), await measure()],
    [] as Awaited<ReturnType<typeof measure>>[],
  ];
  jobs = await startArchiving(stack, url);
  while (busy.push(await measure()) < 100 && !(await isArchived(database)));
  if (!(await isArchived(database))) throw new Error('the large day is not archived');
  peaks.push(readPeakResidentBytes(jobs.pid));
  const at = (windows: typeof idle, percent: number) =>
    windows.map(({ latencies }) => round(latencies.percentileMs(percent), 1));
  return {
    samples,
    peak_mb: peaks.map((bytes) => Math.round(bytes / 1e6)),
    archiving_s: busy.length * WINDOW_S,
    memory_ratio: round((peaks[1] ?? NaN) / (peaks[0] ?? NaN), 2),
    p50_ms_idle: median(at(idle, 50)),
    p50_ms_archiving: median(at(busy, 50)),
    // Of the worst window.
    p99_ms_idle: Math.max(...at(idle, 99)),
    p99_ms_archiving: Math.max(...at(busy, 99)),
    alerts: sum(busy.map(({ latencies }) => latencies.count)),
    alerts_missing: sum(busy.map(({ missing, rejected }) => missing + sum(rejected.values()))),
  };
}
