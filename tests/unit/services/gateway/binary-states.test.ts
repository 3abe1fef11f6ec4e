import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BinaryStates } from '../../../../services/gateway/forward/binary-states.ts';

test('after a crash an alarm is restated, but no all-clear', () => {
  const saved = (metric: string, value: boolean) =>
    ({ device: 'd', metric, value, timeUs: 1, delivery: 'live' }) as const;
  const states = new BinaryStates([saved('smoke', true), saved('door', false)]);
  states.skipOffValues();
  states.record({ device: 'd', series: [{ n: 'door', u: null, t: 1, v: false }] }, 'missed', 100e6);
  assert.deepEqual(
    states.takeMissed().map(({ metric }) => metric),
    ['smoke'],
  );
});
