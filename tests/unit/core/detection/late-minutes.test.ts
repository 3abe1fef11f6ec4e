import assert from 'node:assert/strict';
import { test } from 'node:test';
import { selectSettledRun } from '../../../../core/detection/engine/late-minutes.ts';
import { ClockMonitor } from '../../../../core/sensor-health/clock-monitor.ts';

const at = (device: string, minute: number, arrivedS: number) => ({ device, minute, arrivedMs: arrivedS * 1000 });

test('late minutes wait for uploads of the same time, but no device can hold them back for long', () => {
  const done = [at('a', 7, 0), at('a', 8, 1)];
  assert.deepEqual(selectSettledRun(done, 5000), []);
  assert.deepEqual(selectSettledRun([...done, at('b', 20, 2), at('c', 30, 59)], 60_000), done);
  assert.deepEqual(selectSettledRun([...done, at('b', 9, 59)], 60_000), []);
  assert.deepEqual(selectSettledRun([...done, at('b', 9, 179)], 180_000), done);
});

test('a slow clock is told from a backlog by its steady offset', () => {
  const isSlow = (...clockMs: number[]) => new ClockMonitor({ clockMs }).isOverAMinuteBehind;
  assert.deepEqual(
    [isSlow(120_100, 120_400, 120_000), isSlow(200_000, 150_000, 100_000), isSlow(90, 80, 90)],
    [true, false, false],
  );
});
