import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findNearestTown, findTownsAround } from '../../../../../control/alerting/places/gazetteer.ts';
import { distanceM } from '../../../../../core/geo/position.ts';

test('a place is named by the town next to it', () => {
  assert.deepEqual(findNearestTown({ lat: 16.4, lon: -98.1 })?.name, 'Pinotepa Nacional');
  const near = findNearestTown({ lat: 47.5, lon: 19.04 });
  assert.equal(near?.name, 'Budapest');
  assert.ok(distanceM(near.position, { lat: 47.5, lon: 19.04 }) < 3000);
});

test('at sea, far from all, there is no name', () => {
  assert.equal(findNearestTown({ lat: 0, lon: -140 }), undefined);
  assert.equal(findNearestTown({ lat: -90, lon: 0 }), undefined);
});

test('a town on the other side of the date line is near', () => {
  assert.equal(findNearestTown({ lat: -16.8, lon: -179.9 })?.name, 'Labasa');
});

test('towns around devices are told once, the largest first', () => {
  const towns = findTownsAround(
    [
      { lat: 19.4, lon: -99.1 },
      { lat: 19.5, lon: -99.2 },
    ],
    150_000,
  );
  assert.equal(towns[0]?.name, 'Mexico City');
  assert.equal(new Set(towns).size, towns.length);
  assert.ok(towns.every(({ people }, index) => people <= (towns[index - 1]?.people ?? Infinity)));
});
