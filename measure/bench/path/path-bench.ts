import { poll } from '../../../testbed/load/timing.ts';
import type { Report } from '../../../testbed/report/report.ts';
import type { Bench, BenchContext } from '../bench.ts';
import { AlertLatencyMonitor } from './alert-latency-monitor.ts';
import { findMaxThroughput, type RampPlan } from './find-limit.ts';
import { LagMonitor } from './lag-monitor.ts';
import { measureNaiveBaseline } from './measure-baseline.ts';
import { buildEndToEndReport, type OverloadResult } from './path-report.ts';
import { withEndToEndStack, type EndToEndStack } from './end-to-end-stack.ts';
import { SensorLoad } from './sensor-load.ts';
import { MAX_NETWORKS, placeSensors } from './sensor-networks.ts';
import { runLoadStep, type LoadStepContext } from './load-step.ts';

/** Allows for JIT compilation, and for workers to report their lag, which they first do ten seconds after starting. */
const WARM_UP = { networks: 30, seconds: 12 };
const PLAN: RampPlan = { firstNetworks: 50, maxNetworks: MAX_NETWORKS / 2, factor: 1.15, tryS: 10, holdS: 60 };
const OVERLOAD = { factor: 2, seconds: 60 };
const STORED_WITHIN_MS = 60_000;
const POLL_INTERVAL_MS = 500;

async function runPathBench(context: BenchContext): Promise<Report> {
  const { progress, stop } = context;
  const sensors = placeSensors(MAX_NETWORKS);
  progress(`${sensors.length} accelerometers of 31 samples a second; registering them`);
  const measured = await withEndToEndStack(sensors, context, async (platform) => {
    const { redis, ingestPort, times } = platform;
    const load = new SensorLoad(ingestPort, sensors);
    const lags = new LagMonitor(redis);
    using alerts = await AlertLatencyMonitor.open(platform.redisUrl);
    const ended = new AbortController();
    const running = Promise.all([load.run(ended.signal), lags.run(ended.signal)]);
    try {
      const parts = { load, lags, times, stop };
      await runLoadStep(parts, WARM_UP.networks, WARM_UP.seconds);
      const { held, firstLimit } = await findMaxThroughput(parts, PLAN, progress);
      const overload = await overloadFor(parts, held.networks * OVERLOAD.factor, { platform, alerts, progress });
      return { held, firstLimit, overload };
    } finally {
      ended.abort();
      await running;
    }
  });
  progress('the same load against the naive baseline');
  return buildEndToEndReport({ ...measured, obviousPerS: await measureNaiveBaseline(sensors, context) });
}

/** Overloads the platform while earthquakes occur, then checks that every acknowledged reading was stored. */
async function overloadFor(
  parts: LoadStepContext,
  networks: number,
  {
    platform,
    alerts,
    progress,
  }: { readonly platform: EndToEndStack; readonly alerts: AlertLatencyMonitor } & Pick<BenchContext, 'progress'>,
): Promise<OverloadResult> {
  const { load } = parts;
  progress(`twice as many accelerometers for ${OVERLOAD.seconds} s`);
  const sinceMs = Date.now();
  const stretch = await runLoadStep(parts, networks, OVERLOAD.seconds);
  await load.settle();
  const latenciesMs = await alerts.latenciesMs(platform.redis, sinceMs, (id) => load.acknowledgementsOf(id));
  progress('waiting until everything that was acknowledged is stored');
  const polling = { withinMs: STORED_WITHIN_MS, everyMs: POLL_INTERVAL_MS, stop: parts.stop };
  const stored = await poll(platform.countStored, (count) => count >= load.acceptedReadings, polling);
  return { stretch, latenciesMs, lost: load.acceptedReadings - stored, rejected: load.retried };
}

export const endToEndBench: Bench = {
  name: 'path',
  description: 'maximum end-to-end throughput, behaviour at twice that load, and a naive baseline',
  run: runPathBench,
};
