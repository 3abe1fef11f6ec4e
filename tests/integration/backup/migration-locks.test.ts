/** A migration, a backup and long queries wait for each other, and storage and alerts go on meanwhile. */
import assert from 'node:assert/strict';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import type { Pool } from 'pg';
import { connectToDatabase, dumpDatabase } from '../../../cli/system/backup/database.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { hashForMosquitto } from '../../../platform/crypto/mosquitto-password.ts';
import { loadOrCreateSecret } from '../../../runtime/settings/secrets.ts';
import { writeBrokerLoginFiles } from '../../../services/broker-logins/write-logins.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { startProgram } from '../../../testbed/stack/program.ts';
import { appendPack } from '../../support/admitted-packs.ts';
import { archiveOf, createScratchFolder, fails, succeeds } from '../../support/backups.ts';
import { runTelltale } from '../../support/command-line.ts';
import { eventually } from '../../support/eventually.ts';
import { createLaterBuild, TEST_MIGRATION, type LaterBuild } from '../../support/later-build.ts';
import { PGBOUNCER, startPooler } from '../../support/pgbouncer.ts';
import { findPlatformPorts } from '../../support/platform-ports.ts';
import { createTestDatabase } from '../../support/postgres.ts';
import { NO_DISK_CHECK, startService } from '../../support/process.ts';
import { openWorkerStores, SHARD_COUNT, type WorkerStores } from '../../support/worker-stores.ts';

const START_DEADLINE_MS = 60_000;
const HOT = 99;
const WAITING = /waiting for a backup or another long transaction \(PostgreSQL pid \d/;
/** Holds a migration just before its commit, for as long as the table `gate` is locked. */
const GATE = `CREATE TABLE gate ();
  CREATE FUNCTION pass_gate() RETURNS trigger LANGUAGE plpgsql SET lock_timeout = 0 AS $$ BEGIN LOCK gate; RETURN NULL; END $$;
  CREATE CONSTRAINT TRIGGER gate AFTER INSERT ON schema_migrations INITIALLY DEFERRED
    FOR EACH ROW EXECUTE FUNCTION pass_gate()`;

let build: LaterBuild;
before(async () => {
  build = await createLaterBuild();
});
after(() => build[Symbol.asyncDispose]());

/** Returns the registry version. */
const registerDevices = (database: Pool, id: string): Promise<string> =>
  new Registry(database).registerDevices([deviceRegistration(id)]);

/** Stores with one rule, and the command line of the later build. No other test gets the database, as its schema changes. */
async function openStores() {
  const { url } = await createTestDatabase();
  const stores = await openWorkerStores(url);
  // Other connection names count as running services.
  await stores.redis.client('SETNAME', 'test');
  await new Registry(stores.database).applyRules([thresholdRule()]);
  const settings = { DATABASE_URL: url, REDIS_URL: stores.server.url, TELLTALE_SHARDS: String(SHARD_COUNT) };
  return Object.assign(stores, { settings, later: (...args: string[]) => build.run(args, settings) });
}

/** A new device sends one reading, which must be stored and raise a stored alert. */
async function assertStoresAndAlerts({ database, redis }: WorkerStores, device: string): Promise<void> {
  const version = await registerDevices(database, device);
  await eventually(async () => assert.equal(await redis.get(redisKeys.registryVersion), version), START_DEADLINE_MS);
  await appendPack(redis, { device, readings: [numberReading('x', Date.now() * 1000, HOT)] });
  await eventually(async () => {
    const { rows } = await database.query(
      'SELECT r.value, a.state FROM all_readings r JOIN alerts a ON a.subject = device_id WHERE device_id = $1',
      [device],
    );
    assert.deepEqual(rows, [{ value: HOT, state: 'active' }]);
  });
}

function untilLockWaiters({ database }: WorkerStores, count: number): Promise<void> {
  const sql = `SELECT FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'`;
  return eventually(async () => assert.equal((await database.query(sql)).rowCount, count));
}

/** A backup that has its locks and reads on when it is disposed of. */
async function startSlowBackup(url: string): Promise<AsyncDisposable> {
  const records = dumpDatabase(url);
  await records.next();
  return {
    [Symbol.asyncDispose]: async () => {
      let last;
      for await (const { type } of records) last = type;
      assert.equal(last, 'end');
    },
  };
}

const startLongQuery = async (url: string): Promise<AsyncDisposable> => {
  const client = await connectToDatabase(url);
  await client.query('BEGIN; TABLE alerts');
  return client;
};
for (const [holder, hold] of Object.entries({ backup: startSlowBackup, 'long query': startLongQuery })) {
  test(`a migration during a ${holder} stops neither storage nor alerts, and says once that it waits`, async () => {
    await using stores = await openStores();
    const { settings } = stores;
    await using _worker = await startService('worker', settings);
    let migrating;
    {
      await using _held = await hold(stores.databaseUrl);
      migrating = stores.later('migrate');
      await untilLockWaiters(stores, 1);
      await assertStoresAndAlerts(stores, 'first-attempt');
      await untilLockWaiters(stores, 0);
      await untilLockWaiters(stores, 1);
      await assertStoresAndAlerts(stores, 'later-attempt');
    }
    const output = await succeeds(migrating);
    assert.equal(output.split(WAITING).length, 2, output);
    assert.equal(output.split(`${TEST_MIGRATION} (UP)`).length, 2, output);
    assert.doesNotMatch(output, /error/i);
    await stores.database.query('TABLE shelves');
  });
}

test('npm start raises alerts while its migration waits for another, which waits for a backup', async () => {
  await using stores = await openStores();
  await using scratch = await createScratchFolder();
  const settings = {
    ...(await findPlatformPorts()),
    ...stores.settings,
    ...NO_DISK_CHECK,
    TELLTALE_DEV_DIR: scratch.path,
  };
  const args = ['--no-sim', '--small', '--exit-after', '1'];
  // The logins that an earlier start leaves.
  await mkdir(join(scratch.path, 'mosquitto'));
  const ingestHash = hashForMosquitto(await loadOrCreateSecret(scratch.path, 'mqtt-ingest-password'));
  await writeBrokerLoginFiles(join(scratch.path, 'mosquitto'), { ingestHash, devices: [] });
  {
    await using _worker = await startService('worker', stores.settings);
    await assertStoresAndAlerts(stores, 'before');
  }
  const backup = await startSlowBackup(stores.databaseUrl);
  const migrating = stores.later('migrate');
  await untilLockWaiters(stores, 1);
  await using start = await startProgram('scripts/start.js', args, { settings, tree: build.tree });
  const output = (): string => start.running.lastLines(Infinity).join('\n');
  {
    await using _backup = backup;
    await eventually(() => assert.match(output(), /waiting for another migration/), START_DEADLINE_MS);
    const transitions = await stores.redis.xlen(redisKeys.alerts);
    await appendPack(stores.redis, { device: 'before', readings: [numberReading('x', Date.now() * 1000, 0)] });
    await appendPack(stores.redis, { device: 'before', readings: [numberReading('x', Date.now() * 1000 + 1, HOT)] });
    await eventually(async () => {
      const added = (await stores.redis.xrange(redisKeys.alerts, '-', '+')).slice(transitions);
      assert.ok(
        added.some((entry) => /"raised"/.test(String(entry)) && /"before"/.test(String(entry))),
        output(),
      );
    }, START_DEADLINE_MS);
  }
  await succeeds(migrating);
  assert.equal((await start.running.exited).code, 0, output());
  await stores.database.query('TABLE shelves');
});

test('a backup that starts during a migration can be restored', async () => {
  await using stores = await openStores();
  await using scratch = await createScratchFolder();
  await registerDevices(stores.database, 'dev');
  await using gate = await connectToDatabase(stores.databaseUrl);
  await gate.query(GATE);
  await gate.query('BEGIN; LOCK gate');
  const migrating = stores.later('migrate');
  await untilLockWaiters(stores, 1);
  const backingUp = stores.later('backup', scratch.path, '--json');
  await untilLockWaiters(stores, 2);
  await gate.query('COMMIT');
  await succeeds(migrating);
  await succeeds(stores.later('restore', await archiveOf(backingUp), '--yes'));
  assert.deepEqual((await gate.query('SELECT id, shelf FROM devices')).rows, [{ id: 'dev', shelf: null }]);
});

test('a database with a later migration is not backed up', async () => {
  await using stores = await openStores();
  await using scratch = await createScratchFolder();
  await succeeds(stores.later('migrate'));
  await fails(runTelltale(['backup', scratch.path], stores.settings), /a newer Telltale/);
});

test('a migration through PgBouncer leaves no setting behind', { skip: PGBOUNCER === undefined }, async () => {
  await using stores = await openStores();
  await using pooler = await startPooler(stores.databaseUrl);
  await succeeds(build.run(['migrate'], { ...stores.settings, DATABASE_URL: pooler.url }));
  await stores.database.query('TABLE shelves');
  // Two open transactions get both of the server connections that the command used.
  await using first = await connectToDatabase(pooler.url);
  await using second = await connectToDatabase(pooler.url);
  for (const client of [first, second]) {
    await client.query('BEGIN');
    assert.deepEqual((await client.query('SHOW lock_timeout')).rows, [{ lock_timeout: '0' }]);
  }
});
