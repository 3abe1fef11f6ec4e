import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkChunkStorage } from '../../../cli/system/doctor/storage-check.ts';
import { serialiseAdmittedPack } from '../../../contracts/redis/admitted-pack.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { shardOf } from '../../../contracts/redis/shard.ts';
import { loadChunksEnabled } from '../../../control/system/chunks/chunk-setting.ts';
import { ChunkFeatureFlagPublisher } from '../../../services/worker/project/chunk-feature-flag.ts';
import { chunkPack, evenTimes, noise, rowPack } from '../../../testbed/readings/waveforms.ts';
import { appendEntry } from '../../support/admitted-packs.ts';
import { runTelltale } from '../../support/command-line.ts';
import { eventually } from '../../support/eventually.ts';
import { createPersistGroups, createPersisting, createReadingsStore, persistAll } from '../../support/persisting.ts';
import { assertRollupsAgree } from '../../support/rollups.ts';
import { countTableRows } from '../../support/waveforms.ts';
import { openWorkerStores, SHARD_COUNT, type WorkerStores } from '../../support/worker-stores.ts';

const MIDNIGHT_US = Math.floor(Date.now() / 86_400_000) * 86_400e6;
const AXES = { x: noise, y: noise, z: noise };

const telltale = ({ databaseUrl, server }: WorkerStores, ...args: readonly string[]) =>
  runTelltale(args, { DATABASE_URL: databaseUrl, REDIS_URL: server.url });

test('ingest may write chunks only once they are enabled', async () => {
  await using stores = await openWorkerStores();
  const flag = new ChunkFeatureFlagPublisher(stores.redis, stores.database);
  const expiresInMs = async (): Promise<number> => {
    await flag.readSetting();
    await flag.publish();
    return await stores.redis.pttl(redisKeys.chunksEnabled);
  };
  assert.ok((await expiresInMs()) > 0);
  await stores.database.query('UPDATE chunk_storage SET enabled = false');
  assert.equal(await expiresInMs(), -2);
  assert.equal((await telltale(stores, 'chunks', 'enable')).code, 0);
  assert.ok((await expiresInMs()) > 0);
});

test('disabling waits for the log, and expanding leaves every reading as a row', async () => {
  await using stores = await openWorkerStores();
  const { database, redis } = stores;
  await redis.set(redisKeys.shardCount, SHARD_COUNT);
  await createPersistGroups(redis);
  const second = (index: number) => ({
    device: 'dev-1',
    metrics: AXES,
    timesUs: evenTimes(MIDNIGHT_US - 500_000 + index * 1e6, 100),
    createdUs: MIDNIGHT_US + 70e6,
  });
  await createReadingsStore(database).store(Array.from({ length: 100 }, (_, index) => chunkPack(second(index))));
  await appendEntry(redis, shardOf('dev-1', SHARD_COUNT), serialiseAdmittedPack(chunkPack(second(100))));
  assert.match((await telltale(stores, 'chunks', 'expand', '--yes')).stderr, /run "telltale chunks disable" first/);

  const disabling = telltale(stores, 'chunks', 'disable');
  await eventually(async () => assert.equal(await loadChunksEnabled(stores), false));
  await persistAll(createPersisting(stores).loop, redis);
  assert.equal((await disabling).code, 0);
  assert.match((await telltale(stores, 'chunks')).stdout, /disabled\nthey hold about 30300 readings/);
  const digest = (table: string) =>
    database.query(
      `SELECT md5(string_agg((metric_id, time, value, received_at, late, held)::text, '' ORDER BY metric_id, time)) FROM ${table}`,
    );
  const before = await digest('all_readings');
  assert.deepEqual(JSON.parse((await telltale(stores, 'chunks', 'expand', '--yes', '--json')).stdout), {
    readings: 30_300,
  });
  assert.deepEqual((await digest('readings')).rows, before.rows);
  assert.equal(await countTableRows(database, 'chunks', 'dev-1'), 0);
  await assertRollupsAgree(database);
});

test('doctor estimates what chunks would save from the stored waveforms', async () => {
  await using stores = await openWorkerStores();
  await stores.database.query('UPDATE chunk_storage SET enabled = false');
  const store = createReadingsStore(stores.database);
  const startUs = (Date.now() - 100_000) * 1000;
  await store.store(
    evenTimes(startUs, 30, 1e6).map((us) => rowPack({ device: 'slow', metrics: { x: noise }, timesUs: [us] })),
  );
  assert.match((await checkChunkStorage(stores.database)).found, /would save little/);
  await store.store(
    evenTimes(startUs, 30, 1e6).map((us) => rowPack({ device: 'fast', metrics: AXES, timesUs: evenTimes(us, 100) })),
  );
  assert.match(
    (await checkChunkStorage(stores.database)).found,
    /about 1\.3 MB as rows, or about 1\d\.\d kB with chunks/,
  );
});
