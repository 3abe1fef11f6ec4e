import type { FleetDevice } from '../../../firmware-sim/fleet/fleet-device.ts';
import { runClosedLoop, type ClosedLoopOptions } from '../../../testbed/load/closed-loop.ts';
import { overHttp, type Connect } from '../../../testbed/load/http-connection.ts';
import { countStreamEntries, initShardStreams, writeFleetProjection } from '../../../testbed/load/prepare-log.ts';
import { createSignedRequests } from '../../../testbed/load/sign-requests.ts';
import { Counts, Latencies, mapValues, median, sum } from '../../../testbed/report/statistics.ts';
import type { Stack } from '../../../testbed/stack/stack.ts';
import { loadBenchIngestConfig } from '../bench-stack.ts';
import { readIngestCpuMs, startCpuMeter } from '../cost-by-part.ts';

type BenchedIngest = Awaited<ReturnType<typeof startIngest>>;
export type LoadWindow = Awaited<ReturnType<BenchedIngest['saturate']>>;
type Load = Omit<ClosedLoopOptions, 'connect' | 'stop'>;

export interface IngestMeasurement {
  /** Accepted requests, including warm-up. */
  readonly accepted: number;
  /** Stream entries across all shards. */
  readonly entries: number;
  readonly acceptedPerS: number;
  /** Accepted requests per second in each window. */
  readonly windowsPerS: readonly number[];
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** CPU time of a message, in microseconds. */
  readonly cost: LoadWindow['cost'];
  /** Requests without a 202, by error code or connection error. */
  readonly failures: ReadonlyMap<string, number>;
}

/** Starts ingest for these devices, without a worker or a database. */
export async function startIngest(stack: Stack, devices: readonly FleetDevice[], stop: AbortSignal) {
  const { shardCount } = loadBenchIngestConfig();
  await initShardStreams(stack.redis, shardCount);
  await writeFleetProjection(stack.redis, devices);
  const { port, pid } = await stack.start('ingest');
  const pids = { ingest: pid, redis: stack.pidOf('redis') };
  return {
    port,
    pids,
    countEntries: () => countStreamEntries(stack.redis, shardCount),
    /** The requests carry the current time, so they must be sent soon. */
    sign: (connections: number, requests: number, senders = devices) =>
      createSignedRequests(senders, { connections, requests, port, stop }),
    async saturate(load: Load, connect: Connect = overHttp(port)) {
      const costOf = startCpuMeter(() => readIngestCpuMs(pids));
      const result = await runClosedLoop({ ...load, connect, stop });
      return { ...result, cost: costOf(result.accepted) };
    },
  };
}

/** Combines windows of equal length. */
export function combineWindows(windows: readonly LoadWindow[], entries: number): IngestMeasurement {
  const [first] = windows;
  if (first === undefined) throw new Error('no window was measured');
  const latencies = new Latencies();
  const failures = new Counts<string>();
  for (const window of windows) {
    latencies.add(window.latencies);
    for (const [reason, count] of window.failures) failures.add(reason, count);
  }
  const windowsPerS = windows.map(({ acceptedPerS }) => acceptedPerS);
  return {
    accepted: sum(windows.map(({ accepted }) => accepted)),
    entries,
    acceptedPerS: sum(windowsPerS) / windows.length,
    windowsPerS,
    p50Ms: latencies.percentileMs(50),
    p99Ms: latencies.percentileMs(99),
    // The median, because JIT compilation inflates the first window.
    cost: mapValues(first.cost, (_, part) => median(windows.map(({ cost }) => cost[part]))),
    failures,
  };
}
