import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Histogram } from 'hdr-histogram-js';
import type { FleetDevice } from '../../../firmware-sim/fleet/fleet-device.ts';
import type { BenchContext } from '../bench.ts';
import { openTemporaryRedis, type AppendFsyncPolicy, type TemporaryRedis } from '../private-redis.ts';
import { ClosedLoopLoad } from '../load/closed-loop.ts';
import { initShardStreams, countStreamEntries, writeFleetProjection } from '../load/prepare-log.ts';
import { startBenchIngest, type BenchIngestProcess } from '../load/bench-ingest-process.ts';
import { createSignedRequests } from '../load/sign-requests.ts';
import { readRedisInfoField } from '../unit-cost/stored-bytes.ts';
import {
  cpuCostPerMessageBetween,
  medianCost,
  readIngestCpuMs,
  type IngestPids,
  type CpuCostPerMessage,
} from './cpu-cost-per-message.ts';
import { createHistogram } from '../../../firmware-sim/report/tally.ts';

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
  readonly #redis: TemporaryRedis;
  readonly #ingest: BenchIngestProcess;
  readonly #latencyUs: Histogram = createHistogram();
  readonly #failures = new Map<string, number>();
  readonly #windowsPerS: number[] = [];
  readonly #pids: IngestPids;
  readonly #costs: CpuCostPerMessage[] = [];
  #accepted = 0;
  #measuredMs = 0;

  private constructor(
    plan: IngestLoadOptions,
    stop: AbortSignal,
    redis: TemporaryRedis,
    redisPid: number,
    ingest: BenchIngestProcess,
  ) {
    this.#plan = plan;
    this.#stop = stop;
    this.#redis = redis;
    this.#ingest = ingest;
    this.#pids = { ingest: ingest.pid, redis: redisPid };
  }

  static async open(
    fsync: AppendFsyncPolicy,
    plan: IngestLoadOptions,
    { folder, guard, stop }: BenchContext,
  ): Promise<IngestUnderTest> {
    const own = join(folder, fsync);
    await mkdir(own);
    const redis = await openTemporaryRedis(join(own, 'redis'), fsync, guard);
    try {
      await initShardStreams(redis.client, plan.shardCount);
      await writeFleetProjection(redis.client, plan.devices);
      const redisPid = await readRedisInfoField(redis.client, 'process_id');
      return new IngestUnderTest(plan, stop, redis, redisPid, await startBenchIngest(redis.url, own, guard));
    } catch (error) {
      await redis[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** Pre-signs one window's requests. They carry the current time, so they must be sent soon. */
  sign({ warmUpMs, windowMs, maxPerS }: LoadWindow): Promise<Buffer[][]> {
    const { devices, connections } = this.#plan;
    return createSignedRequests(devices, {
      connections,
      requests: Math.ceil((maxPerS * (warmUpMs + windowMs)) / 1000 / connections),
      host: `127.0.0.1:${this.#ingest.port}`,
      stop: this.#stop,
    });
  }

  async load(requests: readonly (readonly Buffer[])[], { warmUpMs, windowMs }: LoadWindow): Promise<void> {
    const stop = this.#stop;
    const before = readIngestCpuMs(this.#pids);
    const result = await new ClosedLoopLoad({ port: this.#ingest.port, requests, warmUpMs, windowMs, stop }).run();
    this.#costs.push(cpuCostPerMessageBetween(before, readIngestCpuMs(this.#pids), result.accepted));
    this.#latencyUs.add(result.latencyUs);
    this.#accepted += result.accepted;
    this.#measuredMs += windowMs;
    this.#windowsPerS.push(result.acceptedPerS);
    for (const [reason, count] of result.failures) {
      this.#failures.set(reason, (this.#failures.get(reason) ?? 0) + count);
    }
  }

  async measurement(): Promise<IngestMeasurement> {
    return {
      accepted: this.#accepted,
      entries: await countStreamEntries(this.#redis.client, this.#plan.shardCount),
      acceptedPerS: (this.#latencyUs.totalCount * 1000) / this.#measuredMs,
      windowsPerS: this.#windowsPerS,
      p50Ms: this.#latencyUs.getValueAtPercentile(50) / 1000,
      p99Ms: this.#latencyUs.getValueAtPercentile(99) / 1000,
      cost: medianCost(this.#costs),
      failures: this.#failures,
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#ingest[Symbol.asyncDispose]();
    await this.#redis[Symbol.asyncDispose]();
  }
}
