import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import {
  isBlockAhead,
  nextBlockPeriod,
  type BlockBackoffPolicy,
  type BlockPeriod,
} from '../../../../core/limits/block-period.ts';
import { DAY_MS, MINUTE_MS } from '../../../../core/time/units.ts';

const POLICY: BlockBackoffPolicy = { firstMs: MINUTE_MS, longestMs: DAY_MS, quietMs: DAY_MS };

test('blocks in a row take 1, 2, 4, 8 … minutes, and never more than a day', () => {
  let nowMs = 0;
  let term: BlockPeriod | undefined;
  const minutes: number[] = [];
  for (let offence = 0; offence < 2000; offence += 1) {
    term = nextBlockPeriod(term, POLICY, nowMs);
    minutes.push((term.untilMs - nowMs) / MINUTE_MS);
    nowMs = term.untilMs;
  }
  assert.deepEqual(minutes.slice(0, 12), [1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1024, 1440]);
  assert.ok(minutes.slice(12).every((length) => length === 1440));
});

test('after a quiet day the next block is a first one', () => {
  const before = { offence: 7, untilMs: 1000 };
  assert.deepEqual(nextBlockPeriod(before, POLICY, 1000 + DAY_MS - 1).offence, 8);
  assert.deepEqual(nextBlockPeriod(before, POLICY, 1000 + DAY_MS), { offence: 1, untilMs: 1000 + DAY_MS + MINUTE_MS });
});

test('whatever the clock does, a block lasts from the shortest to the longest time, and one that is in force stays', async () => {
  await fc.assert(
    fc.property(fc.array(fc.integer({ min: -2 * DAY_MS, max: 3 * DAY_MS })), (moves) => {
      let nowMs = 1.8e12;
      let term: BlockPeriod | undefined;
      for (const moveMs of moves) {
        nowMs += moveMs;
        const next = nextBlockPeriod(term, POLICY, nowMs);
        if (term !== undefined && term.untilMs > nowMs) {
          assert.equal(next, term);
          continue;
        }
        const lengthMs = next.untilMs - nowMs;
        assert.ok(lengthMs >= POLICY.firstMs && lengthMs <= POLICY.longestMs);
        const isRepeated = term !== undefined && nowMs - term.untilMs < POLICY.quietMs;
        assert.equal(next.offence, isRepeated && term !== undefined ? term.offence + 1 : 1);
        term = next;
      }
    }),
  );
});

test('a block is void once the clock is set back to before it began', () => {
  const policy = { firstMs: 60_000, longestMs: 600_000, quietMs: 600_000 };
  const block = nextBlockPeriod(undefined, policy, 3_600_000);
  assert.deepEqual(
    [0, 3_600_000].map((nowMs) => isBlockAhead(block, policy, nowMs)),
    [true, false],
  );
});
