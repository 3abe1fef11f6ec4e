import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Redis as RedisClient } from 'ioredis';
import type { Pool } from 'pg';
import { toDeadLetterStreamFields } from '../../../contracts/redis/dead-letter.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { shardOf } from '../../../contracts/redis/shard.ts';
import { enableDevice, updateDevice } from '../../../control/fleet/devices/change-device.ts';
import { registerDevices } from '../../../control/fleet/devices/register-devices.ts';
import { replaceHardware } from '../../../control/fleet/enrolment/replace-hardware.ts';
import { eraseDevice, previewErasure } from '../../../control/fleet/erasure/erase-device.ts';
import { buildReport } from '../../../control/fleet/records/build-report.ts';
import { reviewReport } from '../../../control/fleet/records/reviews.ts';
import { AlertStore } from '../../../control/alerting/alerts/alert-store.ts';
import type { Actor } from '../../../control/actor.ts';
import type { Stores } from '../../../control/stores.ts';
import { DAY_MS, HOUR_MS } from '../../../core/time/units.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { send } from '../../../testbed/protocol/raw-http.ts';
import { SignedDevice } from '../../../testbed/protocol/signed-device.ts';
import { encodePack, numberReading } from '../../../testbed/readings/packs.ts';
import { actorWith, ADMIN, refusalOf, valueOf } from '../../../testbed/registry/control.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { openDatabase } from '../../../testbed/stack/clients.ts';
import { packOf } from '../../support/admitted-packs.ts';
import { TestAlertLog } from '../../support/alert-log.ts';
import { runTelltale } from '../../support/command-line.ts';
import { readTransitions } from '../../support/detecting.ts';
import { postToIngest } from '../../support/embedded-platform.ts';
import { eventually } from '../../support/eventually.ts';
import { insertSite } from '../../support/insert-site.ts';
import { createReadingsStore } from '../../support/persisting.ts';
import { startPlatform } from '../../support/platform.ts';
import { openWorkerStores } from '../../support/worker-stores.ts';

const ID = 'test-board';
const REASON = { reason: '<b>Bench</b> test' };
const DEADLINE_MS = 40_000;

const dayOf = (ms: number): string => new Date(ms).toISOString().slice(0, 10);
const recentDays = () => ({ from: dayOf(Date.now() - DAY_MS), to: dayOf(Date.now()), time_zone: 'UTC' });

async function column(database: Pool, query: string): Promise<unknown[]> {
  return (await database.query<unknown[]>({ text: query, rowMode: 'array' })).rows.flat();
}

/** Searches every row of every table, so that a table that is added later cannot be forgotten. */
async function listTablesNaming(database: Pool, id: string): Promise<string[]> {
  const tables = await column(
    database,
    `SELECT relname::text FROM pg_class WHERE relnamespace = 'public'::regnamespace AND relkind IN ('r', 'p')
       AND NOT relispartition AND relname <> 'spatial_ref_sys' ORDER BY 1`,
  );
  const found: string[] = [];
  for (const table of tables.map(String)) {
    const { rowCount } = await database.query(`SELECT FROM ${table} x WHERE strpos(x::text, $1) > 0 LIMIT 1`, [id]);
    if (rowCount === 1) found.push(table);
  }
  return found;
}

/** The permanent keys whose name, fields or members have the id. Streams are trimmed by age. */
async function listKeysNaming(redis: Redis, id: string): Promise<string[]> {
  const found: string[] = [];
  for (const key of await redis.keys('*')) {
    if ((await redis.ttl(key)) !== -1) continue;
    const type = await redis.type(key);
    const fields = type === 'hash' ? await redis.hkeys(key) : [];
    const members = type === 'zset' ? await redis.zrange(key, '0', '-1') : [];
    if ([key, ...fields, ...members].some((name) => name.includes(id))) found.push(key);
  }
  return found;
}

test('an erasure that is killed halfway finishes after the restart, and a new device with the id inherits nothing', async () => {
  await using platform = await startPlatform();
  await using database = openDatabase(platform.stores.databaseUrl);
  const redis = new RedisClient(platform.stores.redisUrl);
  using _redis = { [Symbol.dispose]: () => redis.disconnect() };
  const stores: Stores = { database, redis };
  const [old, neighbour, successor] = [new SignedDevice(ID), new SignedDevice('neighbour'), new SignedDevice(ID)];
  const warm = { status: 'Actual', limit: 8, clear_limit: 7 };
  const mutes = [{ until: new Date(Date.now() + HOUR_MS).toISOString(), devices: [ID] }];
  await platform.register(async (registry) => {
    await registry.registerDevices([old.registration(), neighbour.registration()]);
    return await registry.applyRules([
      thresholdRule({ ...warm, id: 'own', scope: { metrics: ['temperature'], devices: [ID] } }),
      thresholdRule({ ...warm, id: 'shared', scope: { metrics: ['temperature'], devices: [ID, 'neighbour'] } }),
      thresholdRule({ ...warm, id: 'muted', limit: 500, scope: { metrics: ['temperature'] }, mutes }),
      thresholdRule({ ...warm, id: 'wet', scope: { metrics: ['humidity'] } }),
    ]);
  });
  const post = async (device: SignedDevice, records: object[]) => {
    const request = device.pack(records);
    const reply = await postToIngest(platform, () => request);
    assert.equal(reply.status, 202, reply.body);
    return request;
  };
  const recorded = await post(old, [
    { n: 'temperature', u: 'Cel', v: 999 },
    { n: 'humidity', u: '%RH', v: 90 },
  ]);
  await post(neighbour, [{ n: 'temperature', u: 'Cel', v: 4 }]);
  await eventually(async () => assert.equal(valueOf(await previewErasure(stores, ADMIN, ID)).alerts, 3));
  await eventually(async () => assert.equal((await column(database, 'SELECT value FROM readings')).length, 3));
  // More than one batch.
  for (let pack = 0; pack < 5; pack += 1) {
    const firstUs = (Date.now() - HOUR_MS) * 1000 + pack * 1000;
    const readings = Array.from({ length: 1000 }, (_, index) => numberReading('x', firstUs + index, index));
    await createReadingsStore(database).store([packOf({ device: ID, readings })]);
  }
  const shard = shardOf(ID, Number(await redis.get(redisKeys.shardCount)));
  for (const device of [ID, 'neighbour']) {
    const pack = encodePack({ device, readings: [numberReading('x', Date.now() * 1000, 1)] });
    const letter = toDeadLetterStreamFields({ reason: 'unit-conflict', entry: '1-0', error: '', pack });
    await redis.xadd(redisKeys.deadLetters(shard), '*', ...letter);
  }
  await eventually(async () => assert.equal(await redis.hexists(redisKeys.contacts(shard), ID), 1));
  valueOf(await updateDevice(stores, ADMIN, ID, { tags: ['bench'] }));
  valueOf(await replaceHardware(stores, ADMIN, ID));

  // The lock stops the erasure between the readings and their rollups.
  await using locking = openDatabase(platform.stores.databaseUrl);
  const blocker = await locking.connect();
  await blocker.query('BEGIN; LOCK readings_hour IN SHARE MODE');
  const urls = { DATABASE_URL: platform.stores.databaseUrl, REDIS_URL: platform.stores.redisUrl };
  const erase = ['devices', 'erase', ID, '--reason', REASON.reason];
  try {
    assert.match((await runTelltale(erase, urls)).stderr, /its alerts: 3\n.*alone: 1\n[^]*Add --yes/);
    assert.equal((await runTelltale([...erase, '--yes'], urls)).code, 0);
    await eventually(async () => {
      assert.deepEqual(await column(database, 'SELECT DISTINCT device_id FROM readings'), ['neighbour']);
    }, DEADLINE_MS);
    await platform.kill9('worker');
  } finally {
    await blocker.query('ROLLBACK');
    blocker.release();
  }
  assert.ok((await listTablesNaming(database, ID)).includes('devices'));
  for (const refused of [
    await registerDevices(stores, ADMIN, [successor.registration()]),
    await enableDevice(stores, ADMIN, ID, true),
    await eraseDevice(stores, ADMIN, ID, REASON),
  ]) {
    assert.equal(refusalOf(refused).code, 'device-erasing');
  }
  assert.match(
    (await runTelltale(['migrate', '--to', '0.6.0', '--dry-run'], urls)).stdout,
    /unfinished erasure of test-board/,
  );

  await platform.start('worker');
  await eventually(async () => {
    assert.deepEqual(await column(database, 'SELECT id FROM devices'), ['neighbour']);
    assert.deepEqual(await listKeysNaming(redis, ID), []);
  }, DEADLINE_MS);
  // `rules` has the earlier versions.
  assert.deepEqual(await listTablesNaming(database, ID), ['audit_entries', 'erased_devices', 'rules']);
  assert.deepEqual(await column(database, `SELECT DISTINCT id FROM rules ORDER BY 1`), ['muted', 'shared', 'wet']);
  assert.deepEqual(await column(database, 'SELECT value FROM readings'), [4]);
  assert.equal(await redis.xlen(redisKeys.deadLetters(shard)), 1);
  const ends = (await readTransitions(redis)).map(({ transition }) => `${transition.kind} ${transition.end_reason}`);
  assert.deepEqual(ends.slice(3), Array<string>(3).fill('cancelled unwatched'));
  const { stdout, stderr } = await runTelltale(['migrate', '--to', '0.6.0', '--dry-run'], urls);
  assert.match(stdout + stderr, /records of erased devices/);
  assert.doesNotMatch(stdout + stderr, /unfinished erasure/);

  assert.match(refusalOf(await registerDevices(stores, ADMIN, [old.registration()])).detail, /erased device/);
  await platform.register((registry) => registry.registerDevices([successor.registration()]));
  const port = Number(new URL(platform.ingestUrl).port);
  for (const request of [recorded, old.request(), old.request({ apiKey: successor.apiKey.text })]) {
    assert.equal((await send(port, request)).status, 401);
  }
  await post(successor, [
    { n: 'humidity', u: '%', v: 95 },
    { n: 'temperature', u: 'K', v: 300 },
  ]);
  await eventually(async () => {
    assert.deepEqual(await column(database, 'SELECT rule_id FROM alerts'), ['wet']);
    const [device] = valueOf(await buildReport(stores, ADMIN, { device: [ID], ...recentDays() })).devices;
    const metrics = device?.metrics.map(({ metric, unit, readings, max }) => [metric, unit, readings, max]);
    assert.deepEqual(metrics, [
      ['humidity', '%', 1, 95],
      ['temperature', 'K', 1, 300],
    ]);
    assert.deepEqual([device?.replacements, device?.mutes], [[], []]);
    assert.deepEqual(new Set(device?.metrics[1]?.limits.map(({ max }) => max)), new Set([500]));
  }, DEADLINE_MS);
});

test('a worker that has cached the metrics of an erased device stores those of its successor anew', async () => {
  await using stores = await openWorkerStores();
  const store = createReadingsStore(stores.database);
  const packWith = (key: string, unit: string) => ({
    ...packOf({ device: ID, readings: [numberReading('x', Date.now() * 1000, 1, unit)] }),
    key,
  });
  await store.store([packWith('old', 'Cel')]);
  await stores.database.query('DELETE FROM readings; DELETE FROM metrics');
  await store.store([packWith('new', 'Cel')]);
  assert.deepEqual(await column(stores.database, 'SELECT name FROM metrics'), ['x']);
});

test('a device with a review, a calibration or a quorum vote is not erased', async () => {
  await using stores = await openWorkerStores();
  const { database, redis } = stores;
  await new Registry(database).registerDevices([deviceRegistration(ID), deviceRegistration('plain')]);
  valueOf(await reviewReport(stores, ADMIN, { ...recentDays(), devices: [{ id: ID, digest: '0', metrics: [] }] }));
  await database.query(
    `INSERT INTO calibrations (device_id, metric_id, value_offset, calibrated_on, certificate, due_on, in_force_from, recorded_at, recorded_by)
     VALUES ($1, 1, 0.5, '2025-01-01', 'C-1', '2099-01-01', date_trunc('minute', now()) + interval '2 minutes', now(), 'operator:ana')`,
    [ID],
  );
  using alerts = new TestAlertLog(stores.server.url);
  const evidence = { rule_version: 1, readings: [{ device: ID, metric: 'x', time_us: 1, value: 1 }] };
  await alerts.append('raised', { rule: 'quake', rule_kind: 'quorum', subject: 'event', evidence });
  await new AlertStore(database).store(await readTransitions(redis));
  const { code, detail } = refusalOf(await eraseDevice(stores, ADMIN, ID, REASON));
  assert.equal(code, 'device-has-records');
  assert.match(detail, /1 report review, 1 calibration, 1 quorum vote\. Retire it instead/);
  assert.deepEqual(await column(database, 'SELECT id FROM devices WHERE disabled'), []);
});

test("reports that overlap an erased device's life list it within the caller's zones, and keep their digests", async () => {
  await using stores = await openWorkerStores();
  for (const site of ['north', 'south']) await insertSite(stores.database, site, site);
  const devices = [deviceRegistration(ID, { site: 'north' }), deviceRegistration('fridge', { site: 'south' })];
  await new Registry(stores.database).registerDevices(devices);
  const report = async (actor: Actor, query: object) =>
    valueOf(await buildReport(stores, actor, { ...recentDays(), ...query }));
  const earlier = { device: ['fridge'], from: dayOf(Date.now() - 3 * DAY_MS), to: dayOf(Date.now() - 2 * DAY_MS) };
  const { digest } = (await report(ADMIN, earlier)).devices[0]!;
  const north = actorWith({ role: 'admin', zones: ['north'] });
  const south = actorWith({ role: 'admin', zones: ['south'] });
  assert.equal(refusalOf(await eraseDevice(stores, south, ID, REASON)).code, 'not-found');
  const erased = valueOf(await eraseDevice(stores, north, ID, REASON)).result;
  assert.deepEqual([erased.id, erased.by, erased.reason, erased.zones], [ID, north.name, REASON.reason, ['north']]);

  assert.deepEqual((await report(ADMIN, { device: ['fridge'] })).erased_devices, [erased]);
  assert.deepEqual((await report(south, { device: ['fridge'] })).erased_devices, []);
  assert.deepEqual((await report(ADMIN, { zone: 'south' })).erased_devices, []);
  const { erased_devices: none, devices: unchanged } = await report(ADMIN, earlier);
  assert.deepEqual([none, unchanged[0]?.digest], [[], digest]);
  await stores.database.query(`UPDATE devices SET site = NULL WHERE id = $1`, [ID]);
  assert.deepEqual((await report(north, { zone: 'north' })).erased_devices, [erased]);

  valueOf(await updateDevice(stores, ADMIN, 'fridge', { site: 'north' }));
  const moved = valueOf(await eraseDevice(stores, north, 'fridge', REASON)).result;
  assert.deepEqual(moved.zones, ['north']);
  assert.deepEqual((await report(south, { zone: 'south' })).erased_devices, [{ ...moved, zones: ['south'] }]);
});
