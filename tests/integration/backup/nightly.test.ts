import assert from 'node:assert/strict';
import { mkdir, readdir, truncate, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import { archivePathAt } from '../../../cli/system/backup/archive-folder.ts';
import { connectToDatabase } from '../../../cli/system/backup/database.ts';
import { recordNightlyBackups } from '../../../cli/system/backup/schedule-record.ts';
import { HealthMonitor } from '../../../control/system/health/monitor.ts';
import { readFreeBytes } from '../../../platform/files/free-space.ts';
import { GAVE_WAY_EXIT_CODE, GIVE_WAY_FLAG } from '../../../runtime/backup/nightly-contract.ts';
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

test('a nightly backup gives way to an alert that is raised meanwhile, and leaves no file', async () => {
  await using stores = await openWorkerStores();
  await using scratch = await createScratchFolder();
  using alerts = new TestAlertLog(stores.server.url);
  await using blocker = await connectToDatabase(stores.databaseUrl);
  await blocker.query('BEGIN; LOCK TABLE schema_migrations');
  await using backup = await startNightly(stores, scratch.path, GIVE_WAY_FLAG);
  await eventually(async () => assert.match((await readdir(scratch.path)).join(), /\.partial$/));
  await alerts.raise(1);
  await blocker.query('ROLLBACK');
  assert.equal((await backup.running.exited).code, GAVE_WAY_EXIT_CODE);
  assert.deepEqual(await readdir(scratch.path), []);

  await using next = await startNightly(stores, scratch.path, GIVE_WAY_FLAG);
  assert.equal((await next.running.exited).code, 0, 'an alert from before the backup stops it');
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
