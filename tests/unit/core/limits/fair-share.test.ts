import assert from 'node:assert/strict';
import { test } from 'node:test';
import { maxMinFairShare } from '../../../../core/limits/fair-share.ts';

test('who asks for little gets it, and the others share the rest evenly', () => {
  assert.equal(maxMinFairShare([1, 10, 2, 10], 11), 4);
  assert.equal(maxMinFairShare([10, 10], 10), 5);
  assert.equal(maxMinFairShare([1, 2, 3], 0), 0);
});

test('nobody is limited while there is enough', () => {
  assert.equal(maxMinFairShare([1, 2, 3], 6), Infinity);
  assert.equal(maxMinFairShare([], 0), Infinity);
});
