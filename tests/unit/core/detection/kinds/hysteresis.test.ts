import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  isNewerReading,
  advanceHysteresis,
  classifyAgainstLimits,
  type HysteresisState,
  type HysteresisLimits,
} from '../../../../../core/detection/state/hysteresis.ts';

const LIMITS: HysteresisLimits = { when: 'above', limit: 10, clear_limit: 8, duration_s: 0, clear_after_s: 0 };
const QUIET: HysteresisState = { raised: false, metrics: {} };

/** Whether it is raised after each measure: seconds, value, and metric where it is not `a`. */
function follow(
  limits: HysteresisLimits,
  measures: readonly (readonly [number, number | undefined, string?])[],
): string {
  let state = QUIET;
  return measures
    .map(([timeS, value, metric = 'a']) => {
      state = advanceHysteresis(limits, state, { metric, timeUs: timeS * 1e6, value }, ['a', 'b', 'constructor']);
      return state.raised ? '!' : '.';
    })
    .join('');
}

test('a value at the limit is not beyond it, and one at the clear limit is within', () => {
  const sides = (when: HysteresisLimits['when'], values: readonly number[]) =>
    values.map((value) =>
      classifyAgainstLimits({ when, limit: when === 'below' ? 8 : 10, clear_limit: when === 'below' ? 10 : 8 }, value),
    );
  const expected = ['beyond', 'band', 'band', 'within', 'within'];
  assert.deepEqual(sides('above', [10.1, 10, 8.1, 8, -11]), expected);
  assert.deepEqual(sides('below', [7.9, 8, 9.9, 10, 11]), expected);
  assert.deepEqual(sides('beyond', [-10.1, -10, 8.1, -8, 0]), expected);
  assert.equal(classifyAgainstLimits({ when: 'beyond', limit: 10, clear_limit: 8 }, 10.1), 'beyond');
});

test('what holds as long as it has to raises, and every break begins the time anew', () => {
  const limits = { ...LIMITS, duration_s: 5 };
  assert.equal(
    follow(limits, [
      [0, 11],
      [4.999999, 11],
      [5, 11],
    ]),
    '..!',
  );
  assert.equal(
    follow(limits, [
      [0, 11],
      [3, 9],
      [4, 11],
      [8.9, 11],
      [9, 11],
    ]),
    '....!',
  );
  assert.equal(
    follow(limits, [
      [0, 11],
      [3, undefined],
      [4, 11],
      [8.9, 11],
      [9, 11],
    ]),
    '....!',
  );
  assert.equal(
    follow(LIMITS, [
      [0, 10],
      [1, 11],
    ]),
    '.!',
  );
});

test('it clears when it was within the clear limit for long enough, and the band between keeps it up', () => {
  const limits = { ...LIMITS, clear_after_s: 5 };
  assert.equal(
    follow(limits, [
      [0, 11],
      [1, 8],
      [5.9, 8],
      [6, 8],
    ]),
    '!!!.',
  );
  assert.equal(
    follow(limits, [
      [0, 11],
      [1, 8],
      [3, 9],
      [4, 8],
      [8.9, 8],
      [9, 8],
    ]),
    '!!!!!.',
  );
});

test('another metric that was beyond the limit must be quiet too; one that never was, or was before the alert, need not', () => {
  assert.equal(
    follow(LIMITS, [
      [0, 11],
      [1, 11, 'b'],
      [2, 8],
      [3, 8, 'b'],
    ]),
    '!!!.',
  );
  assert.equal(
    follow(LIMITS, [
      [0, 11],
      [1, 11, 'b'],
      [2, 9, 'b'],
      [3, 8],
      [4, 8, 'b'],
    ]),
    '!!!!.',
  );
  assert.equal(
    follow(LIMITS, [
      [0, 9, 'b'],
      [1, 11],
      [2, 8],
    ]),
    '.!.',
  );
  assert.equal(
    follow(LIMITS, [
      [0, 11, 'b'],
      [1, 9, 'b'],
      [2, 8, 'b'],
      [3, 9, 'b'],
      [4, 11],
      [5, 8],
    ]),
    '!!..!.',
  );
});

test('a reading is news when it is newer than all of its metric, whatever that is called', () => {
  const state = advanceHysteresis(LIMITS, QUIET, { metric: 'constructor', timeUs: 5, value: 1 }, ['constructor']);
  assert.deepEqual(
    [4, 5, 6].map((timeUs) => isNewerReading(state, { metric: 'constructor', timeUs })),
    [false, false, true],
  );
  assert.equal(isNewerReading(state, { metric: 'a', timeUs: 1 }), true);
  assert.equal(isNewerReading(QUIET, { metric: 'toString', timeUs: 1 }), true);
});
