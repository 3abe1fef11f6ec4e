import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import { OUTAGE_THRESHOLD_US, type IngestOutage } from '../../core/telemetry/downtime.ts';
import type { Redis } from './open-redis.ts';
import { defineLuaScript, defineTransientScript } from './script.ts';

export const HEARTBEAT_INTERVAL_MS = 1000;
/**
 * Every third heartbeat reaches the disk. After a power cut, the outage begins at that one, and it counts only for devices
 * whose last message came at most `OUTAGE_THRESHOLD_US` later.
 */
const SAVE_AFTER_MS = 2500;

export function createIngestHeartbeat(redis: Redis): () => Promise<void> {
  const save = defineLuaScript(redis, 'ttIngestHeartbeat', 'ingest-heartbeat.lua', import.meta.url);
  const renew = defineTransientScript(redis, 'ttRenewIngestHeartbeat', 'ingest-heartbeat.lua', import.meta.url);
  let savedMs = -Infinity;
  return async () => {
    // The wall clock, so that the outage which a step of it causes or corrects is saved at once.
    const nowMs = Date.now();
    const beat = Math.abs(nowMs - savedMs) >= SAVE_AFTER_MS ? save : renew;
    await beat([redisKeys.ingestHeartbeat], [OUTAGE_THRESHOLD_US / 1000]);
    if (beat === save) savedMs = nowMs;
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
