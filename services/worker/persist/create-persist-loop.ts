import type { Pool } from 'pg';
import type { Logger } from '../../../platform/log/logger.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import type { ClockOffsetTracker } from '../clocks/clock-offset-tracker.ts';
import type { WorkerConfig } from '../config.ts';
import { MovedDeviceReporter } from '../security/moved-device-reporter.ts';
import { PackStore } from './pack-store.ts';
import { PartitionCreator } from '../../../platform/postgres/partitions.ts';
import { PersistLoop } from './persist-loop.ts';
import type { PersistMetrics } from './persist-metrics.ts';
import { PositionsStore } from './positions-store.ts';
import { ReadingsStore } from './readings-store.ts';

/** Bounds how long an idle lane takes to notice newly acquired shards. */
const BLOCK_MS = 2000;

export interface PersistLoopDependencies {
  readonly config: WorkerConfig;
  readonly log: Logger;
  readonly metrics: PersistMetrics;
  /** Dedicated connection: the lane makes blocking reads on it. */
  readonly redis: Redis;
  readonly store: Pool;
  readonly clocks: ClockOffsetTracker;
}

/**
 * Creates one storage lane. Each lane has its own caches, because a failure clears them while other lanes are
 * mid-batch.
 */
export function createPersistLoop({
  config,
  log,
  metrics,
  redis,
  store,
  clocks,
}: PersistLoopDependencies): PersistLoop {
  return new PersistLoop(
    redis,
    new PackStore({
      readings: new ReadingsStore(store, config.TELLTALE_SHARDS),
      positions: new PositionsStore(store, new PartitionCreator(store)),
      strays: new MovedDeviceReporter(redis, log),
      clocks,
    }),
    {
      readCount: config.TELLTALE_WORKER_READ_COUNT,
      batchReadings: config.TELLTALE_WORKER_BATCH_READINGS,
      batchMs: config.TELLTALE_WORKER_BATCH_MS,
      blockMs: BLOCK_MS,
    },
    { metrics, log },
  );
}
