import type { LoopOptions } from '../../platform/lifecycle/run-loop.ts';
import type { Logger } from '../../platform/log/logger.ts';
import type { PoolMetrics } from '../../platform/postgres/pool-metrics.ts';
import type { Redis } from '../../platform/redis/open-redis.ts';
import type { RedisMetrics } from '../../platform/redis/redis-metrics.ts';
import type { Activity } from '../../platform/lifecycle/ticks.ts';
import type { WorkerConfig } from './config.ts';
import type { WorkerDatabasePools } from './databases.ts';
import type { Leases } from './lease/leases.ts';
import type { WorkerMetrics } from './metrics.ts';

/** Dependencies shared by the components of a worker. */
export interface WorkerContext {
  readonly config: WorkerConfig;
  readonly log: Logger;
  readonly metrics: WorkerMetrics;
  /** Metrics for Redis connections. */
  readonly connections: RedisMetrics;
  /** Metrics for database connection pools. */
  readonly pools: PoolMetrics;
  /** Shared connection for non-blocking commands. */
  readonly redis: Redis;
  /** Opens a dedicated connection for blocking commands. It is closed when the worker stops. */
  readonly openRedis: (name: string) => Redis;
  readonly databases: WorkerDatabasePools;
  readonly leases: Leases;
  /** What this worker has seen lately: messages in the log, alerts to store, operators' changes, and reconnects to Redis. */
  readonly activity: Readonly<Record<'messages' | 'alerts' | 'changes' | 'reconnects', Activity>>;
  /** All shard numbers, including those held by other workers. */
  readonly shards: readonly number[];
}

/** A named task that the worker runs repeatedly. */
export type WorkerLoop = Pick<LoopOptions, 'name' | 'pass' | 'pauseMs' | 'idle'>;
