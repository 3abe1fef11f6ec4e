import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { shardOf } from '../../../contracts/redis/shard.ts';
import { encodePack, numberReading } from '../../../testbed/readings/packs.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { appendEntry } from '../../support/admitted-packs.ts';
import { startBrokerWithLogins } from '../../support/broker-with-logins.ts';
import { runTelltale } from '../../support/command-line.ts';
import { buildOtherTime } from '../../../testbed/stack/other-time.ts';
import { assertFinds, diagnose, diagnoseWithoutWorker } from '../../support/doctor.ts';
import { eventually } from '../../support/eventually.ts';
import { installWithBinding } from '../../support/other-binding.ts';
import { createTestDatabase } from '../../support/postgres.ts';
import type { ServiceSettings, TestService } from '../../support/process.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { startWorkerProcess } from '../../support/worker-process.ts';
import { openWorkerStores, SHARD_COUNT, type WorkerStores } from '../../support/worker-stores.ts';

let stores: WorkerStores;
let worker: TestService;
/** Of a platform to which nothing is wrong. */
let healthy: ServiceSettings;
before(async () => {
  stores = await openWorkerStores();
  worker = await startWorkerProcess(stores.server.url, stores.databaseUrl);
  healthy = {
    REDIS_URL: stores.server.url,
    DATABASE_URL: stores.databaseUrl,
    TELLTALE_SHARDS: String(SHARD_COUNT),
    TELLTALE_BROADCASTER_PUBLIC: 'true',
  };
});
after(async () => {
  await worker[Symbol.asyncDispose]();
  await stores[Symbol.asyncDispose]();
});

test('a platform to which nothing is wrong is well, one line a check, and the exit code says so', async () => {
  // Cheaper to poll than doctor.
  await eventually(async () => assert.equal(await stores.redis.exists(redisKeys.detectLag(0)), 1));
  const { ok, checks } = await eventually(async () => {
    const diagnosis = await diagnose(healthy);
    const isDetecting = diagnosis.checks.some(({ check, level }) => check === 'detection' && level === 'ok');
    assert.ok(isDetecting, 'the worker has not begun');
    return diagnosis;
  });
  assert.ok(ok, JSON.stringify(checks));
  // It has no notifier, channel or rule yet.
  assert.deepEqual(
    checks
      .filter(({ check, level }) => level !== 'ok' && check !== 'binding')
      .map(({ level, found }) => `${level} ${found.split(':', 2).join(':')}`),
    [
      'warning unknown: the alert path is not checked',
      'warning setup step: no notification channel yet',
      'warning setup step: no rule for real alerts yet',
    ],
  );
  const { code, stdout } = await runTelltale(['doctor'], healthy);
  assert.equal(code, 0);
  for (const line of stdout.trimEnd().split('\n')) assert.match(line, /^(ok {7}|warning {2})\S/);
  assert.equal(stdout.trimEnd().split('\n').length, checks.length);
});

test('devices whose clocks are more than 10 s off are named, by doctor and in the list, while they are heard', async () => {
  const registry = new Registry(stores.database);
  const offsets = { 'right-1': 900, 'behind-1': 90_400, 'ahead-1': -12_000, 'silent-1': 90_000, 'border-1': 10_000 };
  for (const [device, offsetMs] of Object.entries(offsets)) {
    await registry.registerDevices([deviceRegistration(device)]);
    await stores.database.query(
      `INSERT INTO device_clocks (device_id, offset_ms, lowest_ms, highest_ms, samples_ms, envelopes, updated_at)
       VALUES ($1, $2, $2, $2, ARRAY[$2::int], 1, now() - $3 * interval '1 hour')`,
      [device, offsetMs, device === 'silent-1' ? 25 : 0],
    );
  }
  const found = /^device clocks are more than 10 s off: behind-1 90 s behind, ahead-1 12 s ahead$/;
  assertFinds(await diagnose(healthy), 'device-clocks', 'warning', { found, fix: /"telltale devices clocks"/ });
  const { code, stderr } = await runTelltale(['devices', 'list'], healthy);
  assert.equal(code, 0);
  assert.match(stderr, /^warning: device clocks .*: behind-1 90 s behind, ahead-1 12 s ahead; /);
  await stores.database.query('DELETE FROM device_clocks');
});

test('Redis is away, or refuses the login', async () => {
  const wrong = stores.server.url.replace(/:[^:@/]+@/, ':wrong@');
  const [away, refused] = await Promise.all([
    diagnose({ ...healthy, REDIS_URL: `redis://127.0.0.1:${await findFreePort()}` }),
    diagnose({ ...healthy, REDIS_URL: wrong }),
  ]);
  assertFinds(away, 'redis', 'problem', {
    found: /is unreachable: connect ECONNREFUSED/,
    fix: /start it, or correct REDIS_URL/,
  });
  assertFinds(refused, 'redis', 'problem', {
    found: /rejected the credentials: WRONGPASS/,
    fix: /correct the user and the password in REDIS_URL/,
  });
});

test('a Redis that evicts and keeps no file', async () => {
  const set = (...args: [string, string]) => stores.redis.call('config', 'set', ...args);
  await set('maxmemory-policy', 'allkeys-lru');
  await set('appendonly', 'no');
  try {
    const diagnosis = await diagnose(healthy);
    assertFinds(diagnosis, 'redis-settings', 'problem', {
      found: /evicts keys \(maxmemory-policy allkeys-lru\)/,
      fix: /Set "maxmemory-policy noeviction"/,
    });
    assertFinds(diagnosis, 'redis-settings', 'problem', { found: /no append-only file/, fix: /Set "appendonly yes"/ });
    await set('maxmemory-policy', 'noeviction');
    await set('appendonly', 'yes');
    await set('appendfsync', 'everysec');
    const milder = await diagnose(healthy);
    assert.ok(milder.ok);
    assertFinds(milder, 'redis-settings', 'warning', { found: /does not sync each write/, fix: /appendfsync always/ });
  } finally {
    await set('maxmemory-policy', 'noeviction');
    await set('appendonly', 'yes');
    await set('appendfsync', 'always');
  }
});

test('the database is away, or refuses the login', async () => {
  const away = `postgres://postgres@127.0.0.1:${await findFreePort()}/telltale`;
  assertFinds(await diagnose({ ...healthy, DATABASE_URL: away }), 'database', 'problem', {
    found: /is unreachable: connect ECONNREFUSED/,
    fix: /start it, or correct DATABASE_URL/,
  });
  const wrong = new URL(stores.databaseUrl);
  wrong.password = 'wrong';
  assertFinds(await diagnose({ ...healthy, DATABASE_URL: wrong.href }), 'database', 'problem', {
    found: /database authentication failed/,
    fix: /correct DATABASE_URL/,
  });
});

test('a database without our tables, one of an older version, and one without PostGIS', async () => {
  const empty = new URL(stores.databaseUrl);
  empty.pathname = '/postgres';
  const bare = await diagnose({ ...healthy, DATABASE_URL: empty.href });
  assertFinds(bare, 'migrations', 'problem', { found: /has no Telltale tables/, fix: /telltale migrate/ });
  assertFinds(bare, 'postgis', 'problem', {
    found: /PostGIS is not enabled in this database/,
    fix: /CREATE EXTENSION postgis/,
  });

  await using database = await createTestDatabase();
  const admin = stores.openDatabase(database.url);
  await admin.query(`DELETE FROM schema_migrations WHERE name = '0011_dashboard_indexes'`);
  await admin.query('DROP EXTENSION postgis CASCADE');
  const older = await diagnoseWithoutWorker({ ...healthy, DATABASE_URL: database.url });
  assertFinds(older, 'migrations', 'problem', { found: /missing: 0011_dashboard_indexes/, fix: /telltale migrate/ });
  assertFinds(older, 'postgis', 'problem', { found: /PostGIS is not enabled in/, fix: /CREATE EXTENSION postgis/ });
  await admin.query(
    `INSERT INTO schema_migrations (name, run_on) VALUES ('0011_dashboard_indexes', now()), ('9999_later', now())`,
  );
  assertFinds(await diagnoseWithoutWorker({ ...healthy, DATABASE_URL: database.url }), 'migrations', 'warning', {
    found: /newer version: 9999_later/,
    fix: /run the newest version/,
  });
});

test('a database of 0.7.0, which lacks the view of current rules, is reported as not migrated', async () => {
  await using database = await createTestDatabase();
  await stores
    .openDatabase(database.url)
    .query(`DROP VIEW current_rules; DELETE FROM schema_migrations WHERE name = '0091_current_rules'`);
  const diagnosis = await diagnoseWithoutWorker({ ...healthy, DATABASE_URL: database.url });
  assertFinds(diagnosis, 'migrations', 'problem', { found: /missing: 0091_current_rules/, fix: /telltale migrate/ });
});

test('a uWebSockets.js that is no native binding, and one that cannot be loaded: node:http serves', async () => {
  const sources = {
    'module.exports = { App: () => ({}) };': /is not the native binding/,
    "throw new Error('This version needs another glibc')": /cannot be loaded .*: This version needs another glibc/,
  };
  for (const [source, reason] of Object.entries(sources)) {
    await using installed = await installWithBinding(source);
    const { ok, checks } = await diagnose(healthy, installed);
    assert.ok(ok);
    assert.match(checks.find(({ check }) => check === 'binding')?.found ?? '', reason);
  }
});

test('the program that people run judges settings as the services do', async () => {
  assertFinds(await diagnose({ ...healthy, TELLTALE_INGEST_PORT: 'eighty' }, {}), 'settings', 'problem', {
    found: /TELLTALE_INGEST_PORT/,
    fix: /correct it/,
  });
});

test('our clock is further off than a device may be early', async () => {
  await using ahead = await buildOtherTime(45);
  const diagnosis = await diagnose({ ...healthy, ...ahead.environment }, {});
  const fix = /with NTP/;
  assertFinds(diagnosis, 'redis-clock', 'problem', { found: /clock of Redis is 4[45]\.\d s behind this machine/, fix });
  assertFinds(diagnosis, 'database-clock', 'problem', { found: /clock of the database is 4[45]\.\d s behind/, fix });
  await using little = await buildOtherTime(-5);
  const milder = await diagnose({ ...healthy, ...little.environment }, {});
  assert.ok(milder.ok);
  assertFinds(milder, 'redis-clock', 'warning', { found: /Redis is [45]\.\d s ahead of this machine/, fix });
});

test('dead letters wait', async () => {
  await appendEntry(stores.redis, 0, 'not a pack');
  await eventually(async () => assert.equal(await stores.redis.xlen(redisKeys.deadLetters(0)), 1));
  const diagnosis = await diagnose(healthy);
  assert.ok(diagnosis.ok);
  assertFinds(diagnosis, 'dead-letters', 'warning', {
    found: /^dead letters waiting to be replayed or discarded: 1/,
    fix: /telltale dlq list/,
  });
});

test('the broker is away, or refuses the login', async () => {
  const broker = await startBrokerWithLogins(stores.databaseUrl);
  const url = new URL(broker.running.url);
  try {
    url.username = '_ingest';
    url.password = 'wrong';
    assertFinds(await diagnose({ ...healthy, MQTT_URL: url.href }), 'broker', 'problem', {
      found: /rejected the credentials in MQTT_URL/,
      fix: /correct user and password in MQTT_URL/,
    });
  } finally {
    await broker[Symbol.asyncDispose]();
  }
  assertFinds(await diagnose({ ...healthy, MQTT_URL: url.href }), 'broker', 'problem', {
    found: /is unreachable: connect ECONNREFUSED/,
    fix: /start it, or correct MQTT_URL/,
  });
});

test('settings that no service starts with: another number of shards, an unknown name, and nobody who may listen', async () => {
  const { TELLTALE_BROADCASTER_PUBLIC: _public, ...closed } = healthy;
  const diagnosis = await diagnose({
    ...closed,
    TELLTALE_SHARDS: '8',
    TELLTALE_INGEST_PROT: '8080',
    TELLTALE_BROADCASTER_PORT: String(await findFreePort()),
  });
  assertFinds(diagnosis, 'shards', 'problem', {
    found: /data in 4 shards and TELLTALE_SHARDS is 8/,
    fix: /set TELLTALE_SHARDS=4/,
  });
  assertFinds(diagnosis, 'settings', 'problem', {
    found: /TELLTALE_INGEST_PROT is not a setting/,
    fix: /did you mean TELLTALE_INGEST_PORT\?/,
  });
  assertFinds(diagnosis, 'settings', 'problem', {
    found: /no client could subscribe/,
    fix: /TELLTALE_BROADCASTER_PUBLIC=true/,
  });
  assert.equal(diagnosis.checks.filter(({ check }) => check === 'settings').length, 2);
  const elsewhere = await diagnose(closed);
  assert.ok(elsewhere.ok);
  assertFinds(elsewhere, 'settings', 'warning', {
    found: /settings of the broadcaster are not here/,
    fix: /JWKS_PATH/,
  });
  const inPod = await diagnose({ ...closed, KUBERNETES_SERVICE_HOST: '127.0.0.1' });
  assert.deepEqual(
    inPod.checks.filter(({ check }) => ['settings', 'broker'].includes(check)).map(({ found }) => found),
    ["this pod's settings are valid"],
  );
});

test('no worker runs: nobody stores, nobody leads, nobody tells the services what has changed', async () => {
  await worker[Symbol.asyncDispose]();
  const shard = shardOf('dev-1', SHARD_COUNT);
  await stores.redis.del(redisKeys.readings(shard));
  const pack = encodePack({ device: 'dev-1', readings: [numberReading('x', Date.now() * 1000, 1)] });
  await stores.redis.xadd(redisKeys.readings(shard), `${Date.now() - 300_000}-0`, 'pack', pack);
  await new Registry(stores.database).registerDevices([deviceRegistration('dev-1')]);
  const diagnosis = await diagnoseWithoutWorker(healthy);
  assertFinds(diagnosis, 'leases', 'problem', { found: /no worker is running/, fix: /start a worker/ });
  assertFinds(diagnosis, 'backlog', 'problem', {
    found: /^1 message is waiting to be stored, the oldest for 3\d\d s/,
    fix: /start a worker/,
  });
  assertFinds(diagnosis, 'projection', 'problem', {
    found: /Redis has the registry at version \d+, but the database has version \d+/,
    fix: /start a worker/,
  });
  const withoutDatabase = await diagnoseWithoutWorker({
    ...healthy,
    DATABASE_URL: `postgres://127.0.0.1:${await findFreePort()}/x`,
  });
  assertFinds(withoutDatabase, 'backlog', 'problem', { found: /^1 message is waiting/, fix: /fix the database first/ });

  // As after a worker that could take the shards and nothing else.
  for (let each = 0; each < SHARD_COUNT - 1; each += 1) {
    const lease = { owner: 'somebody', token: '1', until: String(Date.now() + 60_000) };
    await stores.redis.hset(redisKeys.lease(each), lease);
  }
  const partial = await diagnoseWithoutWorker(healthy);
  assertFinds(partial, 'leases', 'problem', { found: /^no worker owns shards 3$/, fix: /worker logs/ });
  assertFinds(partial, 'leases', 'problem', { found: /no worker evaluates quorum rules/, fix: /worker logs/ });
});
