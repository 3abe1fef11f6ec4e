import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { deriveDeviceId, RESERVED_DEVICE_IDS } from '../../../../core/identity/derive-device-id.ts';
import { parseDeviceId } from '../../../../core/identity/ids.ts';

test('a name gives a readable id', () => {
  const names = ['Fridge 1', ' Cámara 2 ', 'Kühlraum Straße', 'Σειρήνα', 'Холодильник 3', 'Map'];
  assert.deepEqual(
    names.map((name) => deriveDeviceId(name)),
    ['fridge-1', 'camara-2', 'kuhlraum-strasse', 'seirina', 'kholodilnik-3', 'map-device'],
  );
});

test('names without a Latin spelling get different ids, and the same id each time', () => {
  const ids = ['冷蔵庫 1', '冷凍庫 1', 'ثلاجة 1', '..', '🧊'].map((name) => deriveDeviceId(name));
  assert.equal(new Set(ids).size, ids.length);
  assert.equal(deriveDeviceId('冷蔵庫 1'), ids[0]);
});

test('a taken id gets a number', () => {
  const taken = new Set(['fridge', 'fridge-2']);
  assert.equal(
    deriveDeviceId('Fridge', (id) => taken.has(id)),
    'fridge-3',
  );
});

test('any name gives a valid id that is not reserved', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: 'grapheme', maxLength: 100 }), (name) => {
      const id = deriveDeviceId(name);
      return parseDeviceId(id) === id && !RESERVED_DEVICE_IDS.has(id);
    }),
  );
});
