import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FairShareAllocator } from '../../../../core/limits/fair-share-allocator.ts';

interface Fleet {
  readonly name: string;
  readonly devices: number;
  readonly everyMs: number;
  readonly weight: number;
  /** When it joins. */
  readonly fromMs?: number;
}

const STEP_MS = 10;
const ADJUST_EVERY_MS = 100;
/** What the detection of the simulation gets done in a second. */
const CAPACITY = 1000;

/** Detection that gets CAPACITY done a second and reports its lag, as a worker does; answers what became of each fleet. */
function simulate(fleets: readonly Fleet[], seconds: number) {
  const shares = new FairShareAllocator();
  const refused = new Map<string, number>();
  let [waiting, worstLagMs, done] = [0, 0, 0];
  for (let nowMs = 0; nowMs < seconds * 1000; nowMs += STEP_MS) {
    for (const { name, devices, everyMs, weight, fromMs = 0 } of fleets) {
      if (nowMs < fromMs) continue;
      for (let device = 0; device < devices; device += 1) {
        const offsetMs = Math.floor((device * everyMs) / devices / STEP_MS) * STEP_MS;
        if (nowMs < offsetMs || (nowMs - offsetMs) % everyMs !== 0) continue;
        if (shares.tryAdmit(`${name}-${device}`, weight, nowMs)) waiting += weight;
        else refused.set(name, (refused.get(name) ?? 0) + 1);
      }
    }
    const worked = Math.min(waiting, (CAPACITY * STEP_MS) / 1000);
    waiting -= worked;
    done += worked;
    const lagMs = (waiting / CAPACITY) * 1000;
    worstLagMs = Math.max(worstLagMs, lagMs);
    if (nowMs % ADJUST_EVERY_MS === 0) shares.adjust(lagMs, lagMs > 500, nowMs);
  }
  return { refused, worstLagMs, doneShare: done / (CAPACITY * seconds) };
}

test('at twice the load the large ones are cut, no small device is refused, and the lag is bounded', () => {
  const { refused, worstLagMs, doneShare } = simulate(
    [
      { name: 'small', devices: 200, everyMs: 1000, weight: 1 },
      { name: 'rare', devices: 50, everyMs: 20_000, weight: 30 },
      { name: 'large', devices: 6, everyMs: 1000, weight: 100 },
      { name: 'joining', devices: 12, everyMs: 1000, weight: 100, fromMs: 10_000 },
    ],
    120,
  );
  assert.equal(refused.get('small'), undefined);
  assert.equal(refused.get('rare'), undefined);
  assert.ok((refused.get('large') ?? 0) > 200, `large were refused ${refused.get('large')} times`);
  assert.ok(worstLagMs < 1500, `the lag grew to ${worstLagMs} ms`);
  assert.ok(doneShare > 0.9, `only ${doneShare} of what can be done was done`);
});

test('equal devices are cut equally', () => {
  const { refused } = simulate(
    ['a', 'b', 'c', 'd'].map((name) => ({ name, devices: 1, everyMs: 250, weight: 125 })),
    60,
  );
  const counts = ['a', 'b', 'c', 'd'].map((name) => refused.get(name) ?? 0);
  assert.ok(
    Math.min(...counts) > 90 && Math.max(...counts) < 1.25 * Math.min(...counts),
    `${counts.join()} were refused`,
  );
});

test('nobody is refused while nothing is behind, however much comes', () => {
  const { refused } = simulate([{ name: 'large', devices: 9, everyMs: 1000, weight: 100 }], 60);
  assert.equal(refused.size, 0);
});

test('who is gone is forgotten', () => {
  const shares = new FairShareAllocator();
  shares.tryAdmit('a', 1, 0);
  shares.adjust(0, false, 40_000);
  assert.equal(shares.size, 1);
  shares.adjust(0, false, 40_001);
  assert.equal(shares.size, 0);
});

test('a load that cannot be the reason is not refused', () => {
  const shares = new FairShareAllocator(10_000);
  for (let nowMs = 0; nowMs < 20_000; nowMs += 100) {
    assert.ok(shares.tryAdmit('a', 500, nowMs), `refused at ${nowMs} ms`);
    shares.adjust(800, nowMs > 5000, nowMs);
  }
});

/** One sends 1000 a second and another one 10, of which all gets done that long after; answers when it is. */
function sendSteadily(shares: FairShareAllocator, lagMs: number, seconds = 8): number {
  const endMs = seconds * 1000;
  for (let nowMs = 0; nowMs <= endMs; nowMs += 100) {
    shares.tryAdmit('large', 100, nowMs);
    shares.tryAdmit('small', 1, nowMs);
    shares.adjust(Math.min(nowMs, lagMs), false, nowMs);
  }
  return endMs;
}

test('the longer it waits, the less of what gets done is let through, and the small have all they want of it', () => {
  const shareAt = (lagMs: number): number => {
    const shares = new FairShareAllocator();
    shares.adjust(lagMs, true, sendSteadily(shares, lagMs) + 1);
    return Math.round(shares.share / 10);
  };
  assert.deepEqual([0, 1000, 1800, 5000].map(shareAt), [95, 47, 19, 19]);
});

test('who has more than a share is let through now and then, and each begins at another moment', () => {
  const shares = new FairShareAllocator();
  const turnsFrom = (fromMs: number): string =>
    Array.from({ length: 8 }, (_, turn) => {
      assert.ok(shares.tryAdmit('small', 1, fromMs + turn * 100));
      return shares.tryAdmit('large', 100, fromMs + turn * 100) ? 'x' : '.';
    }).join('');
  const nowMs = sendSteadily(shares, 1000);
  shares.adjust(1000, true, nowMs + 1);
  assert.equal(turnsFrom(nowMs + 100), '.x..x..x');
  shares.adjust(0, false, nowMs + 900);
  assert.equal(shares.share, Infinity);
  assert.equal(turnsFrom(nowMs + 900), 'xxxxxxxx');
  shares.adjust(1000, true, nowMs + 1700);
  assert.equal(turnsFrom(nowMs + 1700)[0], 'x');
});

test('while nothing gets done nobody has a share, and right after a start nobody knows it', () => {
  const shares = new FairShareAllocator();
  const nowMs = sendSteadily(shares, 0);
  for (const afterMs of [0, 2100, 4200]) shares.adjust(10_001, true, nowMs + afterMs);
  assert.equal(shares.share, 0);
  const young = new FairShareAllocator();
  young.adjust(1000, true, sendSteadily(young, 1000, 1.9));
  assert.equal(young.share, Infinity);
});

test('what is refused does not count as done', () => {
  const shares = new FairShareAllocator();
  const fromMs = sendSteadily(shares, 1000);
  for (let nowMs = fromMs + 100; nowMs <= fromMs + 3000; nowMs += 100) {
    shares.tryAdmit('large', 100, nowMs);
    shares.adjust(1000, true, nowMs);
  }
  assert.ok(shares.share < 300, `the share is ${shares.share}`);
});

test('what is let through and still waits does not count as done', () => {
  const shares = new FairShareAllocator();
  const fromMs = sendSteadily(shares, 0);
  for (let lagMs = 100; lagMs <= 4500; lagMs += 100) {
    shares.tryAdmit('large', 100, fromMs + lagMs);
    shares.adjust(lagMs, lagMs === 4500, fromMs + lagMs);
  }
  assert.equal(shares.share, 0);
});

test('shares after a start are the same wherever the clock began', () => {
  const sharesFrom = (startMs: number): readonly number[] => {
    const shares = new FairShareAllocator();
    return Array.from({ length: 25 }, (_, turn) => {
      const nowMs = startMs + turn * 100;
      shares.tryAdmit('large', 100, nowMs);
      shares.tryAdmit('small', 10, nowMs);
      shares.adjust(500, true, nowMs);
      return Math.round(shares.share);
    });
  };
  assert.deepEqual(sharesFrom(60_000), sharesFrom(0));
});

test('the small keep their share while the work stands still for a moment', () => {
  const shares = new FairShareAllocator();
  const stoodMs = sendSteadily(shares, 500);
  for (let forMs = 100; forMs <= 2000; forMs += 100) {
    shares.adjust(500 + forMs, true, stoodMs + forMs);
    shares.tryAdmit('large', 100, stoodMs + forMs);
    assert.ok(shares.tryAdmit('small', 1, stoodMs + forMs), `refused after ${forMs} ms`);
  }
  assert.ok(shares.share < 100, `the large still have ${shares.share}`);
});

test('a bounded queue admits a light sender even when no throughput has been measured', () => {
  const allocator = new FairShareAllocator(10_000);
  for (let nowMs = 0; nowMs <= 5000; nowMs += 100) {
    allocator.tryAdmit('heavy', 50_000, nowMs);
    assert.ok(allocator.tryAdmit('light', 100, nowMs), `rejected at ${nowMs} ms`);
    allocator.adjust(nowMs + 1, false, nowMs);
    allocator.boundQueue(nowMs + 1, nowMs);
  }
  assert.ok(!allocator.tryAdmit('heavy', 50_000, 5050));
});
