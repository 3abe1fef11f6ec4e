import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CumulativeLoadHistory } from '../../../../core/limits/cumulative-load-history.ts';

/** A sum of 10 at 100 ms, of 30 at 200 ms, and 5 more that no mark has yet. */
function curveOf(keepMs: number): CumulativeLoadHistory {
  const curve = new CumulativeLoadHistory(keepMs);
  curve.add(10);
  curve.mark(100);
  curve.add(20);
  curve.mark(200);
  curve.add(5);
  return curve;
}

test('between two marks the sum has grown evenly, and after the last one it is all there is', () => {
  const curve = curveOf(1000);
  assert.deepEqual(
    [100, 125, 150, 200, 201].map((timeMs) => curve.at(timeMs)),
    [10, 15, 20, 30, 35],
  );
  assert.equal(new CumulativeLoadHistory(1000).at(5), 0);
});

test('what is older than is kept has the sum of the oldest mark, which is one that reaches so far back', () => {
  const curve = curveOf(50);
  assert.equal(curve.at(0), 10);
  curve.mark(250);
  assert.equal(curve.at(0), 10);
  curve.mark(250.1);
  assert.equal(curve.at(0), 30);
});
