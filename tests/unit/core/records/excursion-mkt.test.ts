import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mktWindowOf, mktWithin } from '../../../../core/records/excursion-mkt.ts';
import { holdReadings } from '../../../../core/records/held-readings.ts';
import { kineticScaleOf } from '../../../../core/records/kinetic-temperature.ts';
import { HOUR_MS } from '../../../../core/time/units.ts';

test('the 24 hours end with the excursion, or surround the peak of a longer one', () => {
  const iso = (hour: number): string => new Date(hour * HOUR_MS).toISOString();
  const hoursOf = (start: number, end: number | null, peak: number, cancelled: string | null = null) =>
    mktWindowOf(
      {
        started_at: iso(start),
        ended_at: end === null ? null : iso(end),
        cancelled_at: cancelled,
        peak: { at: iso(peak) },
      },
      200 * HOUR_MS,
    ).map((minute) => minute / 60);
  assert.deepEqual(hoursOf(190, null, 191), [176, 200]);
  assert.deepEqual(hoursOf(190, null, 191, iso(195)), [171, 195]);
  assert.deepEqual(hoursOf(100, 120, 101), [96, 120]);
  assert.deepEqual(hoursOf(100, 160, 130), [118, 142]);
  assert.deepEqual(hoursOf(100, 160, 101), [100, 124]);
  assert.deepEqual(hoursOf(100, 160, 159), [136, 160]);
});

test('the MKT of a window has the reading that holds at its start and the offsets of the time, but no gap', () => {
  // Hourly at 4 °C, without hours 10 to 14. From hour 20, an offset makes that 14 °C.
  const starts = Array.from({ length: 30 }, (_, hour) => hour * 60).filter((at) => at < 600 || at >= 900);
  const held = holdReadings({ starts, ends: starts.map((at) => at + 1), means: starts.map(() => 4) }, [0, 1800]);
  const offsets = [{ offset: 10, in_force_from: '1970-01-01T20:00:00Z', ended_at: null }];
  const within = (from: number, to: number) => mktWithin([from, to], held, offsets, kineticScaleOf('Cel')!);
  const expected = -1e4 / Math.log((14.5 * Math.exp(-1e4 / 277.15) + 4.5 * Math.exp(-1e4 / 287.15)) / 19) - 273.15;
  const { value, covered_s: coveredS } = within(30, 1470);
  assert.deepEqual([value?.toFixed(6), coveredS], [expected.toFixed(6), 19 * 3600]);
  assert.deepEqual(within(600, 900), { value: null, covered_s: 0 });
});
