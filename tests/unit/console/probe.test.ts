import assert from 'node:assert/strict';
import { test } from 'node:test';
import { displayUnitOfProbe } from '../../../console/components/value/probe.ts';
import { formatInUnit } from '../../../console/format/measures.ts';

function show(value: number, unit: string, limitUnit?: string): string {
  const display = displayUnitOfProbe({ metric: 'm', unit, value, limitUnit });
  return formatInUnit(value, display, 'en-GB').replace('\u00a0', ' ');
}

test('a value is shown in the unit of its limit, if that fits', () => {
  assert.equal(show(206_842.72, 'Pa', 'psi'), '30 psi');
  assert.equal(show(0.002, 'm3/s', 'l/s'), '2 l/s');
  assert.equal(show(10, 'Cel', 'degF'), '50 °F');
  assert.equal(show(101_300, 'Pa'), '1,013 hPa');
  assert.equal(show(101_300, 'Pa', 'V'), '1,013 hPa');
});

test('a relative humidity is written as in messages, whatever the unit of its limit', () => {
  assert.deepEqual([show(82, '%RH'), show(82, '%RH', '/100')], ['82 %', '82 %']);
});
