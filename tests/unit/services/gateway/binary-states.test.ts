import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BinaryStates } from '../../../../services/gateway/forward/binary-states.ts';
import { encodePack } from '../../../../services/gateway/forward/series.ts';

const restated = (states: BinaryStates, nowUs: number): string[] =>
  states
    .takeRestatements(
      () => nowUs,
      () => true,
    )
    .flatMap(({ series }) => series.map((each) => `${each.n} ${'v' in each && each.v}`));

test('after a crash an alarm is restated, but no all-clear', () => {
  const saved = (metric: string, value: boolean) =>
    ({ device: 'd', metric, value, timeUs: 1, delivery: 'live' }) as const;
  const states = new BinaryStates([saved('smoke', true), saved('door', false)]);
  states.skipOffValues();
  states.record({ device: 'd', series: [{ n: 'door', u: null, t: 1, v: false }] }, 'missed', 100e6);
  assert.deepEqual(restated(states, 100e6), ['smoke true']);
});

test('only an alarm that the platform has had is marked as restated', () => {
  const leak = (device: string) => ({ device, series: [{ n: 'leak', u: null, t: 1e6, v: true }] });
  const states = new BinaryStates();
  states.record(leak('known'), 'delivered', 1e6);
  states.record(leak('delayed'), 'missed', 1e6);
  states.restateAlarms(['leak']);
  const entries = states.takeRestatements(
    () => 100e6,
    () => true,
  );
  assert.deepEqual(
    entries.map(({ device, series }) => [device, encodePack(series).includes('"restated":true')]),
    [
      ['known', true],
      ['delayed', false],
    ],
  );
});

test('a change that is dated before the last restatement is restated too', () => {
  const door = (v: boolean, t: number) => ({ device: 'd', series: [{ n: 'door', u: null, t, v }] });
  const states = new BinaryStates();
  states.record(door(true, 1e6), 'missed', 100e6);
  assert.deepEqual(restated(states, 100e6), ['door true']);
  states.record(door(true, 100e6), 'live', 100e6);
  states.record(door(false, 99e6), 'live', 101e6);
  states.record(door(true, 100e6), 'delivered', 101e6);
  states.record(door(false, 99e6), 'delivered', 101e6);
  assert.deepEqual(restated(states, 101e6), ['door false']);
  assert.deepEqual(restated(states, 102e6), []);
});

test('a state that a number has replaced is never restated, until the sensor sends a state again', () => {
  const door = (v: boolean | number, t: number) => ({ device: 'd', series: [{ n: 'door', u: null, t, v }] });
  const states = new BinaryStates();
  states.record(door(true, 1e6), 'live', 1e6);
  states.record(door(0, 2e6), 'live', 2e6);
  states.record(door(true, 1e6), 'missed', 100e6);
  states.record(door(0, 2e6), 'missed', 100e6);
  for (const each of [states, new BinaryStates(structuredClone(states.list()))]) {
    each.restateAlarms(['door']);
    each.markDelayed(100e6);
    assert.deepEqual(restated(each, 100e6), []);
  }
  states.record(door(true, 101e6), 'live', 101e6);
  states.record(door(0, 2e6), 'delivered', 101e6);
  states.restateAlarms(['door']);
  assert.deepEqual(restated(states, 102e6), ['door true']);
});
