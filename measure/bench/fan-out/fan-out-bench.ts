import { setTimeout as delay } from 'node:timers/promises';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { AlertGenerator, LOAD_TEST_FILTERS } from '../../../testbed/load/alert-source.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { percentile, round } from '../../../testbed/report/statistics.ts';
import { unless } from '../../../testbed/report/thresholds.ts';
import { startProgram } from '../../../testbed/stack/program.ts';
import { openRedisStack, startOpenBroadcaster, fsyncOf } from '../bench-stack.ts';
import type { BenchContext } from '../bench.ts';
import { Calibration, referenceSignatures } from '../calibration.ts';
import { readResidentBytes } from '../process-cost.ts';
import { reportFields } from '../report-fields.ts';
import { measureFanOut, type FanOutResult } from './alert-phase.ts';
import { openSubscribers } from './subscriber-thread.ts';

export const SOCKETS = 10_000;
const BURSTS = 40;
const BURST = 5;
const BURST_INTERVAL_MS = 500;
const SINGLES = 40;
const SINGLE_INTERVAL_MS = 250;
const SETTLE_MS = 2000;
const CLASSES = {
  correctness: { delivered: {} },
  regression: { burst_cpu_ratio: { atMost: 0.45, goal: 0.35 }, single_cpu_ratio: { atMost: 1.1, goal: 0.85 } },
  information: { all_within_signatures_p99: { atMost: referenceSignatures(500) } },
};

interface Server {
  readonly port: number;
  readonly pid: number;
  readonly token?: string;
  /** Subscribe message; undefined for a server that needs none. */
  readonly message: string | undefined;
}

interface Measurement {
  readonly bytesPerSocket: number;
  readonly burst: FanOutResult;
  readonly single: FanOutResult;
}

async function measure(server: Server, source: AlertGenerator, stop: AbortSignal): Promise<Measurement> {
  const { pid, ...subscription } = server;
  await delay(SETTLE_MS, undefined, { signal: stop });
  const before = readResidentBytes(pid);
  await using subscribers = await openSubscribers({ ...subscription, sockets: SOCKETS });
  await delay(SETTLE_MS, undefined, { signal: stop });
  const bytesPerSocket = (readResidentBytes(pid) - before) / SOCKETS;
  // The first, short phase is a warm-up.
  const bursts = { sockets: SOCKETS, groups: BURSTS, size: BURST, everyMs: BURST_INTERVAL_MS };
  await measureFanOut(subscribers, pid, source, { ...bursts, groups: 4 }, stop);
  const burst = await measureFanOut(subscribers, pid, source, bursts, stop);
  const singles = { sockets: SOCKETS, groups: SINGLES, size: 1, everyMs: SINGLE_INTERVAL_MS };
  const single = await measureFanOut(subscribers, pid, source, singles, stop);
  return { bytesPerSocket, burst, single };
}

export async function runFanOut(context: BenchContext): Promise<Report> {
  const { guard, stop, progress } = context;
  const calibration = Calibration.measure();
  await using stack = await openRedisStack(context, { fsync: fsyncOf(context) });
  progress(`${SOCKETS} sockets on the broadcaster`);
  const broadcaster = await startOpenBroadcaster(stack, SOCKETS);
  const message = JSON.stringify({ type: 'subscribe', filters: LOAD_TEST_FILTERS });
  const server = { port: broadcaster.port, pid: broadcaster.pid, token: await stack.createAlertToken(), message };
  const actual = await measure(server, new AlertGenerator(stack.redis, 'fan-out'), stop);
  await broadcaster.stop();

  progress(`${SOCKETS} sockets on a loop over ws`);
  const port = await findFreePort();
  const settings = { REDIS_URL: stack.urls.redisUrl, PORT: String(port) };
  await using ws = await startProgram('measure/bench/fan-out/ws-server.js', [], { settings, guard });
  const baseline = await measure(
    { port, pid: ws.pid, message: undefined },
    new AlertGenerator(stack.redis, 'loop'),
    stop,
  );
  return buildReport(actual, baseline, calibration);
}

function buildReport(actual: Measurement, baseline: Measurement, calibration: Calibration): Report {
  const p99Of = ({ withinMs }: FanOutResult): number => percentile(withinMs, 99);
  const p99Ms = p99Of(actual.single);
  const delivered = actual.burst.delivered + actual.single.delivered;
  const expected = actual.burst.expected + actual.single.expected;
  const baselineMissing =
    baseline.burst.expected + baseline.single.expected - baseline.burst.delivered - baseline.single.delivered;
  const cost = ({ cpuUs, kernelShare }: FanOutResult): string =>
    `${cpuUs.toFixed(2)} us (${(100 * kernelShare).toFixed(0)} % in the kernel)`;
  const fields = {
    sockets: SOCKETS,
    delivered,
    expected,
    burst_cpu_ratio: round(actual.burst.cpuUs / baseline.burst.cpuUs, 3),
    single_cpu_ratio: round(actual.single.cpuUs / baseline.single.cpuUs, 3),
    burst_kernel_share: round(actual.burst.kernelShare, 2),
    single_kernel_share: round(actual.single.kernelShare, 2),
    all_within_ms_p99: round(p99Ms, 1),
    all_within_signatures_p99: calibration.toSignatures(p99Ms),
    ...calibration.fields,
    bytes_per_idle_socket: Math.round(actual.bytesPerSocket),
    ws_bytes_per_idle_socket: Math.round(baseline.bytesPerSocket),
    ws_all_within_ms_p99: round(p99Of(baseline.single), 1),
  };
  const lines = [
    `bursts of ${BURST}: ${cost(actual.burst)} a delivery, ws ${cost(baseline.burst)}`,
    `single alerts: ${cost(actual.single)} a delivery, ws ${cost(baseline.single)}`,
  ];
  const problems = [
    ...unless(delivered === expected, `${delivered} alerts were delivered of ${expected}`),
    ...unless(baselineMissing === 0, `the reference delivered ${baselineMissing} too few: the ratios are invalid`),
  ];
  return reportFields({ fields, lines, problems }, CLASSES);
}
