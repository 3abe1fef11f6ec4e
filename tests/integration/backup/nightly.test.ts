import assert from 'node:assert/strict';
import { mkdir, readdir, truncate, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import { archivePathAt } from '../../../cli/system/backup/archive-folder.ts';
import { connectToDatabase } from '../../../cli/system/backup/database.ts';
import { recordNightlyBackups } from '../../../cli/system/backup/schedule-record.ts';
import { HealthMonitor } from '../../../control/system/health/monitor.ts';
import { readInstallationState } from '../../../control/system/health/read-pipeline-state.ts';
import type { ProcessSpec } from '../../../runtime/process/running-process.ts';
import { readFreeBytes } from '../../../platform/files/free-space.ts';
import { NightlyBackups } from '../../../runtime/backup/nightly-backups.ts';
import { parseStackSettings } from '../../../runtime/settings/settings.ts';
import { LocalStack } from '../../../runtime/stack.ts';
import { TestAlertLog } from '../../support/alert-log.ts';
import { createScratchFolder } from '../../support/backups.ts';
import { eventually } from '../../support/eventually.ts';
import { startProgram } from '../../support/process.ts';
import { openWorkerStores, type WorkerStores } from '../../support/worker-stores.ts';

const startNightly = (stores: WorkerStores, ...args: string[]) =>
  startProgram('runtime/backup/nightly-main.js', args, {
    DATABASE_URL: stores.databaseUrl,
    REDIS_URL: stores.server.url,
  });

test('a nightly backup that hangs gives way to an alert, which is no failure', async (t) => {
  await using stores = await openWorkerStores();
  await using scratch = await createScratchFolder();
  using alerts = new TestAlertLog(stores.server.url);
  const settings = { DATABASE_URL: stores.databaseUrl, REDIS_URL: stores.server.url, TELLTALE_DEV_DIR: scratch.path };
  const stack = new LocalStack(parseStackSettings(settings), () => undefined);
  const urls = await stack.startStores();
  // Gives the program the addresses that a whole start would put in its run file.
  const started = t.mock.method(stack, 'startUnsupervised', async ({ args }: ProcessSpec) => {
    return (await startNightly(stores, ...args.slice(1))).running;
  });
  const folder = join(scratch.path, 'backups');
  await mkdir(folder);
  await writeFile(archivePathAt(folder, 'nightly', 0), '');
  await alerts.raise(1);
  await using blocker = await connectToDatabase(stores.databaseUrl);
  await blocker.query('BEGIN; LOCK TABLE schema_migrations');
  const backups = new NightlyBackups(stack, { ...urls, databaseFolder: scratch.path });
  const pass = backups.pass(new AbortController().signal);
  await eventually(async () => assert.match((await readdir(folder)).join(), /\.partial$/));
  await alerts.raise(1);
  await pass;
  assert.equal((await (await started.mock.calls[0]?.result)?.exited)?.signal, 'SIGKILL');
  const { nightly } = await readInstallationState(stores.redis);
  assert.deepEqual([nightly?.failure, nightly?.holdsDatabase], [undefined, false]);
  await backups.pass(new AbortController().signal);
  assert.equal(started.mock.callCount(), 1, 'it is begun again at once');
  await stack.close();
});

test('a nightly backup that would fill the disk is not begun, and the last one stays', async () => {
  await using stores = await openWorkerStores();
  await using scratch = await createScratchFolder();
  const folder = join(scratch.path, 'backups');
  await mkdir(folder);
  const last = archivePathAt(folder, 'nightly', 0);
  // The file is sparse.
  await writeFile(last, '');
  await truncate(last, 2 * ((await readFreeBytes(folder)) ?? 0));
  await using backup = await startNightly(stores, folder);
  assert.equal((await backup.running.exited).code, 1);
  assert.match(backup.running.lastLines(1).join(), /backups has .+ free, and a backup needs /);
  assert.deepEqual(await readdir(folder), [basename(last)]);
});

test('a database that is busy with the nightly backup is not reported as down', async () => {
  await using stores = await openWorkerStores();
  const isReportedDown = async (holdsDatabase: boolean): Promise<boolean> => {
    await recordNightlyBackups(stores.redis, { folder: '/backups', isOnSameDisk: true, holdsDatabase });
    const { snapshot } = await new HealthMonitor({ redis: stores.redis, database: undefined }).report();
    return snapshot.platform.some(({ code }) => code === 'database-down');
  };
  assert.deepEqual([await isReportedDown(true), await isReportedDown(false)], [false, true]);
});
