import type { Pool } from 'pg';
import type { Logger } from '../../../platform/log/logger.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import type { DeviceClocks } from '../clocks/device-clocks.ts';
import type { WorkerConfig } from '../config.ts';
import { StrayReports } from '../security/stray-reports.ts';
import { MetricDirectory } from './metric-directory.ts';
import { PackStore } from './pack-store.ts';
import { PartitionCreator } from '../../../platform/postgres/partitions.ts';
import { PersistLoop } from './persist-loop.ts';
import type { PersistMetrics } from './persist-metrics.ts';
import { PositionsStore } from './positions-store.ts';
import { ReadingsStore } from './readings-store.ts';

export interface LaneParts {
  readonly config: WorkerConfig;
  readonly log: Logger;
  readonly metrics: PersistMetrics;
  /** Blocks while it reads, so it is the lane's own. */
  readonly redis: Redis;
  readonly store: Pool;
  readonly clocks: DeviceClocks;
}

/** What a lane keeps in memory is its own: one that fails forgets it, in the middle of what another does. */
export function createLane({ config, log, metrics, redis, store, clocks }: LaneParts): PersistLoop {
  return new PersistLoop(
    redis,
    new PackStore({
      readings: new ReadingsStore(store, new MetricDirectory(store), new PartitionCreator(store)),
      positions: new PositionsStore(store, new PartitionCreator(store)),
      strays: new StrayReports(redis, log),
      clocks,
    }),
    {
      readCount: config.TELLTALE_WORKER_READ_COUNT,
      batchReadings: config.TELLTALE_WORKER_BATCH_READINGS,
      batchMs: config.TELLTALE_WORKER_BATCH_MS,
    },
    { metrics, log },
  );
}
