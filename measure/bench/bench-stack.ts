import type { Redis } from 'ioredis';
import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import type { FsyncPolicy } from '../../runtime/servers/start-redis.ts';
import { serviceEnvironment } from '../../runtime/settings/environment.ts';
import { loadIngestConfig, type IngestConfig } from '../../services/ingest/config.ts';
import { waitUntil } from '../../testbed/load/timing.ts';
import { openStack, type Stack, type StackOptions } from '../../testbed/stack/stack.ts';
import type { BenchContext } from './bench.ts';

const LATENCY_THRESHOLD_MS = 10;
const PROJECTED_WITHIN_MS = 20_000;

export interface BenchStackOptions extends Omit<StackOptions, 'parent' | 'redis'> {
  /** Redis's `appendfsync`; `always` by default. */
  readonly fsync?: FsyncPolicy;
}

/** For benchmarks whose result does not depend on Redis's durability. */
export const fsyncOf = ({ durable }: BenchContext): FsyncPolicy => (durable === true ? 'always' : 'everysec');

/** Opens a stack with Redis alone. Its services inherit their settings from the environment, except for addresses. */
export async function openRedisStack(
  { folder, guard }: BenchContext,
  { fsync = 'always', ...options }: BenchStackOptions = {},
): Promise<Stack> {
  const onFailure = (problem: string, lines: readonly string[]) => console.error([problem, ...lines].join('\n  '));
  const redis = { kind: 'single', fsync } as const;
  const stack = await openStack({ parent: folder, guard, env: process.env, onFailure, redis, ...options });
  await stack.redis.config('SET', 'latency-monitor-threshold', LATENCY_THRESHOLD_MS);
  return stack;
}

/** Opens a stack with Redis and PostgreSQL. */
export function openBenchStack(context: BenchContext, options: BenchStackOptions = {}): Promise<Stack> {
  return openRedisStack(context, { database: { kind: 'postgres', durable: context.durable }, ...options });
}

export async function waitForRegistryVersion(redis: Redis, version: string, stop: AbortSignal): Promise<void> {
  const isProjected = async () => BigInt((await redis.get(redisKeys.registryVersion)) ?? '0') >= BigInt(version);
  if (!(await waitUntil(isProjected, { withinMs: PROJECTED_WITHIN_MS, everyMs: 50, stop }))) {
    throw new Error('the worker does not project the registry');
  }
}

/** Starts a worker, waits until it has projected this registry version, then starts ingest. */
export async function startPipeline(stack: Stack, registryVersion: string, stop: AbortSignal) {
  const worker = await stack.start('worker');
  await waitForRegistryVersion(stack.redis, registryVersion, stop);
  const ingest = await stack.start('ingest');
  return { worker, ingest, pids: findComponentPids(stack) };
}

export type ComponentPids = ReturnType<typeof findComponentPids>;

export function findComponentPids(stack: Stack) {
  return {
    ingest: stack.service('ingest').pid,
    worker: stack.service('worker').pid,
    redis: stack.pidOf('redis'),
    /** Process id of the postmaster. */
    postgres: stack.pidOf('postgres'),
  };
}

/** Starts a broadcaster that lets this many subscribers connect at once from one address and account. */
export function startOpenBroadcaster(stack: Stack, subscribers: number) {
  const limit = String(subscribers);
  const settings = {
    TELLTALE_BROADCASTER_MAX_PER_ADDRESS: limit,
    TELLTALE_BROADCASTER_MAX_PER_ACCOUNT: limit,
    TELLTALE_BROADCASTER_CONNECTS_PER_S: limit,
  };
  return stack.start('broadcaster', { settings });
}

export function loadBenchIngestConfig(): IngestConfig {
  return loadIngestConfig(
    serviceEnvironment('ingest', process.env, { redisUrl: 'redis://127.0.0.1', databaseUrl: '' }),
  );
}

/** Longest AOF fsync stall in milliseconds; 0 if none exceeded 10 ms. */
export async function readLongestFsyncMs(redis: Redis): Promise<number> {
  // The reply has [name, timestamp, latest duration, maximum duration] per event.
  const events: unknown = await redis.call('LATENCY', 'LATEST');
  if (!Array.isArray(events)) return 0;
  const fsync: unknown = events.find((event) => Array.isArray(event) && event[0] === 'aof-fsync-always');
  return Array.isArray(fsync) ? Number(fsync[3]) : 0;
}
