/** What a power cut can leave in the data folder, and the way back. The tests share one installation, and build on each other. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { appendFile, readdir, readFile, rm, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { connectToDatabase } from '../../cli/system/backup/database.ts';
import { archiveOf, fails, succeeds } from '../support/backups.ts';
import { assertFinds, diagnose } from '../support/doctor.ts';
import { startProgram } from '../support/process.ts';
import { openSmallInstallation, type SmallInstallation } from '../support/small-installation.ts';

let installation: SmallInstallation;
let archive: string;
/** An index of readings, and its file. */
let index: { readonly name: string; readonly path: string };

before(async () => {
  installation = await openSmallInstallation();
  // Like a nightly backup, this one is made while Telltale runs.
  archive = await archiveOf(installation.telltale(['backup', join(installation.folder, 'backups'), '--json']));
  index = await findIndexOfReadings();
  await installation.firstRun.stop();
});
after(() => installation[Symbol.asyncDispose]());

async function findIndexOfReadings(): Promise<typeof index> {
  await using database = await connectToDatabase(installation.databaseUrl);
  const { rows } = await database.query<typeof index>(
    `SELECT indexrelid::regclass::text AS name, pg_relation_filepath(indexrelid) AS path FROM pg_index
     WHERE indrelid::regclass::text ~ '^(readings|chunks)_p' AND pg_relation_size(indrelid) > 0`,
  );
  return rows[0] ?? assert.fail('no partition has readings');
}

async function failureOfStart(): Promise<string> {
  await using program = await startProgram('scripts/start.js', ['--no-sim'], installation.settings);
  assert.equal((await program.running.exited).code, 1);
  return program.running.lastLines(Infinity).join('\n');
}

test('doctor finds an index that a cut has emptied, and its repair keeps every reading', async () => {
  const { data, settings, start, telltale, assertWhole } = installation;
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
  const { data, telltale } = installation;
  const path = join(data, 'key-ring');
  const ring = await readFile(path, 'utf8');
  await truncate(path);
  assert.match(await failureOfStart(), /key-ring is missing or empty, but the database has secrets[^]*--secrets-only/);
  assert.equal(await readFile(path, 'utf8'), '');
  await succeeds(telltale(['restore', archive, '--secrets-only', '--secrets', data, '--yes']));
  assert.equal(await readFile(path, 'utf8'), ring);
});

test("a database without its log gives PostgreSQL's reason, and is restored despite stale locks", async () => {
  const { data, databaseUrl, start, telltale, assertWhole } = installation;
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

  await fails(telltale(['restore', archive]), /Move it aside.*Add --yes/);
  assert.ok(existsSync(log));
  await succeeds(telltale(['restore', archive, '--yes']));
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
