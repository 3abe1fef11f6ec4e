import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EMBEDDED_DATABASE_BUDGET } from '../../../control/alerting/backtest/database-budget.ts';
import { importDevices } from '../../../control/fleet/device-files/import-devices.ts';
import { numberReading, packOf } from '../../support/admitted-packs.ts';
import { ADMIN, valueOf } from '../../support/control.ts';
import { openEmbeddedDatabase } from '../../support/embedded-database.ts';
import { createReadingsStore } from '../../support/persisting.ts';
import { deviceRegistration } from '../../support/registrations.ts';
import { Registry } from '../../support/registry.ts';

const DEVICES = 500;
/** A transaction occupies the embedded database's only session. */
const MAX_PER_TRANSACTION = 50;

test('a table of devices comes into the embedded database, and storing does not wait for it', async () => {
  await using embedded = await openEmbeddedDatabase();
  const { database } = embedded;
  await new Registry(database).registerDevices([deviceRegistration('heard')]);
  const store = createReadingsStore(database);
  const progressSeen = new Set<number | null>();
  const done = new AbortController();
  const storing = (async () => {
    while (!done.signal.aborted) {
      const timeUs = Date.now() * 1000;
      const readings = Array.from({ length: 100 }, (_, index) => numberReading('x', timeUs + index, index));
      await store.store([packOf({ device: 'heard', readings })]);
      progressSeen.add((await database.query(`SELECT FROM devices WHERE id <> 'heard'`)).rowCount);
    }
  })();

  const lines = Array.from({ length: DEVICES }, (_, index) => `dev-${index},Roof ${index},${19 + index / 1e5},-99.1`);
  const { signal } = new AbortController();
  const imported = valueOf(
    (await importDevices({ database }, ADMIN, Buffer.from(['id,name,lat,lon', ...lines].join('\n')), {
      ...{ signal, shutdown: signal, pace: EMBEDDED_DATABASE_BUDGET, savedPlan: undefined },
      reportProgress: () => Promise.resolve(),
      savePlan: () => Promise.resolve(),
    })) ?? assert.fail('it was stopped'),
  );
  done.abort();
  await storing;
  assert.equal(imported.added, DEVICES);
  const { rows } = await database.query<{ count: number }>('SELECT count(*)::int FROM devices GROUP BY xmin::text');
  assert.ok(
    rows.every(({ count }) => count <= MAX_PER_TRANSACTION),
    JSON.stringify(rows),
  );
  const midway = [...progressSeen].filter((count) => count !== 0 && count !== DEVICES);
  assert.ok(midway.length >= 2, 'readings were not stored between the transactions');
});
