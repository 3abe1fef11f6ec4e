import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkHealth } from '../../../cli/system/doctor/health-check.ts';
import { DAY_MS } from '../../../core/time/units.ts';
import { loadWorkerConfig } from '../../../services/worker/config.ts';
import { createRetentionLoops } from '../../../services/worker/retention/retention-loops.ts';
import type { WorkerContext } from '../../../services/worker/worker-context.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { packOf } from '../../support/admitted-packs.ts';
import { fails, succeeds } from '../../support/backups.ts';
import { runTelltale } from '../../support/command-line.ts';
import { createReadingsStore } from '../../support/persisting.ts';
import { unheardObservers } from '../../support/worker-observers.ts';
import { openWorkerStores } from '../../support/worker-stores.ts';

const START_MS = Date.UTC(2026, 2, 10, 12);

test('after a jump of days, retention deletes nothing until the clock is corrected or an admin confirms it', async (t) => {
  await using stores = await openWorkerStores();
  const { database, redis } = stores;
  const settings = { DATABASE_URL: stores.databaseUrl, REDIS_URL: stores.server.url };
  const config = loadWorkerConfig({ ...settings, TELLTALE_WORKER_KEEP_READINGS_DAYS: '365' });
  const context = { ...unheardObservers(), config, redis, databases: { write: database }, activity: {}, shards: [] };
  const loops = createRetentionLoops(context as unknown as WorkerContext);
  await createReadingsStore(database).store([
    packOf({ device: 'dev-1', readings: [numberReading('x', START_MS * 1000, 1)] }),
  ]);
  await database.query('INSERT INTO storage_samples VALUES ($1, 1, false)', [new Date(START_MS)]);
  const now = t.mock.method(Date, 'now');
  const runOnDay = async (day: number) => {
    now.mock.mockImplementation(() => START_MS + day * DAY_MS);
    for (const { name, pass } of loops)
      if (name === 'retention' || name === 'aged rows') await pass(new AbortController().signal);
    const { rowCount: rows } = await database.query('SELECT FROM readings UNION ALL SELECT FROM storage_samples');
    const checks = await checkHealth(database, stores.server.url, 0);
    return { rows, isReported: checks.some(({ found }) => found.includes('until you confirm the date')) };
  };
  const untouched = { rows: 2, isReported: false };
  assert.deepEqual(await runOnDay(0), untouched);
  assert.deepEqual(await runOnDay(400), { rows: 2, isReported: true });
  assert.deepEqual(await runOnDay(401), { rows: 2, isReported: true });
  assert.deepEqual(await runOnDay(-30), untouched);
  assert.deepEqual(await runOnDay(1), untouched);

  await runOnDay(400);
  await fails(runTelltale(['retention', 'resume'], settings), /Is it now 2027-04-14 12:00 UTC\?.*--yes/);
  assert.deepEqual(await runOnDay(400), { rows: 2, isReported: true });
  assert.match(await succeeds(runTelltale(['retention', 'resume', '--yes', '--json'], settings)), /"resumed": ?true/);
  assert.deepEqual(await runOnDay(400), { rows: 0, isReported: false });
});
