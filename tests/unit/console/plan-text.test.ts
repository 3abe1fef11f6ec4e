import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatPositions, readPlan } from '../../../console/pages/plan/plan-text.ts';

const TOWN = { lat: 16.85, lon: -99.9 };
const read = (query: Record<string, string>) => readPlan(new URLSearchParams(query), TOWN);

test('a link keeps the plan', () => {
  const planned = [TOWN, { lat: 17, lon: -99.125 }];
  const plan = read({ stations: formatPositions(planned), epicentre: formatPositions([{ lat: 16, lon: 261 }]) });
  assert.deepEqual(plan, { planned, epicentre: { lat: 16, lon: -99 }, isCut: false, without: [] });
});

test('malformed, distant and surplus positions are left out and reported', () => {
  for (const text of ['17', '_', '91_0', 'NaN_1', '40_-99']) {
    for (const name of ['stations', 'epicentre'])
      assert.deepEqual(read({ [name]: text }), { planned: [], epicentre: undefined, isCut: true, without: [] }, text);
  }
  const { planned, isCut } = read({ stations: formatPositions(Array.from({ length: 51 }, () => TOWN)) });
  assert.deepEqual([planned.length, isCut], [50, true]);
});
