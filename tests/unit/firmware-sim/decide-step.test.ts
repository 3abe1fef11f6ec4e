import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nextDeliveryAction, type RetryState } from '../../../firmware-sim/device/decide-step.ts';
import { seededRandom } from '../../support/seeded.ts';

const REPLAY = { kind: 'refused', code: 'replay-detected' } as const;
const once = (repeats: boolean): RetryState => {
  return { readings: 1, repeats, sends: 1, failures: 0, tooOld: 0, clockWasSet: false };
};

test('a nonce that was used already is somebody else’s where nothing but the device repeats its envelopes', () => {
  assert.deepEqual(nextDeliveryAction(REPLAY, once(false), seededRandom), { kind: 'dropped', code: 'replay-detected' });
});

test('where a broker or the platform tries again, the first receipt may tell of the second attempt', () => {
  const step = nextDeliveryAction(REPLAY, once(true), seededRandom);
  assert.deepEqual(step, { kind: 'acknowledged', outcome: 'already-delivered' });
});
