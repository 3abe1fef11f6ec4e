import assert from 'node:assert/strict';
import { test } from 'node:test';
import { correctMetricUnit } from '../../../control/fleet/devices/correct-unit.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { packOf } from '../../support/admitted-packs.ts';
import { ADMIN, refusalOf, resultOf } from '../../../testbed/registry/control.ts';
import { createReadingsStore } from '../../support/persisting.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { openWorkerStores } from '../../support/worker-stores.ts';

const NOW_US = Date.now() * 1000;

test('a corrected unit loses no reading that is on its way, whichever worker stores it', async () => {
  await using stores = await openWorkerStores();
  const [before, later] = [createReadingsStore(stores.database), createReadingsStore(stores.database)];
  await new Registry(stores.database).registerDevices([deviceRegistration('dev-1')]);
  const correct = (metric: string, unit: string) => correctMetricUnit(stores, ADMIN, 'dev-1', metric, unit);
  let sent = 0;
  const pack = (value: number, unit: string) => {
    sent += 1;
    return packOf({
      device: 'dev-1',

      readings: [numberReading('temperature', NOW_US + sent, value, unit)],
    });
  };
  const stored = async (): Promise<unknown> => {
    const { rows } = await stores.database.query(
      `SELECT m.name, m.unit, array_agg(r.value ORDER BY r.time) AS values
       FROM all_readings r JOIN metrics m USING (device_id, metric_id) GROUP BY 1, 2 ORDER BY 1`,
    );
    return rows;
  };
  await before.store([pack(20, 'C')]);
  const corrected = resultOf(await correct('temperature', 'Cel'));
  assert.deepEqual([corrected.unit_before, corrected.stored_before_is_now], ['C', 'temperature.before-1']);

  for (const store of [later, before]) {
    const { unstorable } = await store.store([pack(21, 'C'), pack(22, 'Cel')]);
    assert.deepEqual([...unstorable], []);
  }
  assert.deepEqual(await stored(), [
    { name: 'temperature', unit: 'Cel', values: [22, 22] },
    { name: 'temperature.before-1', unit: 'C', values: [20, 21, 21] },
  ]);
  const other = await before.store([pack(1, 'V')]);
  assert.deepEqual([...other.unstorable.values()], ['unit-conflict']);

  resultOf(await correct('temperature', 'C'));
  await before.store([pack(23, 'C')]);
  assert.deepEqual(await stored(), [
    { name: 'temperature', unit: 'C', values: [20, 21, 21, 23] },
    { name: 'temperature.before-2', unit: 'Cel', values: [22, 22] },
  ]);
  assert.equal(refusalOf(await correct('temperature', 'C')).code, 'unit-unchanged');
  assert.equal(refusalOf(await correct('pressure', 'Pa')).code, 'metric-unknown');
});
