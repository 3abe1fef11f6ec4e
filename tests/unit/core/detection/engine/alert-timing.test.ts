import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DetectionReplay, type ReplayDevice } from '../../../../../core/detection/engine/detection-replay.ts';
import { ruleSchema } from '../../../../../core/detection/rules/rule.ts';

const us = (timeS: number): number => 1_700_000_000e6 + timeS * 1e6;
const DEVICE: ReplayDevice = {
  device: 'dev-1',
  site: null,
  owner: null,
  zones: [],
  tags: [],
  status: 'Actual',
  position: undefined,
};
const levels = [{ severity: 'Severe', limit: 20, clear_limit: 15 }];

const at = (timeS: number, value: number, arrivedS = timeS) => ({
  device: 'dev-1',
  arrivedUs: us(arrivedS),
  readings: [{ device: 'dev-1', metric: 'x', timeUs: us(timeS), value }],
});

/** What is told within 200 s, as `kind severity@second`. */
function told(changes: Record<string, unknown>, packs: readonly ReturnType<typeof at>[]): readonly string[] {
  const rule = ruleSchema.parse({
    kind: 'threshold',
    id: 'high',
    version: 1,
    severity: 'Minor',
    headline: 'High',
    scope: { metrics: ['x'] },
    when: 'above',
    limit: 10,
    clear_limit: 5,
    ...changes,
  });
  const run = new DetectionReplay([rule], [DEVICE]);
  return [...packs.flatMap((pack) => run.receive(pack)), ...run.advanceTo(us(200))].map(
    ({ transition: { kind, severity, atUs } }) => `${kind} ${severity}@${(atUs - us(0)) / 1e6}`,
  );
}

test('an alert that flaps becomes less severe at the same time, whether or not the device repeats its value', () => {
  const rule = { levels, clear_after_s: 5, flapping: { raises: 2, within_s: 100 } };
  const packs = [at(0, 11), at(1, 1), at(10, 21), at(20, 1)];
  const expected = ['raised Severe@10', 'updated Minor@25', 'cleared Minor@120'];
  assert.deepEqual(told(rule, [...packs, at(25, 1)]).slice(2), expected);
  assert.deepEqual(told(rule, packs).slice(2), expected);
});

test('a short peak long ago does not count towards the duration of a level', () => {
  const packs = [at(0, 21), at(1, 1), at(50, 21), at(55, 16)];
  assert.deepEqual(told({ levels, duration_s: 10 }, packs), ['raised Minor@60']);
});

test('a value holds between the readings of one message, as it does between messages', () => {
  const together = (...packs: readonly ReturnType<typeof at>[]) => [
    { device: 'dev-1', arrivedUs: us(25), readings: packs.flatMap(({ readings }) => readings) },
  ];
  const expected = ['raised Minor@7', 'cleared Minor@18'];
  assert.deepEqual(told({ duration_s: 5 }, [at(0, 1), at(2, 11), at(18, 1)]), expected);
  assert.deepEqual(told({ duration_s: 5 }, together(at(0, 1), at(2, 11), at(18, 1))), expected);
  assert.deepEqual(told({ duration_s: 5 }, together(at(2, 11), at(6, 1), at(18, 1))), []);
});

test('a value holds between messages that a device sends back to back after an outage', () => {
  const door = (closedS: number) => [at(0, 1), at(2, 11, 25), at(closedS, 1, 25.01)];
  assert.deepEqual(told({ duration_s: 5 }, door(18)), ['raised Minor@7', 'cleared Minor@18']);
  assert.deepEqual(told({ duration_s: 5 }, door(6)), []);
});

test('an alert clears while another metric of its rule has never been sent', () => {
  const rule = { scope: { metrics: ['x', 'y'] }, clear_after_s: 5 };
  assert.deepEqual(told(rule, [at(0, 11), at(10, 1)]), ['raised Minor@0', 'cleared Minor@15']);
});

test('a reading that waits and is back within the limit just in time prevents the alert', () => {
  assert.deepEqual(told({ duration_s: 30, lateness_s: 10 }, [at(0, 11), at(29.5, 1, 35)]), []);
});

test('a rate goes on being measured after a reading from the future', () => {
  const packs = [at(0, 0), at(5, 0), at(9, 0, 6), at(8, 0), at(10, 200)];
  assert.deepEqual(told({ kind: 'rate', over_s: 10 }, packs), ['raised Minor@10']);
});

test('a counter that starts again between two close readings loses nothing of what it had counted', () => {
  const packs = [at(0, 0), at(1, 900), at(2, 0), at(80, 0)];
  assert.deepEqual(told({ kind: 'rate', over_s: 80, counter: true }, packs), ['raised Minor@80']);
});

test('a z-score tells a fall below zero from a rise', () => {
  const rule = { kind: 'deviation', measure: 'z_score', long_s: 5, noise_floor: 1 };
  const quiet = Array.from({ length: 10 }, (_, second) => at(second, 0));
  assert.deepEqual(told(rule, [...quiet, at(10, -50)]), []);
  assert.deepEqual(told(rule, [...quiet, at(10, 50)]), ['raised Minor@10']);
});

test('a deviation rule has learnt how noisy a place is by the time it starts to work', () => {
  const rule = { kind: 'deviation', measure: 'z_score', long_s: 20, noise_floor: 1 };
  const noise = Array.from({ length: 22 }, (_, second) => at(second, second % 2 === 0 ? 10 : -10));
  assert.deepEqual(told(rule, [at(-1, 0), ...noise, at(22, 92)]), []);
  assert.deepEqual(told(rule, [at(-1, 0), ...noise, at(22, 110)]), ['raised Minor@22']);
});
