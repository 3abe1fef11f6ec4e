import { setTimeout as delay } from 'node:timers/promises';
import type { LagSample, LagMonitor } from './lag-monitor.ts';
import {
  buildCpuTimeByProcess,
  PROCESSES,
  type CpuTimeSnapshot,
  type CpuTimeByProcess,
} from './cpu-time-by-process.ts';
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

export async function runLoadStep(
  { load, lags, times, stop }: LoadStepContext,
  networks: number,
  seconds: number,
): Promise<LoadStepResult> {
  load.networks = networks;
  load.takeLateness();
  const [sinceMs, before, accepted] = [performance.now(), times(), load.accepted];
  await delay(seconds * 1000, undefined, { signal: stop });
  const after = times();
  const tookMs = performance.now() - sinceMs;
  const usedMs = buildCpuTimeByProcess((name) => after.byProcess[name] - before.byProcess[name]);
  const ownMs = PROCESSES.reduce((sum, name) => sum + usedMs[name], 0);
  const readings = load.accepted - accepted;
  const seen = lags.since(sinceMs);
  return {
    networks,
    readingsPerS: (readings * 1000) / tookMs,
    usPerReading: buildCpuTimeByProcess((name) => (usedMs[name] * 1000) / readings),
    coresElsewhere: Math.max(0, after.all - before.all - ownMs) / tookMs,
    detectLagS: Math.max(...seen.map(({ detectS }) => detectS)),
    storeLagS: Math.max(...seen.map(({ storeS }) => storeS)),
    behind: findBehind(lags.since(performance.now() - END_MS), load),
  };
}

function findBehind(end: readonly LagSample[], load: SensorLoad): Bottleneck | undefined {
  const minOf = (lagOf: (lag: LagSample) => number): number => Math.min(...end.map(lagOf));
  if (load.takeLateness() > LOAD_BEHIND_MS) return 'load';
  if (minOf(({ detectS }) => detectS) > DETECTION_BEHIND_S) return 'detection';
  if (minOf(({ storeS }) => storeS) > STORING_BEHIND_S) return 'storing';
  return load.waiting > ADMISSION_BEHIND_S * load.sensors ? 'admission' : undefined;
}
