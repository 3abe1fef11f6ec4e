import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nextRetryAtMs } from '../../../../core/notifications/retries.ts';

test('attempts are soon at first, then rare, and end after a day', () => {
  let nowMs = 0;
  const at: number[] = [];
  for (let attempts = 1; attempts < 1000; attempts += 1) {
    const next = nextRetryAtMs({ attempts, firstDueMs: 0, nowMs });
    if (next === undefined) break;
    at.push(next / 1000);
    nowMs = next;
  }
  assert.deepEqual(at.slice(0, 10), [1, 3, 8, 23, 83, 383, 1283, 3083, 6683, 10_283]);
  assert.ok((at.at(-1) ?? 0) > 22 * 3600 && (at.at(-1) ?? 0) <= 24 * 3600);
});

test('the last attempt may be as much as a day after the first', () => {
  const dayMs = 24 * 3_600_000;
  const next = (nowMs: number) => nextRetryAtMs({ attempts: 1, firstDueMs: 500, nowMs });
  assert.deepEqual([next(dayMs - 500), next(dayMs - 499)], [dayMs + 500, undefined]);
});

test('a receiver that asks for time gets it', () => {
  assert.equal(nextRetryAtMs({ attempts: 1, firstDueMs: 0, nowMs: 0, retryAfterS: 90 }), 90_000);
  assert.equal(nextRetryAtMs({ attempts: 5, firstDueMs: 0, nowMs: 0, retryAfterS: 1 }), 60_000);
});
