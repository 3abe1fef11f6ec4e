import assert from 'node:assert/strict';
import { test } from 'node:test';
import { displayUnitOfProbe } from '../../../console/components/value/probe.ts';
import { formatInUnit } from '../../../console/format/measures.ts';

function show(value: number, unit: string | null, displayUnit?: string, limitUnit?: string): string {
  const display = displayUnitOfProbe({ metric: 'm', unit, value, display_unit: displayUnit, limitUnit });
  return formatInUnit(value, display, 'en-GB').replace('\u00a0', ' ');
}

test('a value is shown in its display unit, whatever the unit of its limit', () => {
  assert.equal(show(206_842.72, 'Pa', 'psi'), '30 psi');
  assert.equal(show(1.9 / 60_000, 'm3/s', 'l/min', 'l/s'), '1.9 l/min');
  assert.equal(show(10, 'Cel', 'Cel', 'degF'), '10 °C');
  assert.equal(show(101_300, 'Pa', 'hPa', 'V'), '1,013 hPa');
});

test('a value without a unit takes that of its limit as a label', () => {
  assert.deepEqual([show(41, null, undefined, 'degF'), show(41, null)], ['41 °F', '41']);
});

test('a relative humidity is written as in messages, whatever the unit of its limit', () => {
  assert.deepEqual([show(82, '%RH', '%RH'), show(82, '%RH', '%RH', '/100')], ['82 %', '82 %']);
});
