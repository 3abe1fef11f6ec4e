import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { DAYS, isScheduleOpen } from '../../../../core/detection/rules/active-hours.ts';
import { openMinutes } from '../../../../core/health/week-minutes.ts';

const MONDAY_MS = Date.UTC(2026, 6, 6);

test('a minute is in the set exactly when the notifier finds the schedule open', async () => {
  const times = ['00:00', '00:01', '08:30', '23:59'];
  const window = fc
    .record({
      days: fc.subarray([...DAYS], { minLength: 1 }),
      from: fc.constantFrom(...times),
      to: fc.constantFrom(...times, '24:00'),
    })
    .filter(({ from, to }) => from !== to);
  const schedules = fc.record({
    time_zone: fc.constantFrom('UTC', 'Asia/Kathmandu', 'America/Los_Angeles'),
    windows: fc.array(window, { minLength: 1, maxLength: 3 }),
  });
  await fc.assert(
    fc.property(schedules, (schedule) => {
      const open = openMinutes(schedule, MONDAY_MS).toString(2).padStart(10_080, '0');
      const edges = [...open.matchAll(/0+|1+/g)].flatMap(({ 0: run, index }) => [
        index,
        index + (run.length >> 1),
        index + run.length - 1,
      ]);
      for (const at of edges)
        assert.equal(open[at] === '1', isScheduleOpen(schedule, MONDAY_MS + (10_079 - at) * 60_000));
    }),
    { numRuns: 40, seed: 1 },
  );
});
