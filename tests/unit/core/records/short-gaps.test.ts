import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findGaps } from '../../../../core/records/gaps.ts';

test('readings five minutes apart are a gap, although only four whole minutes are empty', () => {
  const gapsUntil = (minute: number) =>
    findGaps(
      [
        [0, 1],
        [minute, minute + 1],
      ],
      [0, minute + 1],
      5,
    );
  assert.deepEqual(gapsUntil(5), [[1, 5]]);
  assert.deepEqual(gapsUntil(4), []);
});
