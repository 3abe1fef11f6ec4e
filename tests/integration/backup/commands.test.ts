import assert from 'node:assert/strict';
import { copyFile, mkdir, readdir, readFile, stat, truncate, utimes, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import { readArchive, writeArchive } from '../../../cli/system/backup/archive.ts';
import { connectToDatabase } from '../../../cli/system/backup/database.ts';
import { checkHealth } from '../../../cli/system/doctor/health-check.ts';
import { createMissingSecretFiles } from '../../../cli/system/installation/secret-files.ts';
import { parseInstallationRecord } from '../../../contracts/redis/installation-record.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { HealthMonitor } from '../../../control/system/health/monitor.ts';
import { describeFinding } from '../../../core/health/describe-finding.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { initOrVerifyShardCount } from '../../../platform/redis/check-redis.ts';
import { openRedis } from '../../../platform/redis/open-redis.ts';
import { compiledProgramPath } from '../../../runtime/settings/compiled.ts';
import { findPlatformPorts } from '../../support/platform-ports.ts';
import { archiveOf, createScratchFolder, fails, succeeds } from '../../support/backups.ts';
import { runTelltale } from '../../support/command-line.ts';
import { eventually } from '../../support/eventually.ts';
import { startProgram } from '../../support/process.ts';
import { IngestRegistry } from '../../support/ingest-registry.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { startRedisCluster } from '../../support/started-cluster.ts';
import { openWorkerStores } from '../../support/worker-stores.ts';

async function openInstallation() {
  const [stores, scratch] = await Promise.all([openWorkerStores(), createScratchFolder()]);
  const { database, redis } = stores;
  // Other connection names count as running services.
  await redis.client('SETNAME', 'test');
  const [backups, secrets] = [join(scratch.path, 'backups'), join(scratch.path, 'secrets')];
  await mkdir(secrets);
  const settings = { DATABASE_URL: stores.databaseUrl, REDIS_URL: stores.server.url };
  const telltale = (...args: string[]) => runTelltale(args, settings);
  return {
    database,
    redis,
    backups,
    secrets,
    settings,
    telltale,
    register: (status: 'Actual' | 'Exercise') =>
      new IngestRegistry(stores).register({ registration: () => deviceRegistration(status.toLowerCase(), { status }) }),
    backUp: (...args: string[]) => archiveOf(telltale('backup', backups, '--secrets', secrets, '--json', ...args)),
    /** Writes the same text to both stores and to the key ring. */
    write: async (text: string): Promise<void> => {
      await database.query(
        `INSERT INTO accounts (id, handle, name, role) VALUES ('a', 'ana', $1, 'admin') ON CONFLICT (id) DO UPDATE SET name = $1`,
        [text],
      );
      await redis.hset(redisKeys.pushSubscribers, 'id', text);
      await writeFile(join(secrets, 'key-ring'), text);
    },
    read: async () => [
      (await database.query<{ name: string }>('SELECT name FROM accounts')).rows[0]?.name,
      await redis.hget(redisKeys.pushSubscribers, 'id'),
      await readFile(join(secrets, 'key-ring'), 'utf8'),
    ],
    async [Symbol.asyncDispose]() {
      await using _scratch = scratch;
      await using _stores = stores;
    },
  };
}

test('a restore names the demo if that still runs', async () => {
  await using site = await openInstallation();
  const archive = await site.backUp();
  await site.redis.client('SETNAME', 'telltale-demo-requests');
  await fails(site.telltale('restore', archive, '--yes'), /including the demo.*docker compose stop demo/);
});

test('a restore changes nothing until the archive is sound and the user agrees, and can be repeated after a failure', async () => {
  await using site = await openInstallation();
  const [before, after] = [String.raw`Ana "(ñ)", \ {x}`, 'later'];
  await site.write(before);
  await site.database.query(`INSERT INTO proofs (link, looked_at) VALUES ('ingest', now() - interval '1 day')`);
  await site.redis.set(
    redisKeys.probe,
    JSON.stringify({ checked_ms: 1, links: [], write_failure: null, stream_only: false }),
  );
  await site.database.query(
    `INSERT INTO rollouts (id, change, batch_size, allow_quorum_gap) VALUES ('r', '{}', 1, false)`,
  );
  await site.database.query(
    `INSERT INTO erased_devices (device_id, zones, in_service_from, in_service_to, alerts, thumbprints, reason, erased_by)
     VALUES ('board', '{}', now(), now(), 0, '{key}', 'A test', 'operator:ana')`,
  );
  await site.register('Exercise');
  const { rows: metrics } = await site.database.query(
    `INSERT INTO metrics (device_id, metric_id, name, label, hidden, merged_into, merged_at)
     VALUES ('exercise', 1, 'tmp', NULL, true, 2, now()), ('exercise', 2, 'temp', $1, false, NULL, NULL) RETURNING *`,
    [before],
  );
  const [archive, truncated] = [await site.backUp(), await site.backUp()];
  await site.write(after);
  await site.database.query('DELETE FROM erased_devices');
  await site.database.query('DELETE FROM metrics');
  await site.redis.set(redisKeys.pushKey, after);
  await site.database.query('CREATE TABLE my_notes AS SELECT 1 AS kept');
  const { stderr } = await site.telltale('backup', site.backups);
  assert.match(stderr, /no key ring/);
  assert.deepEqual(stderr.match(/\w+(?= is left out)/g), ['my_notes']);
  const restore = (path: string, ...args: string[]) =>
    site.telltale('restore', path, '--secrets', site.secrets, ...args);

  await truncate(truncated, (await stat(truncated)).size - 1);
  await fails(restore(truncated, '--yes'), /is truncated/);
  await fails(
    restore(archive),
    /the database \w+ on .+, the data in Redis and .*key-ring with the backup of 2.* lost .* Add --yes/,
  );
  async function* asNewer() {
    for await (const record of readArchive(archive))
      yield record.type === 'schema' ? { ...record, migrations: [...record.migrations, '9999_later'] } : record;
  }
  await writeArchive(truncated, asNewer());
  await fails(restore(truncated, '--yes'), /is from a newer Telltale/);
  assert.deepEqual(await site.read(), [after, after, after]);

  await site.redis.acl('SETUSER', 'default', '-hset');
  await fails(restore(archive, '--yes'), /unfinished/).finally(() => site.redis.acl('SETUSER', 'default', '+@all'));
  await assert.rejects(initOrVerifyShardCount(site.redis, 16), /"telltale restore" has not finished/);
  await succeeds(restore(archive, '--yes'));
  assert.deepEqual(await site.read(), [before, before, before]);
  assert.equal(await site.redis.get(redisKeys.pushKey), null);
  assert.deepEqual((await site.database.query('SELECT state FROM rollouts')).rows, [{ state: 'paused' }]);
  assert.deepEqual((await site.database.query('SELECT * FROM metrics ORDER BY metric_id')).rows, metrics);
  const erased = await site.database.query('SELECT device_id, thumbprints FROM erased_devices');
  assert.deepEqual(erased.rows, [{ device_id: 'board', thumbprints: ['key'] }]);
  const codes = (await new HealthMonitor(site).report()).findings.map(({ code }) => code);
  assert.deepEqual(
    codes.filter((code) => /probed|link/.test(code)),
    ['not-probed'],
  );
  assert.match((await readdir(site.secrets)).join(), /^key-ring,key-ring\.replaced-\d+$/);
  await site.database.query('DROP TABLE my_notes');
  await initOrVerifyShardCount(site.redis, 16);
});

test('only a successful backup rotates, and a failed or overdue scheduled one is a finding', async () => {
  await using site = await openInstallation();
  const readFindings = async (): Promise<string> =>
    (await new HealthMonitor(site).report()).findings
      .filter(({ code }) => code.startsWith('backup'))
      .map((finding) => `${finding.code}: ${describeFinding(finding).cause}`)
      .join();
  const scheduled = ['--keep', '2', '--every', '1d'];
  const failing = ['backup', site.backups, '--secrets', join(site.secrets, 'missing')];
  await fails(site.telltale(...failing), /missing.*check the path/);
  assert.equal(await readFindings(), '');

  await site.backUp(...scheduled);
  await writeFile(join(site.backups, 'notes.txt'), '');
  const kept = [await site.backUp(...scheduled), await site.backUp(...scheduled)].map((path) => basename(path));
  assert.equal(await readFindings(), '');
  const checks = await checkHealth(site.database, site.settings.REDIS_URL, 0);
  assert.equal(checks.find(({ check }) => check === 'backups')?.level, 'ok');
  await fails(site.telltale(...failing, '--keep', '1', '--every', '1d'), /missing/);
  assert.deepEqual((await readdir(site.backups)).sort(), ['notes.txt', ...kept]);
  await site.backUp();
  assert.match(await readFindings(), /^backup-failed: .*missing.*the last good one is from/);

  const makeOverdue = async (hours = 37): Promise<void> => {
    const { backup } = parseInstallationRecord(await site.redis.hgetall(redisKeys.installation));
    const checkedMs = Date.now() - hours * 3_600_000;
    await site.redis.hset(redisKeys.installation, 'backup', JSON.stringify({ ...backup, checkedMs }));
  };
  await site.backUp(...scheduled);
  await makeOverdue();
  assert.match(await readFindings(), /^backup-stale: the last scheduled backup/);
  // Recorded while the clock was years ahead.
  await makeOverdue(-80_000);
  assert.match(await readFindings(), /^backup-stale/);
  await site.backUp('--every', 'off');
  assert.equal(await readFindings(), '');

  // The lock makes the first backup of a new schedule hang.
  await using blocker = await connectToDatabase(site.settings.DATABASE_URL);
  await blocker.query('BEGIN; LOCK TABLE places');
  const hanging = site.backUp(...scheduled);
  await eventually(async () => assert.equal(await site.redis.hexists(redisKeys.installation, 'backup'), 1));
  assert.equal(await readFindings(), '');
  await makeOverdue();
  assert.equal(await readFindings(), 'backup-stale: no scheduled backup has finished');
  await blocker.query('COMMIT');
  await hanging;
  assert.equal(await readFindings(), '');
});

test('a slip in the passphrase or the folder is an error or a warning', async () => {
  await using site = await openInstallation();
  const [name, empty] = ['TELLTALE_BACKUP_PASSPHRASE', join(site.secrets, 'empty')];
  await writeFile(empty, '\n');
  const backUp = (settings: Record<string, string>, folder = site.backups) =>
    runTelltale(['backup', folder], { ...site.settings, ...settings });
  await fails(backUp({ TELLTALE_BACKUP_PASSWORD: 'abc' }), /PASSWORD: no such setting; did you mean \w+PASSPHRASE/);
  await fails(backUp({ [`${name}_FILE`]: empty }), /names an empty file/);
  await fails(backUp({}, empty), /empty: not a directory; check the path/);
  await fails(backUp({}, '/proc/nope/x'), /telltale: \/proc/);
  await assert.rejects(stat(site.backups));
  assert.match((await backUp({ [name]: '' })).stderr, /warning: .* not encrypted/);
  assert.match((await backUp({ [name]: 'a' })).stderr, /warning: .* is short/);
  const inData = { [name]: 'kept in another building', TELLTALE_DEV_DIR: site.secrets };
  assert.match((await backUp(inData, join(site.secrets, 'a/b'))).stderr, /warning: .* would be lost with it/);
  assert.doesNotMatch((await backUp(inData, `${site.secrets}2`)).stderr, /PASSPHRASE|would be lost/);
});

test('rotation spares archives with another passphrase or key ring', async () => {
  await using site = await openInstallation();
  const backUp = async (ring: string, passphrase = '') => {
    await writeFile(join(site.secrets, 'key-ring'), ring);
    const args = ['backup', site.backups, '--secrets', site.secrets, '--keep', '1', '--json'];
    return basename(await archiveOf(runTelltale(args, { ...site.settings, TELLTALE_BACKUP_PASSPHRASE: passphrase })));
  };
  const spared = [await backUp('first\n', 'secret'), await backUp('first\n')];
  await backUp('other\n');
  const rotated = await backUp('newer\nother\n');
  assert.deepEqual((await readdir(site.backups)).sort(), [...spared, rotated]);
});

test('an archive from the future neither delays the schedule nor displaces a real one', async () => {
  await using site = await openInstallation();
  const [real, future] = [await site.backUp(), join(site.backups, 'telltale-21361229T030000.000Z.backup')];
  await copyFile(real, future);
  await utimes(future, new Date('2136-12-29'), new Date('2136-12-29'));
  const { stdout, stderr } = await site.telltale('backup', site.backups, '--secrets', site.secrets, '--keep', '2');
  assert.doesNotMatch(stdout, /Deleted/);
  assert.match(stderr, /warning: .*21361229.* is dated in the future/);

  // Only the name of an archive tells its age: a file server's clock may be wrong.
  await utimes(real, new Date('2136-12-29'), new Date('2136-12-29'));
  const args = ['backup', site.backups, '--secrets', site.secrets, '--repeat', '--every', '1s', '--keep', '1'];
  await using program = await startProgram('cli/main.js', args, site.settings);
  await eventually(() => assert.ok(program.running.lastLines(Infinity).includes(`Deleted ${real}.`), 'no rotation'));
  await stat(future);
});

test('real devices without a backup schedule are a warning, until one runs or the check is turned off', async () => {
  await using site = await openInstallation();
  const readCheck = async (): Promise<string> =>
    (await checkHealth(site.database, site.settings.REDIS_URL, 0))
      .flatMap(({ check, level, found }) => (check === 'backups' ? `${level}: ${found}` : []))
      .join();
  await site.register('Exercise');
  assert.equal(await readCheck(), '');
  await site.register('Actual');
  await site.backUp();
  assert.match(await readCheck(), /^warning: no backup is scheduled/);

  // The newest archive is recent, so this only waits.
  const waiting = await startProgram(
    'cli/main.js',
    ['backup', site.backups, '--repeat', '--every', '1d'],
    site.settings,
  );
  await eventually(async () => assert.match(await readCheck(), /^ok: backups are scheduled/)).finally(() =>
    waiting[Symbol.asyncDispose](),
  );
  const [archive = ''] = await readdir(site.backups);
  await succeeds(site.telltale('restore', join(site.backups, archive), '--secrets', site.secrets, '--yes'));
  assert.match(await readCheck(), /^ok: backups are scheduled/);
  await succeeds(site.telltale('backup', '--every', 'off'));
  assert.match(await readCheck(), /^ok: backups are not monitored/);
  assert.equal((await readdir(site.backups)).length, 1);
  await fails(site.telltale('backup'), /folder/);
});

test('--repeat goes on after a failure', async () => {
  await using site = await openInstallation();
  const late = join(site.secrets, 'late');
  const args = ['backup', site.backups, '--secrets', late, '--repeat', '--every', '1s', '--keep', '1'];
  await using program = await startProgram('cli/main.js', args, site.settings);
  const output = (): string => program.running.lastLines(Infinity).join('\n');
  await eventually(() => assert.match(output(), /will be retried/));
  await mkdir(late);
  await eventually(() => assert.match(output(), /Deleted/));
});

test('--repeat waits for the first migration of a new installation, instead of failing', async () => {
  await using site = await openInstallation();
  await site.database.query('ALTER TABLE schema_migrations RENAME TO not_yet');
  const countSessions = async () =>
    Number(
      (
        await site.database.query<{ sessions: string }>(
          'SELECT sessions FROM pg_stat_database WHERE datname = current_database()',
        )
      ).rows[0]?.sessions,
    );
  const before = await countSessions();
  const args = ['backup', site.backups, '--secrets', site.secrets, '--repeat', '--every', '1d'];
  await using program = await startProgram('cli/main.js', args, site.settings);
  await eventually(async () => assert.ok((await countSessions()) > before, 'it has not looked yet'));
  await site.database.query('ALTER TABLE not_yet RENAME TO schema_migrations');
  await eventually(() => assert.match(program.running.lastLines(Infinity).join('\n'), /^Wrote /m));
  assert.doesNotMatch(program.running.lastLines(Infinity).join(), /failed/);
});

test('Redis is restored into a cluster, and backed up from it, without the entries that are already stored', async () => {
  await using site = await openInstallation();
  await using cluster = await startRedisCluster();
  const logs = [0, 1, 2, 3].map(redisKeys.readings);
  for (const log of logs) {
    for (const id of ['1-0', '2-0', '3-0']) await site.redis.xadd(log, id, 'pack', Buffer.from([255, 0]));
    await site.redis.xgroup('CREATE', log, 'persist', '0');
    await site.redis.xreadgroup('GROUP', 'persist', 'shard', 'COUNT', 2, 'STREAMS', log, '>');
    await site.redis.xack(log, 'persist', '1-0');
  }
  await site.redis.zadd(redisKeys.blocksEnd, 1.5, 'a', 2, 'b');
  await site.redis.set(redisKeys.requestState('r'), 'done', 'EX', 3600);
  await site.redis.set(redisKeys.downtimeNotice('cut'), '', 'EX', 3600);
  const states = {
    'state:a|d': JSON.stringify({ kind: 'deviation' }),
    'state:b|d': JSON.stringify({ kind: 'threshold' }),
  };
  await site.redis.hset(redisKeys.detect(0), states);
  const onCluster = (...args: string[]) => runTelltale(args, { ...site.settings, REDIS_URL: cluster.url });
  await succeeds(onCluster('restore', await site.backUp(), '--yes'));
  await succeeds(site.telltale('restore', await archiveOf(onCluster('backup', site.backups, '--json')), '--yes'));

  for (const log of logs) {
    const entries = (await site.redis.xrangeBuffer(log, '-', '+')).map(
      ([id, [, pack]]) => `${String(id)} ${pack?.toString('hex')}`,
    );
    assert.deepEqual(entries, ['2-0 ff00', '3-0 ff00']);
  }
  assert.equal(await site.redis.zscore(redisKeys.blocksEnd, 'a'), '1.5');
  assert.ok((await site.redis.ttl(redisKeys.requestState('r'))) > 0);
  assert.equal(await site.redis.get(redisKeys.downtimeNotice('cut')), '', 'a restore repeats no notice of a power cut');
  assert.deepEqual(await site.redis.hkeys(redisKeys.detect(0)), ['state:a|d']);
  const service = openRedis(
    { url: cluster.url, name: 'worker', mode: 'offline-queue' },
    createLogger('test', 'silent'),
  );
  await service.get(redisKeys.shardCount);
  await fails(onCluster('restore', await site.backUp(), '--yes'), /is running/).finally(() => service.disconnect());
});

test('an archive of PostgreSQL goes into a stopped npm start installation, and comes back from it', async () => {
  await using site = await openInstallation();
  await site.write('before');
  await writeFile(join(site.secrets, 'settings.env'), `DATABASE_URL=${site.settings.DATABASE_URL}\n`);
  await mkdir(join(site.secrets, 'tokens'));
  await writeFile(join(site.secrets, 'tokens', 'note'), '');
  const data = join(site.secrets, '..', 'data');
  const settings = { ...(await findPlatformPorts()), TELLTALE_DEV_DIR: data };
  const embedded = (...args: string[]) =>
    runTelltale(args, settings, { program: compiledProgramPath('scripts/backup.js') });
  await succeeds(embedded('restore', await site.backUp()));
  assert.match(await readFile(join(data, 'settings.env'), 'utf8'), /^# DATABASE_URL/);
  assert.equal((await stat(join(data, 'tokens'))).mode & 0o777, 0o700);
  await site.write('after');
  const archive = await archiveOf(embedded('backup', site.backups, '--json'));
  const { stderr } = await site.telltale('restore', archive, '--secrets', site.secrets, '--yes');
  assert.match(stderr, /settings\.env stays, but differs/);
  assert.deepEqual(await site.read(), ['before', 'before', 'before']);
});

test("restored secrets of the API give every service of a new installation the old keys, and new servers' passwords", async () => {
  await using site = await openInstallation();
  const [old, fresh] = [join(site.secrets, 'old'), join(site.secrets, 'new')];
  await createMissingSecretFiles(old);
  const archive = await site.backUp('--secrets', join(old, 'api'));
  await succeeds(runTelltale(['restore', archive, '--secrets', join(fresh, 'api'), '--secrets-only'], {}));
  assert.equal((await stat(join(fresh, 'api'))).mode & 0o777, 0o700);
  await createMissingSecretFiles(fresh);
  const describe = async (...path: string[]) => {
    const { uid, mode } = await stat(join(...path));
    return [uid, mode & 0o444, await readFile(join(...path), 'utf8')];
  };
  for (const path of [
    'api/key-ring',
    'notifier/key-ring',
    'api/service-keys/k1',
    'broadcaster/service-keys/k1',
    'notifier/service-keys/k1',
    'api/tokens/signing-key.json',
    'tokens/signing-key.json',
    'tokens/jwks.json',
  ])
    assert.deepEqual(await describe(fresh, path), await describe(old, path), path);
  assert.equal(
    await readFile(join(fresh, 'api/database-url'), 'utf8'),
    await readFile(join(fresh, 'notifier/database-url'), 'utf8'),
  );
});
