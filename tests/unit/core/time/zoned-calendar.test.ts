import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HOUR_MS } from '../../../../core/time/units.ts';
import { createZonedCalendar, bucketSizeForRange } from '../../../../core/time/zoned-calendar.ts';

function lengthsOf(timeZone: string, from: string, to: string, length: 'hour' | 'day'): readonly number[] {
  const [fromMs, toMs] = [Date.parse(from), Date.parse(to)];
  const steps = createZonedCalendar(timeZone)?.bucketStarts(fromMs, toMs, length) ?? [];
  return steps.map((ms, index) => ((steps[index + 1] ?? toMs) - ms) / HOUR_MS);
}

test('a day in Budapest has 23 or 25 hours twice a year', () => {
  assert.deepEqual(lengthsOf('Europe/Budapest', '2026-03-27T23:00:00Z', '2026-03-30T22:00:00Z', 'day'), [24, 23, 24]);
  assert.deepEqual(lengthsOf('Europe/Budapest', '2026-10-23T22:00:00Z', '2026-10-26T23:00:00Z', 'day'), [24, 25, 24]);
  assert.deepEqual(
    lengthsOf('Europe/Budapest', '2026-10-24T22:00:00Z', '2026-10-25T23:00:00Z', 'hour'),
    Array.from({ length: 25 }, () => 1),
  );
});

test('days begin where clocks show midnight, and hours where they show a whole one', () => {
  const kolkata = createZonedCalendar('Asia/Kolkata');
  const [from, to] = [Date.parse('2026-12-17T10:00:00Z'), Date.parse('2026-12-19T00:00:00Z')];
  assert.deepEqual(
    kolkata?.bucketStarts(from, to, 'day').map((ms) => new Date(ms).toISOString().slice(5, 16)),
    ['12-17T10:00', '12-17T18:30', '12-18T18:30'],
  );
  assert.deepEqual(
    lengthsOf('Asia/Kathmandu', '2026-12-17T10:00:00Z', '2026-12-17T12:00:00Z', 'hour'),
    [0.25, 1, 0.75],
  );
});

test('a day that begins at one o’clock, because midnight is skipped, begins there', () => {
  assert.deepEqual(lengthsOf('Africa/Cairo', '2026-04-22T22:00:00Z', '2026-04-25T21:00:00Z', 'day'), [24, 23, 24]);
});

test('a week is told by hours, also one in which clocks are set back, and what is longer by days', () => {
  const day = 24 * HOUR_MS;
  assert.equal(bucketSizeForRange(0, 7 * day + HOUR_MS), 'hour');
  assert.equal(bucketSizeForRange(9 * day, 16 * day), 'hour');
  assert.equal(bucketSizeForRange(0, 8 * day), 'day');
  assert.equal(createZonedCalendar('Mars/Olympus'), undefined);
});

test('the first day of a range that begins late in the evening ends at midnight', () => {
  assert.deepEqual(lengthsOf('UTC', '2026-06-01T23:00:00Z', '2026-06-03T00:00:00Z', 'day'), [1, 24]);
});
