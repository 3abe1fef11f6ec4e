import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import type { Pool } from 'pg';
import { connectToDatabase } from '../../../cli/system/backup/database.ts';
import type * as backupDatabase from '../../../cli/system/backup/database.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type * as applying from '../../../control/alerting/rules/apply-rules.ts';
import type * as registering from '../../../control/fleet/devices/register-devices.ts';
import { ruleSchema, type Rule } from '../../../core/detection/rules/rule.ts';
import { hashForMosquitto } from '../../../platform/crypto/mosquitto-password.ts';
import { loadOrCreateSecret } from '../../../runtime/settings/secrets.ts';
import { parseStackSettings } from '../../../runtime/settings/settings.ts';
import { LocalStack } from '../../../runtime/stack.ts';
import { writeBrokerLoginFiles } from '../../../services/broker-logins/write-logins.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { buildRelease } from '../../../testbed/releases/build-release.ts';
import { PREVIOUS_RELEASE } from '../../../testbed/releases/releases.ts';
import { startProgram } from '../../../testbed/stack/program.ts';
import { appendPack } from '../../support/admitted-packs.ts';
import { archiveOf, createScratchFolder, fails, succeeds } from '../../support/backups.ts';
import { runTelltale } from '../../support/command-line.ts';
import {
  commandLineOf,
  createExpandedBuild,
  readSchema,
  TEST_MIGRATION,
  TEST_SETTING,
  type ExpandedBuild,
} from '../../support/compat/expanded-build.ts';
import { needs } from '../../support/compat/upgrade-checks.ts';
import { eventually } from '../../support/eventually.ts';
import { insertSite } from '../../support/insert-site.ts';
import { PGBOUNCER, startPooler } from '../../support/pgbouncer.ts';
import { findPlatformPorts } from '../../support/platform-ports.ts';
import { createEmptyDatabase } from '../../support/postgres.ts';
import { NO_DISK_CHECK, startService } from '../../support/process.ts';
import { openWorkerStores, SHARD_COUNT, type WorkerStores } from '../../support/worker-stores.ts';

const ROLL_BACK = ['migrate', '--to', PREVIOUS_RELEASE];
const START_DEADLINE_MS = 60_000;
const HOT = 99;
const WAITING = /waiting for a backup or another long transaction \(PostgreSQL pid \d/;
/** Holds a migration or rollback just before its commit, for as long as the table `gate` is locked. */
const GATE = `CREATE TABLE gate ();
  CREATE FUNCTION pass_gate() RETURNS trigger LANGUAGE plpgsql SET lock_timeout = 0 AS $$ BEGIN LOCK gate; RETURN NULL; END $$;
  CREATE CONSTRAINT TRIGGER gate AFTER INSERT OR DELETE ON schema_migrations INITIALLY DEFERRED
    FOR EACH ROW EXECUTE FUNCTION pass_gate()`;

let build: ExpandedBuild;
let release: string;

/** Only the release's own operations are sure to fit its schema. */
async function applyRules(database: Pool, rules: readonly Rule[], tree = release): Promise<void> {
  const own = (await import(join(tree, 'control/alerting/rules/apply-rules.js'))) as typeof applying;
  valueOf(await own.applyRules({ database }, ADMIN, rules));
}

/** Returns the registry version. */
async function registerDevices(database: Pool, ...ids: string[]): Promise<string> {
  const own = (await import(join(release, 'control/fleet/devices/register-devices.js'))) as typeof registering;
  const devices = ids.map((id) => deviceRegistration(id));
  return valueOf(await own.registerDevices({ database }, ADMIN, devices)).registryVersion;
}

/** Stores that a release has created, with one rule, and both versions' command lines. */
async function openReleasedStores(creator = release) {
  const { url } = await createEmptyDatabase();
  const stores = await openWorkerStores(url);
  // Other connection names count as running services.
  await stores.redis.client('SETNAME', 'test');
  const settings = { DATABASE_URL: url, REDIS_URL: stores.server.url, TELLTALE_SHARDS: String(SHARD_COUNT) };
  const released = commandLineOf(creator, settings);
  await succeeds(released('migrate'));
  await applyRules(stores.database, [thresholdRule()], creator);
  return Object.assign(stores, { settings, released, current: commandLineOf(build.tree, settings) });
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

/** The previous release's backup, which has its locks and reads on when it is disposed of. */
async function startSlowBackup(url: string): Promise<AsyncDisposable> {
  const { dumpDatabase } = (await import(join(release, 'cli/system/backup/database.js'))) as typeof backupDatabase;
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

describe(`migrations and ${PREVIOUS_RELEASE}`, await needs(PREVIOUS_RELEASE), () => {
  before(async () => {
    build = await createExpandedBuild();
    release = await buildRelease(PREVIOUS_RELEASE);
  });
  after(() => build[Symbol.asyncDispose]());

  test('it runs on the new schema, and after each rollback has its own, starts, backs up and restores', async () => {
    await using stores = await openReleasedStores();
    await using scratch = await createScratchFolder();
    const { database, databaseUrl, settings, released, current } = stores;
    const formula = { kind: 'formula', formula: '-x', inputs: { x: { metric: 'level' } }, when: 'above', limit: 0 };
    const named = { id: 'formula', version: 1, severity: 'Minor', headline: 'Negative', clear_limit: 0 };
    await applyRules(database, [thresholdRule(), ruleSchema.parse({ ...formula, ...named })]);
    let schema;
    {
      await using _worker = await startService('worker', settings, release);
      await assertStoresAndAlerts(stores, 'before');
      schema = await readSchema(databaseUrl);
      await succeeds(current('migrate'));
      await assertStoresAndAlerts(stores, 'beside');
      await fails(released('backup', scratch.path), /a newer Telltale/);
      await fails(current(...ROLL_BACK), /Telltale is running .* stop all its services/);
      const withEmptyRedis = commandLineOf(build.tree, {
        ...settings,
        REDIS_URL: new URL('/1', settings.REDIS_URL).href,
      });
      for (const flags of [[], ['--dry-run']])
        await fails(withEmptyRedis(...ROLL_BACK, ...flags), /running on this database .* check REDIS_URL/);
      assert.match(await succeeds(current(...ROLL_BACK, '--dry-run')), /no blockers.* to undo: 9000_shelves/);
      assert.notEqual(await readSchema(databaseUrl), schema);
    }
    assert.match(await succeeds(current(...ROLL_BACK)), /undone: 9000_shelves[^]* migrates the database up again/);
    assert.equal(await readSchema(databaseUrl), schema);
    assert.equal(await stores.redis.exists(redisKeys.registryVersion, redisKeys.registryNamedVersion), 0);
    assert.match(await succeeds(current(...ROLL_BACK)), /no migration to undo/);

    assert.match(await succeeds(current('migrate')), /9000_shelves \(UP\)/);
    await succeeds(current(...ROLL_BACK));
    assert.equal(await readSchema(databaseUrl), schema);
    await succeeds(released('migrate'));
    {
      await using _worker = await startService('worker', settings, release);
      await assertStoresAndAlerts(stores, 'after');
    }
    // The backup job is upgraded first, so the release must also restore this version's backup of the old schema.
    for (const telltale of [released, current]) {
      const archive = await archiveOf(telltale('backup', scratch.path, '--json'));
      await database.query('TRUNCATE readings');
      await succeeds(released('restore', archive, '--yes'));
      assert.deepEqual((await database.query(`SELECT value FROM calibrated_latest('beside', 'x')`)).rows, [
        { value: HOT },
      ]);
      const rules = await database.query(`SELECT definition->>'formula' AS text FROM rules WHERE id = 'formula'`);
      assert.deepEqual(rules.rows, [{ text: '-x' }]);
    }
  });

  test("blockers, a user's view and an unknown migration are named, and nothing changes", async () => {
    await using stores = await openReleasedStores();
    const { database, databaseUrl, redis, current } = stores;
    await succeeds(current('migrate'));
    await registerDevices(database, 'a', 'b');
    await database.query(`INSERT INTO shelves (name) VALUES ('top'); UPDATE devices SET shelf = 1;
      CREATE VIEW my_devices AS TABLE devices`);
    await redis.set(redisKeys.registryVersion, '1');
    const schema = await readSchema(databaseUrl);

    const blocked = await current(...ROLL_BACK);
    assert.equal(blocked.code, 1);
    assert.equal(
      blocked.stdout,
      'Blocked by device a: take it off its shelf\nBlocked by device b: take it off its shelf\n',
    );
    assert.deepEqual(await current(...ROLL_BACK, '--dry-run'), blocked);
    assert.match((await current(...ROLL_BACK, '--json')).stdout, /"rolled_back": ?false[^]*"object": ?"device a"/);
    await database.query('UPDATE devices SET shelf = NULL');
    await fails(current(...ROLL_BACK), /view my_devices depends on column shelf .*\nNothing was changed\. Drop/);
    await fails(runTelltale(ROLL_BACK, stores.settings), /newer Telltale .*9000_shelves.* with that version/);
    assert.equal(await readSchema(databaseUrl), schema);
    assert.equal(await redis.get(redisKeys.registryVersion), '1');

    await database.query(`DROP VIEW my_devices; CREATE VIEW my_value AS SELECT * FROM calibrated_latest('a', 'x')`);
    const { code, stderr } = await current(...ROLL_BACK);
    assert.deepEqual({ code, stderr }, { code: 0, stderr: 'warning: the rollback drops shelf top\n' });
    await database.query('TABLE my_value; TRUNCATE schema_migrations');
    await fails(current(...ROLL_BACK), /database is older than/);
    await database.query('DROP TABLE schema_migrations');
    await fails(current(...ROLL_BACK), /no Telltale tables: check DATABASE_URL/);
  });

  test('a setting with which the release would not start blocks the rollback, and its place is named', async () => {
    await using stores = await openReleasedStores();
    await using scratch = await createScratchFolder();
    const withSettings = (settings: Record<string, string>) =>
      commandLineOf(build.tree, { ...stores.settings, TELLTALE_DEV_DIR: scratch.path, ...settings })(...ROLL_BACK);
    const inEnvironment = await withSettings({ [TEST_SETTING]: '0' });
    assert.equal(inEnvironment.code, 1);
    assert.match(inEnvironment.stdout, /setting TELLTALE_SHELVES: remove it from the environment/);
    const file = join(scratch.path, 'settings.env');
    await writeFile(file, `${TEST_SETTING}=100\n`);
    assert.ok((await withSettings({})).stdout.includes(`remove it from ${file}`));
    await writeFile(file, 'TELLTALE_INGEST_LINGER_MS=100\n');
    await succeeds(withSettings({}));
  });

  test('a rollback to 0.6.0 checks the blockers of both releases, and undoes the migrations of both', async () => {
    await using stores = await openReleasedStores(await buildRelease('0.6.0'));
    const { database, databaseUrl, settings, current } = stores;
    const toOlder = ['migrate', '--to', '0.6.0'];
    const schema = await readSchema(databaseUrl);
    await fails(current(...ROLL_BACK), /database is older than 0\.7\.0/);
    await succeeds(current('migrate'));
    await registerDevices(database, 'a');
    await insertSite(database, 'barn', 'Barn');
    await database.query(`INSERT INTO shelves (name) VALUES ('top'); UPDATE devices SET shelf = 1`);
    const withSettings = commandLineOf(build.tree, {
      ...settings,
      TELLTALE_INGEST_LINGER_MS: '0',
      [TEST_SETTING]: '0',
    });
    const listBlockers = async (args: readonly string[]) =>
      Array.from((await withSettings(...args)).stdout.matchAll(/^Blocked by (.+?):/gm), ([, object]) => object);
    assert.deepEqual(await listBlockers(ROLL_BACK), [`setting ${TEST_SETTING}`, 'device a']);
    assert.deepEqual(await listBlockers(toOlder), [
      `setting ${TEST_SETTING}`,
      'setting TELLTALE_INGEST_LINGER_MS',
      'device a',
      'site barn',
    ]);

    await database.query(`UPDATE devices SET shelf = NULL; DELETE FROM zones WHERE id = 'barn'`);
    assert.match(await succeeds(current(...toOlder)), /undone: 9000_shelves, .*0090_.*, 0081_incidents\./);
    assert.equal(await readSchema(databaseUrl), schema);

    // One release at a time.
    await succeeds(current('migrate'));
    await succeeds(current(...ROLL_BACK));
    assert.match(await succeeds(current(...toOlder)), /undone: 0089_installation, .*, 0081_incidents\./);
    assert.equal(await readSchema(databaseUrl), schema);
  });

  test('a blocker that is committed while the rollback waits for its table still blocks it', async () => {
    await using stores = await openReleasedStores();
    await succeeds(stores.current('migrate'));
    await registerDevices(stores.database, 'late');
    await using writer = await connectToDatabase(stores.databaseUrl);
    await writer.query(`BEGIN; INSERT INTO shelves (name) VALUES ('top'); UPDATE devices SET shelf = 1`);
    const rollingBack = stores.current(...ROLL_BACK);
    await untilLockWaiters(stores, 1);
    await writer.query('COMMIT');
    assert.match((await rollingBack).stdout, /device late: take it off its shelf/);
    assert.deepEqual((await writer.query('SELECT shelf FROM devices')).rows, [{ shelf: 1 }]);
  });

  for (const [moment, table] of Object.entries({
    'inside a down section': 'devices',
    'between Redis and the commit': 'gate',
  })) {
    test(`a rollback that is killed ${moment} can be repeated`, async () => {
      await using stores = await openReleasedStores();
      const { databaseUrl, redis, settings, current } = stores;
      await using gate = await connectToDatabase(databaseUrl);
      await gate.query(GATE);
      const schema = await readSchema(databaseUrl);
      await succeeds(current('migrate'));
      await redis.set(redisKeys.registryVersion, '1');
      await gate.query(`BEGIN; LOCK ${table} IN ACCESS SHARE MODE`);
      await using rollback = await startProgram('cli/main.js', ROLL_BACK, { settings, tree: build.tree });
      await untilLockWaiters(stores, 1);
      await rollback.kill9();
      assert.equal(await redis.exists(redisKeys.registryVersion), table === 'gate' ? 0 : 1);
      await gate.query('COMMIT');

      await succeeds(current(...ROLL_BACK));
      assert.equal(await readSchema(databaseUrl), schema);
      assert.equal(await redis.exists(redisKeys.registryVersion), 0);
    });
  }

  const startLongQuery = async (url: string): Promise<AsyncDisposable> => {
    const client = await connectToDatabase(url);
    await client.query('BEGIN; TABLE alerts');
    return client;
  };
  for (const [holder, hold] of Object.entries({ backup: startSlowBackup, 'long query': startLongQuery })) {
    test(`a migration during a ${holder} stops neither storage nor alerts, and says once that it waits`, async () => {
      await using stores = await openReleasedStores();
      const { settings } = stores;
      await using _worker = await startService('worker', settings, release);
      let migrating;
      {
        await using _held = await hold(stores.databaseUrl);
        migrating = stores.current('migrate');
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
    await using stores = await openReleasedStores();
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
      await using _worker = await startService('worker', stores.settings, release);
      await assertStoresAndAlerts(stores, 'before');
    }
    const backup = await startSlowBackup(stores.databaseUrl);
    const migrating = stores.current('migrate');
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
    await using stores = await openReleasedStores();
    await using scratch = await createScratchFolder();
    await registerDevices(stores.database, 'dev');
    await using gate = await connectToDatabase(stores.databaseUrl);
    await gate.query(GATE);
    await gate.query('BEGIN; LOCK gate');
    const migrating = stores.current('migrate');
    await untilLockWaiters(stores, 1);
    const backingUp = stores.current('backup', scratch.path, '--json');
    await untilLockWaiters(stores, 2);
    await gate.query('COMMIT');
    await succeeds(migrating);
    await succeeds(stores.current('restore', await archiveOf(backingUp), '--yes'));
    assert.deepEqual((await gate.query('SELECT id, shelf FROM devices')).rows, [{ id: 'dev', shelf: null }]);
  });

  test(
    'an upgrade and a rollback through PgBouncer leave no setting behind',
    { skip: PGBOUNCER === undefined },
    async () => {
      await using stores = await openReleasedStores();
      const schema = await readSchema(stores.databaseUrl);
      await using pooler = await startPooler(stores.databaseUrl);
      const pooled = commandLineOf(build.tree, { ...stores.settings, DATABASE_URL: pooler.url });
      await succeeds(pooled('migrate'));
      await succeeds(pooled(...ROLL_BACK));
      assert.equal(await readSchema(stores.databaseUrl), schema);
      // Two open transactions get both of the server connections that the commands used.
      await using first = await connectToDatabase(pooler.url);
      await using second = await connectToDatabase(pooler.url);
      for (const client of [first, second]) {
        await client.query('BEGIN');
        assert.deepEqual((await client.query('SHOW lock_timeout')).rows, [{ lock_timeout: '0' }]);
      }
    },
  );

  test('the stopped embedded database is rolled back, and the release backs it up and restores it', async () => {
    await using scratch = await createScratchFolder();
    const settings = { ...(await findPlatformPorts()), TELLTALE_DEV_DIR: join(scratch.path, 'data') };
    const rollBack = () => runTelltale(ROLL_BACK, settings, { program: build.bin });
    const openEmbedded = async () => {
      const stack = new LocalStack(parseStackSettings(settings), () => undefined);
      const { databaseUrl, redisUrl } = await stack.startStores();
      const urls = { DATABASE_URL: databaseUrl, REDIS_URL: redisUrl };
      return { urls, [Symbol.asyncDispose]: () => stack.close().then(() => undefined) };
    };
    // pg_dump refuses a server of a newer major version.
    const catalogSql = `SELECT table_name || '.' || column_name FROM information_schema.columns WHERE table_schema = 'public'
      UNION ALL SELECT indexdef FROM pg_indexes WHERE schemaname = 'public'
      UNION ALL SELECT proname || md5(prosrc) FROM pg_proc WHERE pronamespace = 'public'::regnamespace ORDER BY 1`;
    await fails(rollBack(), /has no installation: set TELLTALE_DEV_DIR/);
    assert.ok(!existsSync(settings.TELLTALE_DEV_DIR));
    let catalog;
    {
      await using embedded = await openEmbedded();
      await using database = await connectToDatabase(embedded.urls.DATABASE_URL);
      const current = commandLineOf(build.tree, embedded.urls);
      await succeeds(commandLineOf(release, embedded.urls)('migrate'));
      catalog = (await database.query(catalogSql)).rows;
      await succeeds(current('migrate'));
      await database.query('CREATE VIEW my_devices AS TABLE devices');
      await fails(current(...ROLL_BACK), /view my_devices depends/);
      await database.query('DROP VIEW my_devices; SELECT is_shelved FROM alerts');
      assert.deepEqual((await database.query('SHOW lock_timeout')).rows, [{ lock_timeout: '0' }]);
    }
    assert.match(await succeeds(rollBack()), /undone: 9000_shelves/);
    const npmScript = { program: join(build.tree, 'bundles/scripts/migrate.js') };
    assert.match(await succeeds(runTelltale(['--to', PREVIOUS_RELEASE], settings, npmScript)), /no migration to undo/);

    await using embedded = await openEmbedded();
    await using database = await connectToDatabase(embedded.urls.DATABASE_URL);
    assert.deepEqual((await database.query(catalogSql)).rows, catalog);
    const released = commandLineOf(release, embedded.urls);
    await succeeds(released('restore', await archiveOf(released('backup', scratch.path, '--json')), '--yes'));
    assert.match(await succeeds(commandLineOf(build.tree, embedded.urls)('migrate')), /9000_shelves \(UP\)/);
  });
});
