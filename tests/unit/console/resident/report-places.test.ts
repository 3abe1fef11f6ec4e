import assert from 'node:assert/strict';
import { test } from 'node:test';
import { spaceLabels } from '../../../../console/resident/map/space-labels.ts';
import { affectedPlaces, titlePlaceOf } from '../../../../console/resident/record/report-places.ts';

test("a report with an official magnitude names the catalogue's place, or none", () => {
  const titles = [{ region: 'Oaxaca' }, { region: '' }, null].map((official) =>
    titlePlaceOf({ purpose: 'actual', near: 'Puebla', official }, 'en'),
  );
  assert.deepEqual(titles, ['Oaxaca', '', 'Puebla']);
});

test('a report speaks of an unwarned place only if it shook, and of the most shaken place first', () => {
  const unwarned = { warned: false, told: null, measured: null };
  const places = [
    { ...unwarned, name: 'distant', expected: 3.2 },
    { ...unwarned, name: 'still', expected: 4.1, measured: { intensity: 2, lower_bound: false } },
    { ...unwarned, name: 'measured', expected: 2.5, measured: { intensity: 3, lower_bound: false } },
    { ...unwarned, name: 'missed', expected: 4.5 },
    { ...unwarned, name: 'warned', expected: 7.5, warned: true },
  ];
  assert.deepEqual(
    affectedPlaces(places).map(({ name }) => name),
    ['warned', 'missed', 'measured'],
  );
});

test('on the map, a town hides its suburb, but the town and the official epicentre do not hide each other', () => {
  const labels = ['town', 'official', 'suburb'].map((id, x) => ({
    id,
    x,
    y: 0,
    radius: 3,
    lines: [id],
    isRequired: id !== 'suburb',
  }));
  assert.deepEqual(
    spaceLabels(labels, () => 10).map(({ id }) => id),
    ['town', 'official'],
  );
});
