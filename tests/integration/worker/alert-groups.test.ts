import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Pool } from 'pg';
import {
  assertGroupsSaveWhatEachReads,
  createAlertLoops,
  listStoredAlerts,
  storeSeededAlerts,
} from '../../support/seeded-alerts.ts';
import { openWorkerStores } from '../../support/worker-stores.ts';

const SEED = Number(process.env['TELLTALE_TEST_SEED'] ?? 1);

/** The alerts that lack their excursion, and those that lack their evidence. */
async function listUnsaved(database: Pool): Promise<readonly (readonly string[])[]> {
  const alerts = await listStoredAlerts(database);
  return [alerts.filter(({ excursion }) => excursion === null), alerts.filter(({ copied }) => copied !== 'kept')].map(
    (unsaved) => unsaved.map(({ id }) => id),
  );
}

test('alerts that are saved together get the excursions and the evidence that each gets alone', async () => {
  await using stores = await openWorkerStores();
  const sensors = ['steady', 'fast', 'slow', 'contact', 'mixed', 'waveform', 'calibrated', 'backlog'] as const;
  await storeSeededAlerts(stores.database, sensors, SEED);
  await assertGroupsSaveWhatEachReads(stores.redis, stores.database);
});

test('alerts of ordinary sensors share their statements', async () => {
  await using stores = await openWorkerStores();
  await storeSeededAlerts(stores.database, ['steady', 'calibrated'], 1);
  let statements = 0;
  stores.database.on('acquire', () => (statements += 1));
  await createAlertLoops(stores.redis, stores.database).evidence.pass();
  assert.ok(statements <= 6, `${statements} statements for eight alerts`);
});

test('an alert that cannot be read or written fails alone', async () => {
  await using stores = await openWorkerStores();
  const { database, redis } = stores;
  await storeSeededAlerts(database, ['steady', 'waveform'], 1);
  const alerts = await listStoredAlerts(database);
  const refused = alerts.find(({ subject }) => subject === 'steady');
  assert.ok(refused);
  await database.query(`ALTER TABLE alerts ADD CONSTRAINT refused CHECK (id <> '${refused.id}') NOT VALID`);
  await database.query(`UPDATE chunks SET data = '\\x00'`);
  const { excursions, evidence } = createAlertLoops(redis, database);
  try {
    await assert.rejects(excursions.pass(), /failed to save the excursion of an alert/);
    await assert.rejects(evidence.pass(), /failed to save the evidence of an alert/);
  } finally {
    await database.query('ALTER TABLE alerts DROP CONSTRAINT refused');
  }
  const failing = alerts.filter((alert) => alert === refused || alert.subject === 'waveform').map(({ id }) => id);
  assert.deepEqual(await listUnsaved(database), [failing, failing]);
});

test('an alert that is locked holds up no other, and is saved afterwards', async () => {
  await using stores = await openWorkerStores();
  const { database, redis } = stores;
  await storeSeededAlerts(database, ['steady'], 1);
  const { excursions, evidence } = createAlertLoops(redis, database);
  const holder = await database.connect();
  try {
    await holder.query('BEGIN');
    const { rows } = await holder.query<{ id: string }>('SELECT id FROM alerts LIMIT 1 FOR UPDATE');
    await excursions.pass();
    await evidence.pass();
    assert.deepEqual(await listUnsaved(database), [[rows[0]?.id], [rows[0]?.id]]);
  } finally {
    holder.release(true);
  }
  await database.query('SELECT FROM alerts FOR UPDATE');
  await excursions.pass();
  await evidence.pass();
  assert.deepEqual(await listUnsaved(database), [[], []]);
});
