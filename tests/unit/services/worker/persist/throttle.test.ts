import assert from 'node:assert/strict';
import { test } from 'node:test';
import { throttlePauseMs } from '../../../../../services/worker/persist/throttle.ts';

test('storing rests the longer, the farther detection is behind, and never more than four times as long as it worked', () => {
  assert.equal(throttlePauseMs(100, 250, 0), 0);
  assert.equal(throttlePauseMs(100, 500, 0), 200);
  assert.equal(throttlePauseMs(100, 9000, 0), 400);
  assert.equal(throttlePauseMs(5000, 9000, 0), 2000);
});

test('what has waited for a minute is stored, whatever detection does', () => {
  assert.equal(throttlePauseMs(100, 9000, 59), 400);
  assert.equal(throttlePauseMs(100, 9000, 60), 0);
});
