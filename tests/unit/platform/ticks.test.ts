import assert from 'node:assert/strict';
import { Writable } from 'node:stream';
import { test, type TestContext } from 'node:test';
import { Activity, corkDuringTick, repeat } from '../../../platform/lifecycle/ticks.ts';

/** Returns a function that moves the timers and the monotonic clocks to a time. */
function useClock(t: TestContext, nowMs: number): (toMs: number) => Promise<void> {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  t.mock.method(process.hrtime, 'bigint', () => BigInt(nowMs) * 1_000_000n);
  t.mock.method(performance, 'now', () => nowMs);
  return async (toMs) => {
    while (nowMs < toMs) {
      nowMs += 10;
      t.mock.timers.tick(10);
      await new Promise(setImmediate);
    }
  };
}

test('an idle task runs rarely, within its usual pause of any activity, and not after it is stopped', async (t) => {
  const moveTo = useClock(t, 130);
  const until = new Activity();
  const runs: number[] = [];
  const stop = repeat({ pauseMs: 100, idle: { pauseMs: 2000, until, lingerMs: 200 } }, () =>
    runs.push(performance.now()),
  );
  await moveTo(2550);
  until.note();
  await moveTo(4500);
  stop();
  until.note();
  await moveTo(7000);
  assert.deepEqual(runs, [2000, 2600, 2700, 2800, 4000]);
});

test('a dozing task runs as soon as its second activity occurs, but no more often than when idle, and also without it', async (t) => {
  const moveTo = useClock(t, 130);
  const changes = new Activity();
  const runs: number[] = [];
  const idle = { pauseMs: 1000, until: new Activity(), doze: { pauseMs: 5000, until: changes } };
  t.after(repeat({ pauseMs: 100, idle }, () => runs.push(performance.now())));
  await moveTo(7500);
  changes.note();
  await moveTo(7600);
  changes.note();
  await moveTo(10_500);
  changes.hold();
  await moveTo(12_500);
  assert.deepEqual(runs, [5000, 7500, 8000, 10_500, 11_000, 12_000]);
});

test('tasks that were started at different times write together', async (t) => {
  const moveTo = useClock(t, 130);
  const writes: number[] = [];
  const stream = new Writable({
    writev: (chunks, done) => {
      writes.push(chunks.length);
      done();
    },
  });
  const write = (): void => {
    corkDuringTick(stream);
    stream.write('command');
  };
  t.after(repeat({ pauseMs: 1000 }, write));
  await moveTo(270);
  t.after(repeat({ pauseMs: 500 }, () => void Promise.resolve().then(write)));
  await moveTo(1010);
  write();
  assert.deepEqual(writes, [1, 2, 1]);
});
