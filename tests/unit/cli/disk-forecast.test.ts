import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkDiskFullForecast } from '../../../cli/system/doctor/storage-check.ts';
import { forecastDiskSpace, type GrowthRate } from '../../../core/health/disk-space.ts';

const MINUTES_A_DAY = 1440;

const grown = (megabytes: number, minutes: number): GrowthRate => ({
  bytesPerDay: (megabytes * 1e6 * MINUTES_A_DAY) / minutes,
  measuredS: minutes * 60,
  isTemporary: false,
});

const check = (rate: GrowthRate, freeGb: number) => checkDiskFullForecast({ bytes: 21e6, rate }, freeGb * 1e9);

test('the first pages of a new database are not extrapolated, by doctor or by health', () => {
  for (const minutes of [2, 6, 90]) {
    const rate = grown(2, minutes);
    assert.deepEqual(forecastDiskSpace(10e9, rate), { level: 'ok' });
    assert.match(check(rate, 10).found, /grew by 2\.0 MB in \d+ min .*GB free$/);
  }
});

test('fast growth is a warning within minutes', () => {
  const { level, found } = check(grown(50, 4), 200);
  assert.equal(level, 'warning');
  assert.match(found, /grows by 18\.0 GB a day .* 11 days left/);
});

test('slow growth is forecast after some hours, or at once if the disk is almost full', () => {
  assert.match(check(grown(5, 360), 1).found, /grows by 20\.0 MB a day .* 50 days left/);
  assert.equal(check(grown(2, 6), 0.5).level, 'warning');
});
