import { DEFAULT_SHARD_COUNT } from '../../../contracts/redis/shard.ts';
import { median } from '../../../testbed/report/statistics.ts';
import { waitForPendingWork } from '../../chaos/audit/backlog.ts';
import { openBenchStack } from '../bench-stack.ts';
import type { BenchContext } from '../bench.ts';
import { LagMonitor } from '../path/lag-monitor.ts';
import { startLoadMeter, type MeteredLoad } from '../path/load-meter.ts';
import { startEndToEndStack, type EndToEndStack } from '../path/end-to-end-stack.ts';
import { MAX_NETWORKS, SITES_PER_NETWORK, type PlacedSensor } from '../path/sensor-networks.ts';
import { readResidentBytes } from '../process-cost.ts';
import { PresignedLoad, type LoadPhase } from './presigned-load.ts';
import type { SensorProfile } from './waveform-messages.ts';

export interface WaveformLoadContext extends Pick<BenchContext, 'progress' | 'stop'> {
  readonly platform: EndToEndStack;
  readonly load: PresignedLoad;
  readonly lags: LagMonitor;
}

/** Resident bytes by service. */
export type ResidentBytesByService = Readonly<Record<'ingest' | 'worker' | 'redis', number>>;

/** The stage that falls behind. */
export type Bottleneck = keyof typeof MAX_BACKLOG_S;

export interface SustainedLoadResult extends MeteredLoad {
  readonly sensors: number;
  /** Less than planned if the backlog grew too long to go on. */
  readonly seconds: number;
  /** Median memory in each quarter of the time. */
  readonly memory: readonly ResidentBytesByService[];
  /** Undefined if the load was sustained. */
  readonly behind: Bottleneck | undefined;
  /** What fell behind at the next higher load, if one was tried. */
  readonly limitedBy?: Bottleneck | undefined;
}

export const MAX_SENSORS = MAX_NETWORKS * SITES_PER_NETWORK;
/** A stage is behind if its backlog, in seconds of load, stays above this for the last `END_MS`. */
const MAX_BACKLOG_S = { admission: 0.5, detection: 0.5, storing: 1.5 };
const END_MS = 2000;
/** A load is given up early at this multiple of the maximum backlog. */
const HOPELESS = 3;
/** At any load, the last batch gathers for up to this long before it is stored (`TELLTALE_WORKER_BATCH_MS`). */
const GATHER_S = 1;
/** A probe is overloaded if it leaves more than `backlogS` of work after its last message. */
const PROBE = { seconds: 3, backlogS: 0.8, growth: 1.5 };
/** Share of the probed capacity to try first, and of each load that was too high to try next. */
const BACK_OFF = { first: 0.95, next: 0.85, attempts: 5 };
const DRAINED_WITHIN_MS = 120_000;

export async function withWaveformLoad<T>(
  sensors: readonly PlacedSensor[],
  context: BenchContext & { readonly tree?: string; readonly profile?: SensorProfile },
  use: (parts: WaveformLoadContext) => Promise<T>,
): Promise<T> {
  const { progress, stop, profile, tree } = context;
  await using stack = await openBenchStack(context, { tree });
  const platform = await startEndToEndStack(stack, sensors, context);
  using load = new PresignedLoad(platform.ingestPort, sensors, stop, profile);
  const lags = new LagMonitor(platform.redis);
  const ended = new AbortController();
  const monitoring = lags.run(ended.signal);
  try {
    return await use({ platform, load, lags, progress, stop });
  } finally {
    ended.abort();
    await monitoring;
  }
}

/** Waits until every message that was due is acknowledged, evaluated and stored. */
export async function waitForPipelineDrain({ platform, load, stop }: WaveformLoadContext): Promise<void> {
  await load.settle();
  const pending = await waitForPendingWork(platform.redis, DEFAULT_SHARD_COUNT, DRAINED_WITHIN_MS, stop);
  if (pending !== undefined) throw new Error(`the pipeline does not drain: ${pending}`);
}

/** Sends a short load, and returns the seconds from its end until rules and storage have caught up. */
export async function measureCatchUpSeconds(context: WaveformLoadContext, phase: LoadPhase): Promise<number> {
  await context.load.prepare([phase]);
  await context.load.play(phase.seconds);
  const endMs = performance.now();
  // Not timed by `drain`: that waits for the detection checkpoint, which is saved only periodically.
  await context.load.settle();
  const settledMs = performance.now();
  await waitForPipelineDrain(context);
  // A worker that is less than 50 ms behind renews its report only once a second.
  const caughtUp = context.lags.since(settledMs).find(({ detectS, storeS }) => detectS < 0.05 && storeS === 0);
  return ((caughtUp?.atMs ?? performance.now()) - endMs) / 1000;
}

/** Raises a short load until it leaves a backlog, and estimates the capacity from the time that takes to clear. */
export async function probeCapacity(
  context: WaveformLoadContext,
  firstSensors: number,
  maxSensors = MAX_SENSORS,
): Promise<number> {
  const measureBacklogS = async (sensors: number): Promise<number> =>
    Math.max(0, (await measureCatchUpSeconds(context, { sensors, seconds: PROBE.seconds })) - GATHER_S);
  let sensors = firstSensors;
  let capacity = 0;
  for (;;) {
    // A sensor's first message costs more: its key is imported and its metrics are registered.
    await measureCatchUpSeconds(context, { sensors, seconds: 1 });
    let backlogS = await measureBacklogS(sensors);
    // JIT compilation or one slow sync can cause a backlog too, so it must happen twice.
    if (backlogS > PROBE.backlogS) backlogS = Math.min(backlogS, await measureBacklogS(sensors));
    context.progress(`  ${sensors} sensors for ${PROBE.seconds} s: a backlog of ${backlogS.toFixed(1)} s`);
    capacity = Math.max(capacity, (sensors * PROBE.seconds) / (PROBE.seconds + backlogS));
    if (backlogS > PROBE.backlogS || sensors === maxSensors) return capacity;
    sensors = Math.min(maxSensors, roundToWholeNetworks(sensors * PROBE.growth));
  }
}

/**
 * Lowers the load from the probed capacity until it is sustained. The caller plays the `following` phases at once.
 * If no load is sustained, the result is the last attempt.
 */
export async function findSustainedLoad(
  context: WaveformLoadContext,
  { capacity, seconds }: { readonly capacity: number; readonly seconds: number },
  following: (sensors: number) => readonly LoadPhase[] = () => [],
): Promise<SustainedLoadResult> {
  let sensors = roundToWholeNetworks(capacity * BACK_OFF.first);
  let limitedBy: Bottleneck | undefined;
  for (let attempt = 1; ; attempt += 1) {
    await context.load.prepare([{ sensors, seconds }, ...following(sensors)]);
    const held = await holdLoad(context, sensors, seconds);
    context.progress(describeHeldLoad(held));
    if (held.behind === undefined || attempt === BACK_OFF.attempts) return { ...held, limitedBy };
    limitedBy = held.behind;
    await waitForPipelineDrain(context);
    sensors = roundToWholeNetworks(sensors * BACK_OFF.next);
  }
}

export function describeHeldLoad({ sensors, seconds, detectLagS, storeLagS, behind }: SustainedLoadResult): string {
  const lags = `detection ${detectLagS.toFixed(2)} s and storing ${storeLagS.toFixed(1)} s behind at most`;
  const verdict = behind === undefined ? 'sustained' : `too much for ${behind}`;
  return `  ${sensors} sensors for ${seconds} s: ${lags}; ${verdict}`;
}

export function roundToWholeNetworks(sensors: number): number {
  return Math.max(1, Math.floor(sensors / SITES_PER_NETWORK)) * SITES_PER_NETWORK;
}

/** @param tolerance multiplies the maximum backlogs */
export function findBottleneck(
  { load, lags }: WaveformLoadContext,
  sensors: number,
  tolerance = 1,
): Bottleneck | undefined {
  const { detectS, storeS } = lags.lowest(END_MS);
  if (load.waiting / sensors > tolerance * MAX_BACKLOG_S.admission) return 'admission';
  if (detectS > tolerance * MAX_BACKLOG_S.detection) return 'detection';
  return storeS > tolerance * MAX_BACKLOG_S.storing ? 'storing' : undefined;
}

export async function holdLoad(
  context: WaveformLoadContext,
  sensors: number,
  seconds: number,
): Promise<SustainedLoadResult> {
  const { platform, load, lags } = context;
  const measure = startLoadMeter(platform.pids, load, lags);
  const memory: ResidentBytesByService[] = [];
  let behind: Bottleneck | undefined;
  while (memory.length < seconds && behind === undefined) {
    await load.play(memory.length + 1);
    memory.push(mapServices((name) => readResidentBytes(platform.pids[name])));
    behind = findBottleneck(context, sensors, memory.length === seconds ? 1 : HOPELESS);
  }
  return {
    sensors,
    seconds: memory.length,
    ...measure(),
    memory: [0, 1, 2, 3].map((quarter) => {
      const part = memory.slice((quarter * memory.length) / 4, Math.ceil(((quarter + 1) * memory.length) / 4));
      return mapServices((name) => median(part.map((sample) => sample[name])));
    }),
    behind,
  };
}

function mapServices(compute: (name: keyof ResidentBytesByService) => number): ResidentBytesByService {
  return { ingest: compute('ingest'), worker: compute('worker'), redis: compute('redis') };
}
