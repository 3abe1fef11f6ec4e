import assert from 'node:assert/strict';
import { test } from 'node:test';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { serialiseShardEpoch } from '../../../contracts/redis/shard-epoch.ts';
import { IngestDowntime } from '../../../core/telemetry/downtime.ts';
import { readIngestUptime } from '../../../platform/redis/ingest-heartbeat.ts';
import { createHeartbeatPass } from '../../../services/ingest/admit/heartbeat-pass.ts';
import { openWorkerStores } from '../../support/worker-stores.ts';

test('after a restore, the outage that absence rules ignore lasts until ingest accepts messages again', async () => {
  await using stores = await openWorkerStores();
  const { redis } = stores;
  const pass = createHeartbeatPass(redis, 1, { isRejectingAll: false });
  const setCutOff = (rejectAtOrBeforeMs: number) =>
    redis.set(redisKeys.epoch(0), serialiseShardEpoch({ createdMs: Date.now(), rejectAtOrBeforeMs }));
  const backupMs = Date.now() - 600_000;
  await redis.hset(redisKeys.ingestHeartbeat, 'last', backupMs);
  const ongoing = { outages: [], lastBeatUs: backupMs * 1000 };

  await redis.del(redisKeys.epoch(0));
  await pass();
  assert.deepEqual(await readIngestUptime(redis), ongoing, 'without an epoch');
  await setCutOff(Date.now() + 3_600_000);
  await pass();
  assert.deepEqual(await readIngestUptime(redis), ongoing, 'before the cut-off');

  const cutOffMs = Date.now() - 1;
  await setCutOff(cutOffMs);
  await pass();
  const downtime = new IngestDowntime((await readIngestUptime(redis)).outages);
  assert.equal(downtime.between(backupMs * 1000, cutOffMs * 1000), (cutOffMs - backupMs) * 1000);
});
