import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { parseShardEpoch } from '../../../contracts/redis/shard-epoch.ts';
import { createIngestHeartbeat } from '../../../platform/redis/ingest-heartbeat.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { mgetAcrossShards } from '../../../platform/redis/shard-batches.ts';
import type { AdmissionQueue } from './admission-queue.ts';

/** Writes the heartbeat unless ingest rejects valid messages, so that devices are not reported silent for that time. */
export function createHeartbeatPass(
  redis: Redis,
  shardCount: number,
  admissions: Pick<AdmissionQueue, 'isRejectingAll'>,
): () => Promise<void> {
  const beat = createIngestHeartbeat(redis);
  const epochKeys = Array.from({ length: shardCount }, (_, shard) => redisKeys.epoch(shard));
  return async () => {
    if (admissions.isRejectingAll) return;
    // One unreachable cluster node must not suspend absence rules on the others.
    const epochs = await mgetAcrossShards(redis, epochKeys).catch(() => []);
    // After a restore or data loss, a log first has no epoch, and then rejects messages until its cut-off.
    if (epochs.some((epoch) => epoch === null || parseShardEpoch(epoch).rejectAtOrBeforeMs >= Date.now())) return;
    // The missing heartbeat is the signal, and the connection logs its own outage.
    await beat().catch(() => undefined);
  };
}
