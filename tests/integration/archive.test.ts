import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { checkArchive } from '../../cli/system/doctor/storage-check.ts';
import * as fc from 'fast-check';
import type { Pool } from 'pg';
import { ADMITTED_PACK_FIELD, serialiseAdmittedPack } from '../../contracts/redis/admitted-pack.ts';
import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import { shardOf } from '../../contracts/redis/shard.ts';
import { streamStoredPacks } from '../../control/alerting/backtest/stream-stored-packs.ts';
import {
  archiveClosedDays,
  deleteUnusedObjects,
  type ArchivingOptions,
} from '../../control/system/archive/archive-closed-days.ts';
import { ObjectStore } from '../../platform/archive/object-store.ts';
import { setArchiveUrl } from '../../platform/archive/read-block.ts';
import { KeyRing } from '../../platform/crypto/key-ring.ts';
import { PartitionCreator } from '../../platform/postgres/partitions.ts';
import { countReceivedReadings } from '../../platform/postgres/readings/aggregate-series.ts';
import { listSeries, readLatestReadings, readSeries } from '../../platform/postgres/readings/read-series.ts';
import type { SeriesFilter } from '../../platform/postgres/readings/series-query.ts';
import { streamMessages } from '../../platform/postgres/readings/stream-messages.ts';
import { deleteAllSeries } from '../../services/worker/removal/delete-series.ts';
import { createWorkerMetrics } from '../../services/worker/metrics.ts';
import { PartitionRetention } from '../../services/worker/retention/partition-retention.ts';
import { Registry as MetricRegistry } from 'prom-client';
import { chunkPack, evenTimes, noise, rowPack } from '../../testbed/readings/waveforms.ts';
import { openScratchFolder, type ScratchFolder } from '../../testbed/stack/scratch-folder.ts';
import { startSeaweed, type Seaweed } from '../../testbed/stack/seaweed.ts';
import { startService } from '../../testbed/stack/service.ts';
import { runTelltale } from '../support/command-line.ts';
import { eventually } from '../support/eventually.ts';
import { findProgram } from '../support/other-programs.ts';
import { dumpReadings } from '../support/packed-days.ts';
import {
  createPersistGroups,
  createPersisting,
  createReadingsStore,
  persistAll,
  readDeadLetters,
} from '../support/persisting.ts';
import { startRedis } from '../support/redis.ts';
import { deviceRegistration } from '../../testbed/registry/registrations.ts';
import { Registry } from '../../testbed/registry/registry.ts';
import { assertRollupsAgree } from '../support/rollups.ts';
import { openApi, operator } from '../support/running-api.ts';
import { checkVoidHistories } from '../support/void-histories.ts';
import { countTableRows } from '../support/waveforms.ts';
import { openWorkerStores, SHARD_COUNT } from '../support/worker-stores.ts';
import { loadSeriesAs } from '../../control/fleet/readings/series-views.ts';

const WEED = findProgram('weed');
const skip = WEED === undefined && 'SeaweedFS is neither in TELLTALE_TEST_INSTALLATIONS nor in PATH';
const MIDNIGHT_US = Date.parse('2025-03-02T00:00:00Z') * 1000;
const DAYS = ['chunks_p20250301', 'chunks_p20250302'];

let folder: ScratchFolder;
let seaweed: Seaweed;
let objects: ObjectStore;
before(async () => {
  if (WEED === undefined) return;
  folder = await openScratchFolder(tmpdir(), 'seaweed-');
  seaweed = await startSeaweed(WEED, folder.path);
  objects = new ObjectStore(seaweed.url);
});
after(async () => {
  if (WEED === undefined) return;
  setArchiveUrl(undefined);
  objects.close();
  await seaweed[Symbol.asyncDispose]();
  await folder[Symbol.asyncDispose]();
});

function archive(database: Pool, options: Partial<ArchivingOptions> = {}, store = objects): Promise<string[]> {
  setArchiveUrl(seaweed.url);
  return archiveClosedDays({ database, objects: store }, { endedByMs: Date.parse('2025-04-01'), ...options });
}

/** One message, at a number of seconds from midnight. */
const second = (device: string, atS: number, seconds = 1) =>
  chunkPack({
    device,
    timesUs: evenTimes(MIDNIGHT_US + atS * 1e6 + 5000, 100 * seconds),
    metrics: { acc_x: noise, acc_z: (us) => noise(us + 1) },
  });
const aroundMidnight = (device: string) => [-3.5, -2.5, -0.5, 0.5, 1.5].map((atS) => second(device, atS));
const readAll = async (database: Pool, ...devices: string[]) =>
  readSeries(database, await loadSeriesAs(database, await listSeries(database, devices), 'stored'), {});
const listObjects = async (database: Pool, table = 'archive_blocks'): Promise<string[]> =>
  (await database.query<{ object: string }>(`SELECT DISTINCT object FROM ${table} ORDER BY 1`)).rows.map(
    (row) => row.object,
  );
const withWrongKey = (): string => seaweed.url.replace('@', 'wrong@');

test('archiving changes no answer of any reader, and restoring returns every row', { skip }, async () => {
  await using stores = await openWorkerStores();
  const { database } = stores;
  const packs = Array.from({ length: 5200 }, (_, index) => {
    // Some messages interleave with their neighbours, and some are partly late, held, or stored as rows.
    const timesUs = evenTimes(MIDNIGHT_US + (index - 5000) * 1e6 + index, 4, index % 50 === 0 ? 7e6 : 2e5 + 7);
    timesUs[1]! += index % 3;
    const createdUs = timesUs[3]! + (index % 11 === 0 ? 59.7e6 : 0);
    const metrics = { a: noise, ...(index % 400 === 7 && { rare: (us: number) => Math.PI / us }) };
    const receivedUs = createdUs + (index % 13 === 0 ? 301e6 : 1000);
    return (index % 97 === 0 ? rowPack : chunkPack)({ device: 'dev', timesUs, metrics, createdUs, receivedUs });
  });
  const time = fc.integer({ min: 0, max: 5400 }).map((seconds) => MIDNIGHT_US + (seconds - 5100) * 1_000_013);
  const filter: fc.Arbitrary<SeriesFilter> = fc.record(
    {
      fromUs: time,
      toUs: time,
      arrival: fc.record({ fromUs: time, toUs: time }, { requiredKeys: [] }),
      limit: fc.constantFrom(1, 1, 3, 50, 9000),
      newest: fc.boolean(),
      excludeLate: fc.boolean(),
    },
    { requiredKeys: ['limit', 'newest'] },
  );
  const filters = [{}, ...(await fc.sample(filter, { numRuns: 80 }))];
  const read = async () => {
    const series = await loadSeriesAs(database, await listSeries(database, ['dev']), 'stored');
    const answers: unknown[] = [
      await countReceivedReadings(database, series, {}, 60e6),
      await readLatestReadings(database, series),
    ];
    for (const each of filters) answers.push(JSON.stringify(await readSeries(database, series, each)));
    const streamed: number[] = [];
    for await (const page of streamMessages(database, series[0]!, 333))
      streamed.push(...page.flatMap(({ timesUs }) => [...timesUs]));
    return [...answers, streamed.sort((a, b) => a - b).join()];
  };
  let rows: string[] = [];
  // The second half arrives after the first has been archived, so blocks interleave with chunks, and then with each other.
  for (const half of [0, 1]) {
    await createReadingsStore(database).store(packs.filter((_, index) => index % 2 === half));
    rows = [...new Set([...rows, ...(await dumpReadings(database))])];
    const expected = await read();
    assert.deepEqual(await archive(database), DAYS);
    assert.equal(await countTableRows(database, 'chunks', 'dev'), 0);
    assert.deepEqual(await read(), expected);
  }
  const expected = await read();
  const settings = { DATABASE_URL: stores.databaseUrl, TELLTALE_ARCHIVE_URL: seaweed.url };
  const restored = await runTelltale(
    ['archive', 'restore', '--from', '2025-03-01', '--to', '2025-03-01', '--yes'],
    settings,
  );
  assert.equal(restored.code, 0, restored.stderr);
  assert.deepEqual(await read(), expected);
  assert.deepEqual(await archive(database), [], 'a restored period stays');
  await runTelltale(['archive', 'restore', '--yes'], settings);
  assert.deepEqual((await dumpReadings(database)).sort(), rows.sort());
  await assertRollupsAgree(database);
  await database.query('UPDATE archive_holds SET expires_at = now()');
  assert.deepEqual(await archive(database), DAYS);
});

test('the API, exports, FDSN and backtests read the archive, and say so when they cannot', { skip }, async () => {
  await using api = await openApi();
  const { database } = api.stores;
  const token = await api.signInAs({ handle: 'ana' });
  await new Registry(database).registerDevices([deviceRegistration('dev')]);
  await createReadingsStore(database).store(aroundMidnight('dev'));
  const [from, to] = ['2025-03-01T23:59:00', '2025-03-02T00:01:00'];
  const paths = [
    `/v1/devices/dev/readings?metric=acc_z&from=${from}Z&to=${to}Z`,
    `/v1/readings/export?from=${from}Z&to=${to}Z`,
    `/fdsnws/dataselect/1/query?start=${from}&end=${to}`,
    '/v1/devices/dev',
  ];
  const ask = async (path: string) => {
    const response = await fetch(api.url + path, { headers: { authorization: `Bearer ${token}` } });
    return { status: response.status, body: Buffer.from(await response.arrayBuffer()).toString('latin1') };
  };
  const askAll = async () => {
    const answers = [];
    for (const path of paths) answers.push(await ask(path));
    return answers;
  };
  const replay = async () => {
    const [packs, arrival] = [[] as unknown[], { fromUs: MIDNIGHT_US - 60e6, toUs: MIDNIGHT_US + 60e6 }];
    const filter = { metrics: ['acc_z'], positions: false, oldestS: 0 };
    for await (const pack of streamStoredPacks({ database }, operator, arrival, filter)) packs.push(pack);
    return packs;
  };
  const [expected, replayed] = [await askAll(), await replay()];
  assert.deepEqual([...expected.map(({ status }) => status), replayed.length], [200, 200, 200, 200, 5]);
  assert.deepEqual(await archive(database), DAYS);
  assert.deepEqual([await askAll(), await replay()], [expected, replayed]);

  const [finding] = await checkArchive(database);
  assert.match(`${finding?.level} ${finding?.found}`, /^warning .*TELLTALE_ARCHIVE_URL is not set/);
  for (const url of [withWrongKey(), undefined]) {
    setArchiveUrl(url);
    const answers = await askAll();
    assert.deepEqual(answers.pop(), expected.at(-1), 'last values need no object');
    for (const { status, body } of answers)
      assert.deepEqual([status, /archive is unavailable/.test(body)], [503, true]);
    await assert.rejects(replay(), /archive is unavailable.*TELLTALE_ARCHIVE_URL/);
  }
  setArchiveUrl(seaweed.url);
  for (const object of await listObjects(database)) await objects.put(object, Buffer.alloc(10_000));
  await assert.rejects(replay(), /is damaged/);
});

test('a day stays in the database unless all of it has been read back', { skip }, async () => {
  await using stores = await openWorkerStores();
  const { database } = stores;
  const store = createReadingsStore(database);
  await store.store(aroundMidnight('dev'));
  const truncating = new (class extends ObjectStore {
    override put = (key: string, body: Buffer) => super.put(key, body.subarray(1));
  })(seaweed.url);
  await assert.rejects(archive(database, {}, truncating), /differs from what was written/);
  truncating.close();
  assert.equal(await countTableRows(database, 'chunks', 'dev'), 5);

  // A late message arrives between the upload and the drop.
  const mayContinue = async () => {
    if ((await listObjects(database)).length > 0) await store.store([second('dev', -1.5)]);
    return true;
  };
  assert.deepEqual(await archive(database, { mayContinue }), DAYS.slice(1));
  assert.deepEqual(await archive(database), DAYS.slice(0, 1));
  assert.deepEqual(
    (await readAll(database, 'dev')).map(({ length }) => length),
    [600, 600],
  );
});

test('late readings are stored once, and wait as dead letters while the archive hangs', { skip }, async () => {
  await using stores = await openWorkerStores();
  const { database, redis } = stores;
  await createReadingsStore(database).store(aroundMidnight('dev'));
  await archive(database);
  const late = second('dev', -3.5, 4);
  await createPersistGroups(redis);
  for (const pack of [late, second('dev', 86_400 * 30)])
    await redis.xadd(
      redisKeys.readings(shardOf('dev', SHARD_COUNT)),
      '*',
      ADMITTED_PACK_FIELD,
      serialiseAdmittedPack(pack),
    );
  await seaweed.gateway.freeze();
  await persistAll(createPersisting(stores).loop, redis).finally(() => seaweed.gateway.resume());
  assert.equal(await countTableRows(database, 'chunks', 'dev'), 1);
  assert.deepEqual(
    (await readDeadLetters(redis)).map(({ error }) => /archive is unavailable.*no response/.test(error)),
    [true],
  );
  setArchiveUrl(seaweed.url);
  assert.equal((await createReadingsStore(database).store([late])).stored, 200);
  assert.deepEqual(
    (await readAll(database, 'dev')).map(({ length }) => length),
    [700, 700],
  );
});

test('a backup finds its objects until retention or deletion has left them unused for long', { skip }, async () => {
  await using stores = await openWorkerStores();
  await using other = await openWorkerStores();
  await using unusedRedis = await startRedis();
  const { database } = stores;
  await new Registry(database).registerDevices([deviceRegistration('demo')]);
  await database.query(`INSERT INTO demo_devices VALUES ('demo')`);
  await createReadingsStore(database).store([...aroundMidnight('dev'), ...aroundMidnight('demo')]);
  const expected = await readAll(database, 'dev', 'demo');
  await archive(database);
  const all = await listObjects(database);
  const run = async ({ databaseUrl, server }: { databaseUrl: string; server: { url: string } }, ...args: string[]) => {
    const settings = { DATABASE_URL: databaseUrl, REDIS_URL: server.url, TELLTALE_ARCHIVE_URL: seaweed.url };
    const { code, stderr } = await runTelltale(args, settings);
    assert.equal(code, 0, stderr);
  };
  const backups = join(folder.path, 'backups');
  await run(stores, 'backup', backups);
  const count = async () => (await readAll(database, 'dev', 'demo')).flat().length;

  await deleteAllSeries(database, 'TABLE demo_devices', new AbortController().signal);
  assert.equal(await count(), 1000);
  const observers = { log: stores.log, metrics: createWorkerMetrics(new MetricRegistry()) };
  const retention = new PartitionRetention(database, new PartitionCreator(database), { chunks: 30 }, observers);
  await retention.check(Date.parse('2025-04-01T12:00Z'));
  assert.equal(await count(), 600);
  await run(stores, 'retention', 'drop', '--before', '2025-03-03', '--table', 'chunks', '--yes');
  assert.equal(await count(), 0);

  await deleteUnusedObjects({ database, objects }, 30);
  await run(
    { databaseUrl: other.databaseUrl, server: unusedRedis },
    'restore',
    join(backups, readdirSync(backups)[0]!),
    '--yes',
  );
  assert.deepEqual(await readAll(other.database, 'dev', 'demo'), expected);
  await database.query(`UPDATE archive_unused_objects SET since = since - interval '31 days'`);
  await deleteUnusedObjects({ database, objects }, 30);
  assert.equal(all.length, 4);
  for (const object of all) await assert.rejects(objects.get(object, { start: 0, bytes: 1 }), /does not exist/);
});

test('the jobs service reports a failure, and archives once its key is right', { skip }, async () => {
  await using stores = await openWorkerStores();
  const { database, databaseUrl, server } = stores;
  await createReadingsStore(database).store(aroundMidnight('dev'));
  const settings = {
    DATABASE_URL: databaseUrl,
    REDIS_URL: server.url,
    TELLTALE_API_KEY_RING: KeyRing.createKey('test'),
    TELLTALE_ARCHIVE_URL: seaweed.url,
    TELLTALE_JOBS_ARCHIVE_AFTER_DAYS: '8',
  };
  await using jobs = await startService('jobs', { settings: { ...settings, TELLTALE_ARCHIVE_URL: withWrongKey() } });
  await eventually(async () =>
    assert.match(await (await fetch(`${jobs.adminUrl}/metrics`)).text(), /^archive_failing\S* 1$/m),
  );
  assert.equal(await countTableRows(database, 'chunks', 'dev'), 5);
  await jobs.stop();
  await using _repaired = await startService('jobs', { settings });
  await eventually(async () => assert.equal(await countTableRows(database, 'chunks', 'dev'), 0));
});

test('the API, SQL and the report agree with a plain list after voids on archived days', { skip }, async () => {
  await using api = await openApi();
  const token = await api.signInAs({ handle: 'root', role: 'admin' });
  const settle = (database: Pool) => archive(database);
  await checkVoidHistories(api, token, {
    name: 'archive',
    midnightMs: MIDNIGHT_US / 1000,
    hasChunks: true,
    settle,
    isArchived: true,
  });
  assert.ok((await listObjects(api.stores.database)).length > 0);
});
