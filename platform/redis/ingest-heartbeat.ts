import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import { OUTAGE_AFTER_US, type Outage } from '../../core/telemetry/downtime.ts';
import type { Redis } from './open-redis.ts';
import { defineScript } from './script.ts';

export const HEARTBEAT_INTERVAL_MS = 1000;

export function createIngestHeartbeat(redis: Redis): () => Promise<void> {
  const beat = defineScript(redis, 'ttIngestHeartbeat', 'ingest-heartbeat.lua', import.meta.url);
  return async () => {
    await beat([redisKeys.ingestHeartbeat], [OUTAGE_AFTER_US / 1000]);
  };
}

export interface IngestUptime {
  /** The last 100 finished outages, oldest first. */
  readonly outages: readonly Outage[];
  /** Unix microseconds by the clock of Redis; undefined if no ingest process has written a heartbeat. */
  readonly lastBeatUs: number | undefined;
}

export async function readIngestUptime(redis: Redis): Promise<IngestUptime> {
  const [last, outages] = await redis.hmget(redisKeys.ingestHeartbeat, 'last', 'outages');
  return {
    outages: [...(outages ?? '').matchAll(/(\d+)-(\d+),/g)].map(([, from, to]) => [
      Number(from) * 1000,
      Number(to) * 1000,
    ]),
    lastBeatUs: last ? Number(last) * 1000 : undefined,
  };
}
