import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { DeadLetterQueue } from '../../../cli/system/dead-letters/dead-letter-queue.ts';
import { ADMITTED_PACK_FIELD, parseAdmittedPack } from '../../../contracts/redis/admitted-pack.ts';
import { TIME_OFFSET_FIELD } from '../../../contracts/redis/time-offset.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { shardOf } from '../../../contracts/redis/shard.ts';
import type { Reading } from '../../../core/telemetry/reading.ts';
import { encodePack, numberReading } from '../../../testbed/readings/packs.ts';
import { createPersistGroups, createPersisting, persistAll, readDeadLetters } from '../../support/persisting.ts';
import { expectedRows, readStoredRows } from '../../support/stored-rows.ts';
import { openWorkerStores, SHARD_COUNT, type WorkerStores } from '../../support/worker-stores.ts';

const NOW_US = Math.floor(Date.now() / 1000) * 1e6;

let stores: WorkerStores;
before(async () => {
  stores = await openWorkerStores();
  await createPersistGroups(stores.redis);
});
after(() => stores[Symbol.asyncDispose]());

const streamOf = (device: string): string => redisKeys.readings(shardOf(device, SHARD_COUNT));

async function append(device: string, readings: readonly Reading[], ownTimes: string): Promise<void> {
  const json = encodePack({ device, readings });
  await stores.redis.xadd(streamOf(device), '*', ADMITTED_PACK_FIELD, json, TIME_OFFSET_FIELD, ownTimes);
}

test('packs of one second are stored side by side, and again with the same times', async () => {
  const device = 'dev-1';
  const at = (value: number, timeUs = NOW_US) => numberReading('x', timeUs, value);
  await append(device, [at(20)], '1 all');
  await append(device, [at(95), at(40, NOW_US - 5e6)], '2 0');
  const { loop } = createPersisting(stores);
  const expected = expectedRows([at(20, NOW_US + 1), at(95, NOW_US + 2), at(40, NOW_US - 5e6)]);
  await persistAll(loop, stores.redis);
  assert.deepEqual(await readStoredRows(stores.database, device), expected);
  // Delivered again, as after a crash before the acknowledgement.
  for (const [, fields] of await stores.redis.xrange(streamOf(device), '-', '+')) {
    await stores.redis.xadd(streamOf(device), '*', ...fields);
  }
  await persistAll(loop, stores.redis);
  assert.deepEqual(await readStoredRows(stores.database, device), expected);
  assert.deepEqual(await readDeadLetters(stores.redis), []);
});

test('dead letters have the times that their readings got, and keep them when they are put back', async () => {
  const device = 'dev-2';
  const { loop } = createPersisting(stores);
  await append(device, [numberReading('x', NOW_US, 1)], '3 all');
  await append(device, [numberReading('x', NOW_US, 2)], '3 all');
  await persistAll(loop, stores.redis);
  const [letter] = await readDeadLetters(stores.redis);
  assert.deepEqual(parseAdmittedPack(letter?.pack ?? '')?.time_us, [NOW_US + 3]);

  const letters = new DeadLetterQueue(stores.redis);
  for await (const each of letters.all()) await letters.replay(each);
  await persistAll(loop, stores.redis);
  const back = await readDeadLetters(stores.redis);
  assert.deepEqual(
    back.map(({ reason, pack }) => [reason, parseAdmittedPack(pack)?.time_us]),
    [['reading-conflict', [NOW_US + 3]]],
  );
});

test('an unreadable entry goes back into the log with all that it had', async () => {
  const stream = streamOf('dev-3');
  const fields = [ADMITTED_PACK_FIELD, '{"of":"a later version"}', TIME_OFFSET_FIELD, '7 all'];
  await stores.redis.xadd(stream, '*', ...fields);
  const { loop } = createPersisting(stores);
  await persistAll(loop, stores.redis);
  const letters = new DeadLetterQueue(stores.redis);
  for await (const each of letters.all()) if (each.reason === 'unreadable') await letters.replay(each);
  const [last] = await stores.redis.xrevrange(stream, '+', '-', 'COUNT', 1);
  assert.deepEqual(last?.[1], fields);
});
