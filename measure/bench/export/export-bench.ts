import type { Pool } from 'pg';
import { redisChannels } from '../../../contracts/redis/redis-keys.ts';
import { ReadingsStore } from '../../../services/worker/persist/readings-store.ts';
import { chunkPack, evenTimes, noise, rowPack } from '../../../testbed/readings/waveforms.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { createBenchFleet } from '../../../testbed/load/bench-fleet.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { round } from '../../../testbed/report/statistics.ts';
import { unless } from '../../../testbed/report/thresholds.ts';
import { measureAlertLatency, registerAlertFleet } from '../alerts/alert-latency-bench.ts';
import { startBenchApi, type BenchApi } from '../bench-api.ts';
import { openBenchStack, startPipeline } from '../bench-stack.ts';
import type { Bench, BenchContext } from '../bench.ts';
import { readPeakResidentBytes } from '../process-cost.ts';
import { reportFields } from '../report-fields.ts';

/** The large export has all of these devices, and the small one only the first. */
const DEVICES = Array.from({ length: 10 }, (_, index) => `export-${index}`);
const READINGS_PER_PACK = 500;
/** Every tenth pack is stored as rows, and the others as chunks. */
const ROW_PACK_EVERY = 10;
const PACKS_PER_BATCH = 100;
const STEP_US = 10_000;
const ALERT_DEVICES = 200;
const WARM_UP_S = 5;
const LATENCY_S = 15;
/** Equals a p99 of 50 ms during the export on the reference machine, where alert-latency measures 14 ms without one. */
export const MAX_ALERT_P99_RATIO = 3.57;
const CLASSES = {
  correctness: { readings: {} },
  regression: { memory_ratio: { atMost: 1.1 }, peak_mb_large: {}, alert_p50_ms_exporting: {} },
  information: { alert_p99_ratio: { atMost: MAX_ALERT_P99_RATIO } },
};
const LINE_FEED = 0x0a;

async function runExportBench(context: BenchContext): Promise<Report> {
  const { stop, progress, rows = 10_000_000 } = context;
  await using stack = await openBenchStack(context);
  const { database } = stack;
  progress(`storing ${rows} readings`);
  const from = await seedReadings(database, rows / DEVICES.length, stop);
  const fleet = createBenchFleet(ALERT_DEVICES);
  const { ingest } = await startPipeline(stack, await registerAlertFleet(database, fleet), stop);
  const subscriber = stack.connectRedis();
  await subscriber.subscribe(redisChannels.alerts);
  const measureAlerts = (seconds: number) => measureAlertLatency(ingest.port, fleet, seconds, subscriber, stop);

  // Each export gets a new process, because the peak memory of a process never falls.
  progress(`exporting ${rows / DEVICES.length} readings`);
  let small: ExportRun;
  {
    await using api = await startBenchApi(stack);
    small = await download(api, DEVICES.slice(0, 1), from, stop);
  }
  await using api = await startBenchApi(stack);
  progress('alerts without an export');
  await measureAlerts(WARM_UP_S);
  const idle = await measureAlerts(LATENCY_S);
  progress(`alerts while exporting ${rows} readings`);
  const measured = new AbortController();
  const [busy, large] = await Promise.all([
    measureAlerts(LATENCY_S).finally(() => measured.abort()),
    (async () => {
      const first = await download(api, DEVICES, from, stop);
      // A short export is repeated, so that every measured alert competes with one.
      while (!measured.signal.aborted) await download(api, DEVICES, from, stop);
      return first;
    })(),
  ]);

  const [idleP50, idleP99, busyP50, busyP99] = [idle, busy].flatMap(({ latencies }) =>
    [50, 99].map((percent) => round(latencies.percentileMs(percent), 2)),
  ) as [number, number, number, number];
  const memoryRatio = round(large.peakMb / small.peakMb, 2);
  const [p50Ratio, p99Ratio] = [round(busyP50 / idleP50, 2), round(busyP99 / idleP99, 2)];
  const readingsPerS = Math.round(large.readings / large.seconds);
  const missing = idle.missing + busy.missing;
  const fields = {
    readings: large.readings,
    readings_per_s: readingsPerS,
    peak_mb_small: small.peakMb,
    peak_mb_large: large.peakMb,
    memory_ratio: memoryRatio,
    alert_p50_ms_idle: idleP50,
    alert_p50_ms_exporting: busyP50,
    alert_p50_ratio: p50Ratio,
    alert_p99_ms_idle: idleP99,
    alert_p99_ms_exporting: busyP99,
    alert_p99_ratio: p99Ratio,
  };
  const problems = [
    ...unless(large.readings === rows, `the export has ${large.readings} of ${rows} readings`),
    ...unless(missing === 0, `${missing} alerts were not received`),
  ];
  return reportFields({ fields, problems }, CLASSES);
}

/** Returns the time of the first reading. */
async function seedReadings(database: Pool, perDevice: number, stop: AbortSignal): Promise<string> {
  await new Registry(database).registerDevices(DEVICES.map((id) => deviceRegistration(id)));
  const store = new ReadingsStore(database, 1);
  const fromMs = Date.now() - (perDevice * STEP_US) / 1000 - 60_000;
  const packs = perDevice / READINGS_PER_PACK;
  for (const device of DEVICES) {
    for (let first = 0; first < packs; first += PACKS_PER_BATCH) {
      const batch = Array.from({ length: Math.min(PACKS_PER_BATCH, packs - first) }, (_, index) => {
        const firstUs = fromMs * 1000 + (first + index) * READINGS_PER_PACK * STEP_US;
        const waveform = { device, timesUs: evenTimes(firstUs, READINGS_PER_PACK, STEP_US), metrics: { x: noise } };
        return index % ROW_PACK_EVERY === 0 ? rowPack(waveform) : chunkPack(waveform);
      });
      await store.store(batch);
      stop.throwIfAborted();
    }
  }
  await database.query('ANALYZE');
  await database.query('CHECKPOINT');
  return new Date(fromMs).toISOString();
}

interface ExportRun {
  readonly readings: number;
  readonly seconds: number;
  /** Peak resident memory of the API process. */
  readonly peakMb: number;
}

async function download(
  { port, token, pid }: BenchApi,
  devices: readonly string[],
  from: string,
  signal: AbortSignal,
): Promise<ExportRun> {
  const query = `from=${from}&time_zone=Europe/Madrid&device=${devices.join('&device=')}`;
  const startedMs = performance.now();
  const response = await fetch(`http://127.0.0.1:${port}/v1/readings/export?${query}`, {
    headers: { authorization: `Bearer ${token}` },
    signal,
  });
  if (!response.ok || response.body === null) throw new Error(`the export failed: ${await response.text()}`);
  let lines = 0;
  for await (const part of response.body as AsyncIterable<Uint8Array>) {
    const bytes = Buffer.from(part.buffer, part.byteOffset, part.length);
    for (let at = bytes.indexOf(LINE_FEED); at !== -1; at = bytes.indexOf(LINE_FEED, at + 1)) lines += 1;
  }
  const peakMb = round(readPeakResidentBytes(pid) / 2 ** 20, 2);
  return { readings: lines - 1, seconds: (performance.now() - startedMs) / 1000, peakMb };
}

export const exportBench: Bench = {
  name: 'export',
  description: 'memory of exporting 10 million readings against 1 million, and alert latency meanwhile',
  run: runExportBench,
};
