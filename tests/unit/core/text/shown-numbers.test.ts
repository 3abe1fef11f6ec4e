import assert from 'node:assert/strict';
import { test } from 'node:test';
import { roundReading, showExcursion } from '../../../../core/text/shown-numbers.ts';

test('a reading keeps the digits that its sensor sent, and loses those of a conversion or a 32-bit float', () => {
  for (const [value, unit, shown] of [
    [1013.25, 'hPa', 1013.25],
    [0.12345, 'V', 0.12345],
    [Math.fround(0.12345), 'V', 0.12345],
    [45 / 28.316846592, 'ft3/min', 1.59],
    [45 / 3.785411784, 'gal/min', 11.89],
    [12_345_678.9, 'kWh', 12_345_679],
    [21.4375, 'Cel', 21.44],
  ] as const)
    assert.equal(roundReading(value, unit), shown);
});

test('a value that is barely beyond its limit does not look equal to it', () => {
  const excursion = { measure: 'value', unit: 'Cel', condition: 'above', threshold: 40, value: 40.001, peak: null };
  const { limit, value, unit } = showExcursion(excursion, 'degF');
  assert.deepEqual([limit, value, unit], [104, 104.002, 'degF']);
});
