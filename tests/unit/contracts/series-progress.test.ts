import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseSeriesProgress, SERIES_POSITION_FIELD } from '../../../contracts/redis/series-checkpoint.ts';

test('series that are stored as always current are kept, until an earlier release stores their position again', () => {
  const progressAt = (seriesPosition: string) =>
    parseSeriesProgress({ [SERIES_POSITION_FIELD]: seriesPosition }, '9000-0');
  const whole = { staleFromUs: Infinity, isUnfilled: false };
  assert.deepEqual(progressAt('current'), whole);
  // Release 0.7.0 has evaluated the last entry.
  assert.deepEqual(progressAt('9000-0'), whole);
  // Release 0.5.0 has evaluated it, after a later release or alone.
  assert.deepEqual(progressAt('8000-0'), { staleFromUs: 3e6, isUnfilled: true });
  assert.deepEqual(parseSeriesProgress({}, '9000-0'), { staleFromUs: -5e6, isUnfilled: true });
});
