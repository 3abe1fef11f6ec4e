import assert from 'node:assert/strict';
import { test } from 'node:test';
import { printReport } from '../../../testbed/report/report.ts';
import { interpolatedQuantile, median, percentile } from '../../../testbed/report/statistics.ts';
import { atLeast, atMost, checkExactlyOnce } from '../../../testbed/report/thresholds.ts';

test('each kind of quantile has its own rule between two values, and none exists of an empty list', () => {
  const quantilesOf = (values: number[]) => [percentile(values, 50), interpolatedQuantile(values, 0.5), median(values)];
  assert.deepEqual(quantilesOf([10, 1, 30, 2]), [2, 6, 10]);
  assert.deepEqual(quantilesOf([3, 1, 2]), [2, 2, 2]);
  assert.deepEqual(quantilesOf([]), [NaN, NaN, NaN]);
  assert.equal(interpolatedQuantile([5], 0.95), 5);
});

test('a threshold includes its limit and fails NaN', () => {
  const check = (value: number) => [...atMost('x', value, 2), ...atLeast('x', value, 2)];
  assert.deepEqual([2, 2.5, 1].map(check), [[], ['x is 2.5, above 2'], ['x is 1, below 2']]);
  assert.equal(check(NaN).length, 2);
});

test('exactly-once delivery fails on a loss, a duplicate or an empty run', () => {
  const sound = { expected: 2, delivered: 2, doubled: 0 };
  const changes = [{}, { delivered: 1 }, { doubled: 1 }, { expected: 0, delivered: 0 }];
  assert.deepEqual(
    changes.map((change) => checkExactlyOnce({ ...sound, ...change }).length),
    [0, 1, 1, 1],
  );
});

test('stdout has only the result, and the exit code is 0 only for a finished run without problems', (t) => {
  const stdout = t.mock.method(console, 'log', () => undefined);
  t.mock.method(console, 'error', () => undefined);
  const report = { fields: { lost: 0 }, lines: ['nothing lost'], problems: [] };
  assert.equal(printReport(report, false), 0);
  assert.equal(printReport({ ...report, problems: ['slow'] }, true), 1);
  assert.equal(printReport(report, true, AbortSignal.abort()), 130);
  assert.deepEqual(
    stdout.mock.calls.flatMap((call): unknown[] => call.arguments),
    ['nothing lost', '{"lost":0}', '{"lost":0}'],
  );
});
