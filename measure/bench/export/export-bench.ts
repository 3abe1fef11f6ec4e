import type { Pool } from 'pg';
import { ReadingsStore } from '../../../services/worker/persist/readings-store.ts';
import { chunkPack, evenTimes, noise, rowPack } from '../../../testbed/readings/waveforms.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { round } from '../../../testbed/report/statistics.ts';
import { unless } from '../../../testbed/report/thresholds.ts';
import { startAlertPipeline } from '../alerts/alert-timer.ts';
import { MAX_ALERT_P99_RATIO, compareAlertDelay } from '../alerts/compare-alert-delay.ts';
import { startBenchApi, type BenchApi } from '../bench-api.ts';
import { openBenchStack } from '../bench-stack.ts';
import type { BenchContext } from '../bench.ts';
import { reportFields } from '../report-fields.ts';

/** The large export has all of these devices, and the small one only the first. */
const DEVICES = Array.from({ length: 10 }, (_, index) => `export-${index}`);
const READINGS_PER_PACK = 500;
/** Every tenth pack is stored as rows, and the others as chunks. */
const ROW_PACK_EVERY = 10;
const PACKS_PER_BATCH = 100;
const STEP_US = 10_000;
const LATENCY_S = 15;
const CLASSES = {
  correctness: { readings: {} },
  regression: { memory_ratio: { atMost: 1.1 }, peak_mb_large: {}, alert_p50_ms_exporting: {} },
  information: { alert_p99_ratio: { atMost: MAX_ALERT_P99_RATIO } },
};
const LINE_FEED = 0x0a;

export async function runExportBench(context: BenchContext): Promise<Report> {
  const { stop, progress, rows = 10_000_000 } = context;
  await using stack = await openBenchStack(context);
  const { database } = stack;
  progress(`storing ${rows} readings`);
  const from = await seedReadings(database, rows / DEVICES.length, stop);
  const timeAlerts = await startAlertPipeline(stack, stop);

  progress(`exporting ${rows / DEVICES.length} readings`);
  const firstApi = await startBenchApi(stack);
  const small = await download(firstApi, DEVICES.slice(0, 1), from, stop);
  await firstApi[Symbol.asyncDispose]();
  await using api = await startBenchApi(stack);
  progress(`alerts without an export, and then while exporting ${rows} readings`);
  const alerts = await compareAlertDelay(timeAlerts, LATENCY_S, () => download(api, DEVICES, from, stop));
  const [large] = alerts.results;
  const fields = {
    readings: large.readings,
    readings_per_s: Math.round(large.readings / large.seconds),
    peak_mb_small: small.peakMb,
    peak_mb_large: large.peakMb,
    memory_ratio: round(large.peakMb / small.peakMb, 2),
    alert_p50_ms_idle: alerts.p50.idleMs,
    alert_p50_ms_exporting: alerts.p50.busyMs,
    alert_p50_ratio: alerts.p50.ratio,
    alert_p99_ms_idle: alerts.p99.idleMs,
    alert_p99_ms_exporting: alerts.p99.busyMs,
    alert_p99_ratio: alerts.p99.ratio,
  };
  const problems = [
    ...unless(large.readings === rows, `the export has ${large.readings} of ${rows} readings`),
    ...alerts.problems,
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

async function download(api: BenchApi, devices: readonly string[], from: string, signal: AbortSignal) {
  const query = `from=${from}&time_zone=Europe/Madrid&device=${devices.join('&device=')}`;
  const startedMs = performance.now();
  let lines = 0;
  for await (const part of await api.download(`/v1/readings/export?${query}`, signal)) {
    const bytes = Buffer.from(part.buffer, part.byteOffset, part.length);
    for (let at = bytes.indexOf(LINE_FEED); at !== -1; at = bytes.indexOf(LINE_FEED, at + 1)) lines += 1;
  }
  return { readings: lines - 1, seconds: (performance.now() - startedMs) / 1000, peakMb: api.readPeakMb() };
}
