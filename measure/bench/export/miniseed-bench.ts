import type { Pool } from 'pg';
import { RECORD_BYTES } from '../../../core/seismic-formats/miniseed/record.ts';
import { HOUR_MS } from '../../../core/time/units.ts';
import { ReadingsStore } from '../../../services/worker/persist/readings-store.ts';
import { chunkPack, noise } from '../../../testbed/readings/waveforms.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { round } from '../../../testbed/report/statistics.ts';
import { unless } from '../../../testbed/report/thresholds.ts';
import { startBenchApi, type BenchApi } from '../bench-api.ts';
import { openBenchStack } from '../bench-stack.ts';
import type { BenchContext } from '../bench.ts';
import { Calibration, referenceSignatures } from '../calibration.ts';
import { readCpuMs, readFamilyCpuMs } from '../process-cost.ts';
import { reportFields } from '../report-fields.ts';

const DEVICE = 'station';
const AXES = { acc_x: noise, acc_y: noise, acc_z: noise };
const SAMPLES_PER_MESSAGE = 100;
const MESSAGES = 86_400;
const MESSAGES_PER_BATCH = 200;
/** The clock wanders by this much in a daily cycle, as a crystal does outdoors. */
const WANDER = 20e-6;
const MAX_MEMORY_RATIO = 1.15;
/** Of the API and PostgreSQL together. */
const MAX_CPU_SIGNATURES = referenceSignatures(30_000);

export async function runMiniseedBench(context: BenchContext): Promise<Report> {
  const { stop, progress } = context;
  const calibration = Calibration.measure();
  await using stack = await openBenchStack(context, { database: { kind: 'postgres', durable: false } });
  progress('storing a day of three channels at 100 Hz');
  const fromMs = Date.now() - 25 * HOUR_MS;
  await seedDay(stack.database, fromMs, stop);
  const postmaster = stack.pidOf('postgres');

  // One hour is too short for V8's heap to reach its working size, so the baseline exports every hour in turn.
  progress('exporting the day hour by hour');
  const hourlyMb: number[] = [];
  {
    await using api = await startBenchApi(stack);
    for (let hour = 0; hour < 24; hour += 1) {
      await download(api, fromMs + hour * HOUR_MS, fromMs + (hour + 1) * HOUR_MS, stop);
      hourlyMb.push(api.readPeakMb());
    }
  }
  progress('exporting the day at once');
  await using api = await startBenchApi(stack);
  const [apiMs, postgresMs] = [readCpuMs(api.pid), readFamilyCpuMs([postmaster])];
  const samples = await download(api, fromMs, Date.now(), stop);
  const apiS = round((readCpuMs(api.pid) - apiMs) / 1000, 2);
  const postgresS = round((readFamilyCpuMs([postmaster]) - postgresMs) / 1000, 2);
  const hourMb = hourlyMb.at(-1) ?? NaN;
  const dayMb = api.readPeakMb();
  const stored = MESSAGES * SAMPLES_PER_MESSAGE * Object.keys(AXES).length;
  const fields = {
    samples,
    cpu_s: round(apiS + postgresS, 2),
    api_cpu_s: apiS,
    postgres_cpu_s: postgresS,
    peak_mb_first_hour: hourlyMb[0],
    peak_mb_hourly: hourMb,
    peak_mb_day: dayMb,
    memory_ratio: round(dayMb / hourMb, 2),
    ...calibration.fields,
  };
  const problems = unless(samples === stored, `the export has ${samples} of ${stored} samples`);
  const maxCpuS = round(calibration.toMs(MAX_CPU_SIGNATURES) / 1000, 2);
  const regression = { cpu_s: { atMost: maxCpuS }, memory_ratio: { atMost: MAX_MEMORY_RATIO }, peak_mb_day: {} };
  return reportFields({ fields, problems }, { correctness: { samples: {} }, regression });
}

async function seedDay(database: Pool, fromMs: number, stop: AbortSignal): Promise<void> {
  await new Registry(database).registerDevices([deviceRegistration(DEVICE)]);
  const store = new ReadingsStore(database, 1);
  let elapsedUs = 0;
  for (let first = 0; first < MESSAGES; first += MESSAGES_PER_BATCH) {
    const batch = Array.from({ length: MESSAGES_PER_BATCH }, (_, index) => {
      const periodUs = 10_000 * (1 + WANDER * Math.sin((2 * Math.PI * (first + index)) / MESSAGES));
      const timesUs = Array.from(
        { length: SAMPLES_PER_MESSAGE },
        () => fromMs * 1000 + Math.round((elapsedUs += periodUs)),
      );
      return chunkPack({ device: DEVICE, timesUs, metrics: AXES });
    });
    await store.store(batch);
    stop.throwIfAborted();
  }
  await database.query('VACUUM ANALYZE');
  await database.query('CHECKPOINT');
}

/** Returns the number of samples that the record headers announce. */
async function download(api: BenchApi, fromMs: number, toMs: number, signal: AbortSignal) {
  const period = `start=${new Date(fromMs).toISOString()}&end=${new Date(toMs).toISOString()}`;
  let samples = 0;
  let rest = Buffer.alloc(0);
  for await (const part of await api.download(`/fdsnws/dataselect/1/query?${period}`, signal)) {
    rest = Buffer.concat([rest, part]);
    for (; rest.length >= RECORD_BYTES; rest = rest.subarray(RECORD_BYTES)) samples += rest.readUInt16BE(30);
  }
  return samples;
}
