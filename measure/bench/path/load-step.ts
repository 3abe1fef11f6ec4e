import { setTimeout as delay } from 'node:timers/promises';
import { mapValues, sum } from '../../../testbed/report/statistics.ts';
import type { LagMonitor } from './lag-monitor.ts';
import type { CpuTimeSnapshot, CpuTimeByProcess } from './cpu-time-by-process.ts';
import type { SensorLoad } from './sensor-load.ts';

/** The pipeline stage that falls behind first as load increases. */
export type Bottleneck = 'detection' | 'storing' | 'admission' | 'load';

/** Result of holding a constant load for a period. */
export interface LoadStepResult {
  readonly networks: number;
  /** Acknowledged readings per second. */
  readonly readingsPerS: number;
  readonly usPerReading: CpuTimeByProcess;
  /** CPU cores used by other programs during the step. */
  readonly coresElsewhere: number;
  /** Maximum lags during the step. */
  readonly detectLagS: number;
  readonly storeLagS: number;
  /** Undefined if every stage kept up. */
  readonly behind: Bottleneck | undefined;
}

export interface LoadStepContext {
  readonly load: SensorLoad;
  readonly lags: LagMonitor;
  /** Cumulative CPU times, in milliseconds. */
  readonly times: () => CpuTimeSnapshot;
  readonly stop: AbortSignal;
}

/** Above this lag, alerts are late and ingest starts shedding load. */
const DETECTION_BEHIND_S = 0.5;
/** Higher than the detection threshold, because rows are written in batches. */
const STORING_BEHIND_S = 3;
/** Unacknowledged backlog, in seconds of load. */
const ADMISSION_BEHIND_S = 1;
const LOAD_BEHIND_MS = 1000;
/** A stage is behind if its lag exceeded the threshold throughout this final period. */
const END_MS = 3000;

/** Starts measuring a period of load. The returned function takes the units of work done since. */
export function startLoadMeter(lags: LagMonitor, times: () => CpuTimeSnapshot) {
  const [sinceMs, before] = [performance.now(), times()];
  return (units: number) => {
    const [after, tookMs, seen] = [times(), performance.now() - sinceMs, lags.since(sinceMs)];
    const usedMs = mapValues(after.byProcess, (ms, name) => ms - before.byProcess[name]);
    return {
      perS: (units * 1000) / tookMs,
      usEach: mapValues(usedMs, (ms) => (ms * 1000) / units),
      coresElsewhere: Math.max(0, after.all - before.all - sum(Object.values(usedMs))) / tookMs,
      detectLagS: Math.max(0, ...seen.map(({ detectS }) => detectS)),
      storeLagS: Math.max(0, ...seen.map(({ storeS }) => storeS)),
    };
  };
}

export async function runLoadStep(
  { load, lags, times, stop }: LoadStepContext,
  networks: number,
  seconds: number,
): Promise<LoadStepResult> {
  load.networks = networks;
  load.takeLateness();
  const [measure, accepted] = [startLoadMeter(lags, times), load.acceptedReadings];
  await delay(seconds * 1000, undefined, { signal: stop });
  const { perS, usEach, ...measured } = measure(load.acceptedReadings - accepted);
  return { networks, readingsPerS: perS, usPerReading: usEach, ...measured, behind: findBehind(lags, load) };
}

function findBehind(lags: LagMonitor, load: SensorLoad): Bottleneck | undefined {
  const { detectS, storeS } = lags.lowest(END_MS);
  if (load.takeLateness() > LOAD_BEHIND_MS) return 'load';
  if (detectS > DETECTION_BEHIND_S) return 'detection';
  if (storeS > STORING_BEHIND_S) return 'storing';
  return load.waiting > ADMISSION_BEHIND_S * load.sensors ? 'admission' : undefined;
}
