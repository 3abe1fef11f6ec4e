import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import { OUTAGE_THRESHOLD_US, type IngestOutage } from '../../core/telemetry/downtime.ts';
import type { Redis } from './open-redis.ts';
import { defineLuaScript } from './script.ts';

export const HEARTBEAT_INTERVAL_MS = 1000;

export function createIngestHeartbeat(redis: Redis): () => Promise<void> {
  const beat = defineLuaScript(redis, 'ttIngestHeartbeat', 'ingest-heartbeat.lua', import.meta.url);
  return async () => {
    await beat([redisKeys.ingestHeartbeat], [OUTAGE_THRESHOLD_US / 1000]);
  };
}

export interface IngestUptime {
  /** The last 100 finished outages, oldest first. */
  readonly outages: readonly IngestOutage[];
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
