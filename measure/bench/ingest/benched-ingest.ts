import type { FleetDevice } from '../../../firmware-sim/fleet/fleet-device.ts';
import type { FsyncPolicy } from '../../../runtime/servers/start-redis.ts';
import { runClosedLoop } from '../../../testbed/load/closed-loop.ts';
import { overHttp } from '../../../testbed/load/http-connection.ts';
import { countStreamEntries, initShardStreams, writeFleetProjection } from '../../../testbed/load/prepare-log.ts';
import { createSignedRequests } from '../../../testbed/load/sign-requests.ts';
import { Counts, Latencies, mapValues, median } from '../../../testbed/report/statistics.ts';
import type { Stack } from '../../../testbed/stack/stack.ts';
import { openRedisStack } from '../bench-stack.ts';
import type { BenchContext } from '../bench.ts';
import { readIngestCpuMs, startCpuMeter } from '../cost-by-part.ts';

export interface IngestLoadOptions {
  readonly devices: readonly FleetDevice[];
  readonly shardCount: number;
  readonly connections: number;
}

export interface LoadWindow {
  readonly warmUpMs: number;
  readonly windowMs: number;
  /** Upper bound on the request rate, used to pre-sign enough requests; running out fails the run. */
  readonly maxPerS: number;
}

/** In microseconds, by component. */
type CpuCostPerMessage = ReturnType<typeof readIngestCpuMs>;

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
  readonly cost: CpuCostPerMessage;
  /** Requests without a 202, by error code or connection error. */
  readonly failures: ReadonlyMap<string, number>;
}

export class IngestUnderTest implements AsyncDisposable {
  readonly #plan: IngestLoadOptions;
  readonly #stop: AbortSignal;
  readonly #stack: Stack;
  readonly #latencies = new Latencies();
  readonly #failures = new Counts<string>();
  readonly #windowsPerS: number[] = [];
  readonly #pids: { readonly ingest: number; readonly redis: number };
  readonly #costs: CpuCostPerMessage[] = [];
  #accepted = 0;
  #measuredMs = 0;

  private constructor(plan: IngestLoadOptions, stop: AbortSignal, stack: Stack) {
    this.#plan = plan;
    this.#stop = stop;
    this.#stack = stack;
    this.#pids = { ingest: stack.pidOf('ingest'), redis: stack.pidOf('redis') };
  }

  static async open(fsync: FsyncPolicy, plan: IngestLoadOptions, context: BenchContext): Promise<IngestUnderTest> {
    const stack = await openRedisStack(context, { fsync });
    try {
      await initShardStreams(stack.redis, plan.shardCount);
      await writeFleetProjection(stack.redis, plan.devices);
      await stack.start('ingest');
      return new IngestUnderTest(plan, context.stop, stack);
    } catch (error) {
      await stack[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** Pre-signs one window's requests. They carry the current time, so they must be sent soon. */
  sign({ warmUpMs, windowMs, maxPerS }: LoadWindow): Promise<Buffer[][]> {
    const { devices, connections } = this.#plan;
    const requests = (maxPerS * (warmUpMs + windowMs)) / 1000;
    return createSignedRequests(devices, { connections, requests, port: this.#stack.ports.ingest, stop: this.#stop });
  }

  async load(requests: readonly (readonly Buffer[])[], { warmUpMs, windowMs }: LoadWindow): Promise<void> {
    const [connect, stop] = [overHttp(this.#stack.ports.ingest), this.#stop];
    const costOf = startCpuMeter(() => readIngestCpuMs(this.#pids));
    const result = await runClosedLoop({ connect, requests, warmUpMs, windowMs, stop });
    this.#costs.push(costOf(result.accepted));
    this.#latencies.add(result.latencies);
    this.#accepted += result.accepted;
    this.#measuredMs += windowMs;
    this.#windowsPerS.push(result.acceptedPerS);
    for (const [reason, count] of result.failures) this.#failures.add(reason, count);
  }

  async measurement(): Promise<IngestMeasurement> {
    return {
      accepted: this.#accepted,
      entries: await countStreamEntries(this.#stack.redis, this.#plan.shardCount),
      acceptedPerS: (this.#latencies.count * 1000) / this.#measuredMs,
      windowsPerS: this.#windowsPerS,
      p50Ms: this.#latencies.percentileMs(50),
      p99Ms: this.#latencies.percentileMs(99),
      // The median, because JIT compilation inflates the first window.
      cost: mapValues(readIngestCpuMs(this.#pids), (_, part) => median(this.#costs.map((cost) => cost[part]))),
      failures: this.#failures,
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#stack[Symbol.asyncDispose]();
  }
}
