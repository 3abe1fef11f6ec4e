/** What a power cut can leave in the data folder, and the way back. The tests share one installation, and build on each other. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { appendFile, copyFile, mkdir, readdir, readFile, rm, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { createProgram } from '../../cli/program.ts';
import { runCommandLine } from '../../cli/run-command-line.ts';
import { archivePathAt, listArchives } from '../../cli/system/backup/archive-folder.ts';
import { connectToDatabase } from '../../cli/system/backup/database.ts';
import type { HealthResponse } from '../../contracts/api/health.ts';
import { DAY_MS } from '../../core/time/units.ts';
import { DEADLINE_FACTOR_VARIABLES } from '../../platform/lifecycle/deadlines.ts';
import { openBackupStores } from '../../runtime/backup-stores.ts';
import { auditReadings } from '../../testbed/load/audit-readings.ts';
import { archiveOf, createScratchFolder, fails, succeeds } from '../support/backups.ts';
import { runHere } from '../support/command-line.ts';
import { ApiClient } from '../support/compat/api-client.ts';
import { Town } from '../support/compat/town.ts';
import { assertFinds, diagnose } from '../support/doctor.ts';
import { eventually } from '../support/eventually.ts';
import { HookReceiver } from '../support/hook-receiver.ts';
import { npmStart } from '../support/npm-start.ts';
import { findPlatformPorts } from '../support/platform-ports.ts';
import { startProgram, type ServiceSettings } from '../support/process.ts';

const scratch = await createScratchFolder();
const data = join(scratch.path, 'data');
const backups = join(data, 'backups');
const ports = await findPlatformPorts();
const settings = { ...ports, TELLTALE_DEV_DIR: data, TELLTALE_NOTIFIER_ALLOWED_NETWORKS: '127.0.0.1' };
const databaseUrl = `postgres://postgres@127.0.0.1:${ports['TELLTALE_DEV_POSTGRES_PORT']}/postgres`;
const nightly = join(scratch.path, 'nightly.backup');
let admin: ApiClient;
let town: Town;

const start = (changes: ServiceSettings = {}) => npmStart(['--no-sim', '--small'], { ...settings, ...changes });
const telltale = (args: readonly string[], changes: ServiceSettings = {}) =>
  runHere((io) => runCommandLine(args, io, createProgram(openBackupStores)), { ...settings, ...changes });

async function failureOfStart(): Promise<string> {
  await using program = await startProgram('scripts/start.js', ['--no-sim'], settings);
  assert.equal((await program.running.exited).code, 1);
  return program.running.lastLines(Infinity).join('\n');
}

async function assertWhole(): Promise<void> {
  await eventually(async () => {
    await town.assertIntact();
    const { lost, altered, duplicated } = await auditReadings(databaseUrl, town.network.acknowledged);
    assert.deepEqual({ lost, altered, duplicated }, { lost: 0, altered: 0, duplicated: 0 });
  });
}

async function backupFindings(): Promise<string> {
  const { findings } = await admin.call<HealthResponse>('GET', '/health');
  const about = findings.filter(({ code }) => code.startsWith('backup-'));
  return about.map(({ level, title, cause }) => `${level}: ${title}: ${cause}`).join('\n');
}

before(async () => {
  await using first = await start();
  admin = await new ApiClient(`http://127.0.0.1:${ports['TELLTALE_API_PORT']}`).signInByLink(first.output());
  town = new Town('town', admin, Number(ports['TELLTALE_INGEST_PORT']));
  await town.create(10);
  await town.network.shake();
  await assertWhole();
  await first.stop();
});

after(async () => {
  await town[Symbol.asyncDispose]();
  await scratch[Symbol.asyncDispose]();
});

test('a start makes up for a missed night, keeps three nightly backups, and leaves other archives alone', async () => {
  const requested = await archiveOf(telltale(['backup', backups, '--json']));
  const old = [2, 3, 4].map((days) => archivePathAt(backups, 'nightly', Date.now() - days * DAY_MS));
  for (const path of old) await copyFile(requested, path);
  await writeFile(`${archivePathAt(backups, 'nightly', Date.now() - DAY_MS)}.partial`, 'cut off');
  await using running = await start();
  await eventually(async () =>
    assert.match(await backupFindings(), /^info: the last backup is less than an hour old: .*on the same disk/),
  );
  const [newest, ...others] = (await listArchives(backups, 'nightly')).archives.map(({ path }) => path);
  assert.deepEqual(others, old.slice(0, 2));
  assert.ok(existsSync(requested));
  await copyFile(newest ?? '', nightly);
  await running.stop();
});

test('a nightly backup restores, whole, into an empty folder, where admins are told why the next one fails', async () => {
  const usb = join(scratch.path, 'usb');
  const elsewhere = { TELLTALE_DEV_DIR: join(scratch.path, 'empty'), TELLTALE_DEV_BACKUP_DIR: usb };
  await succeeds(telltale(['restore', nightly], elsewhere));
  await using unplugged = await start(elsewhere);
  await assertWhole();
  await using phone = await new HookReceiver().start();
  await admin.call('POST', '/channels', {
    id: 'phone',
    kind: 'webhook',
    name: 'Phone',
    url: phone.url,
    health_notices: true,
  });
  const notices = () => phone.posts.filter(({ body }) => body.includes('"health.notice"'));
  await eventually(() => assert.match(String(notices()[0]?.body), /nightly backup is failing.*usb is missing/));
  assert.ok(!existsSync(usb), 'the folder was created on the wrong disk');
  await unplugged.stop();

  await mkdir(usb);
  await copyFile(nightly, archivePathAt(usb, 'nightly', Date.UTC(2020, 0, 1)));
  const emptyFile = join(scratch.path, 'passphrase');
  await writeFile(emptyFile, '');
  await using failing = await start({ ...elsewhere, TELLTALE_BACKUP_PASSPHRASE_FILE: emptyFile });
  await eventually(async () =>
    assert.match(
      await backupFindings(),
      /^warning: the nightly backup is failing: .*empty file; the last good one is from 2020/,
    ),
  );
  await failing.stop();
  assert.equal(notices().length, 1);
});

test('doctor finds an index that a cut has emptied, and its repair keeps every reading', async () => {
  await using intact = await start({ TELLTALE_DEV_BACKUP_DIR: 'off' });
  await eventually(async () => assert.equal(await backupFindings(), ''));
  const index = await (async () => {
    await using database = await connectToDatabase(databaseUrl);
    const { rows } = await database.query<{ name: string; path: string }>(
      `SELECT indexrelid::regclass::text AS name, pg_relation_filepath(indexrelid) AS path FROM pg_index
       WHERE indrelid::regclass::text ~ '^(readings|chunks)_p' AND pg_relation_size(indrelid) > 0`,
    );
    return rows[0] ?? assert.fail('no partition has readings');
  })();
  await intact.stop();
  await truncate(join(data, 'pglite', index.path));

  await using damaged = await start();
  assertFinds(await diagnose(settings), 'damage', 'problem', {
    found: new RegExp(`is damaged: index ${index.name} `),
    fix: /run "telltale doctor --reindex"/,
  });
  assert.match((await telltale(['doctor', '--reindex'])).stdout, /ok +no damage was found/);
  await assertWhole();
  await damaged.stop();
});

test('an empty key ring is not replaced, and a backup brings it back', async () => {
  const path = join(data, 'key-ring');
  const ring = await readFile(path, 'utf8');
  await truncate(path);
  assert.match(await failureOfStart(), /key-ring is missing or empty, but the database has secrets[^]*--secrets-only/);
  assert.equal(await readFile(path, 'utf8'), '');
  await succeeds(telltale(['restore', nightly, '--secrets-only', '--secrets', data, '--yes']));
  assert.equal(await readFile(path, 'utf8'), ring);
});

test("a database without its log gives PostgreSQL's reason, and is restored despite stale locks", async () => {
  const log = join(data, 'pglite', 'pg_wal');
  for (const name of await readdir(log)) if (name.startsWith('0')) await rm(join(log, name));
  // After a reboot, another program has the pid of the run that lost power.
  const urls = { ingest_url: 'http://127.0.0.1:1', alerts_url: 'ws://127.0.0.1:1', redis_url: 'redis://127.0.0.1:1' };
  await writeFile(join(data, 'run.json'), JSON.stringify({ ...urls, pid: 1, database_url: databaseUrl }));
  await writeFile(join(data, 'start.lock'), '1');
  assert.match(
    await failureOfStart(),
    /cannot be opened: PANIC: could not locate a valid checkpoint[^]*telltale restore/,
  );

  await fails(telltale(['restore', nightly]), /Move it aside.*Add --yes/);
  assert.ok(existsSync(log));
  await succeeds(telltale(['restore', nightly, '--yes']));
  assert.equal((await readdir(data)).filter((name) => name.startsWith('pglite.damaged-')).length, 1);
  for (const name of ['pglite/postmaster.pid', 'tokens/jwks.json', 'redis-password'])
    await writeFile(join(data, name), '');
  const redisLogs = join(data, 'redis', 'appendonlydir');
  const redisLog = (await readdir(redisLogs)).find((name) => name.endsWith('.incr.aof')) ?? '';
  await appendFile(join(redisLogs, redisLog), Buffer.alloc(4096));
  await using running = await start();
  await assertWhole();
  await running.stop();
});

test('a first start outlasts a worker that is slower than its deadline', async () => {
  const hasty = { [DEADLINE_FACTOR_VARIABLES.projection]: '0', TELLTALE_DEV_DIR: join(scratch.path, 'slow') };
  await using running = await npmStart(['--small'], { ...settings, ...hasty });
  assert.match(running.output(), /demo +12 simulated sensors/);
});
