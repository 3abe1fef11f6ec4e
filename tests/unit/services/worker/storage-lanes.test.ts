import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { StorageLanes } from '../../../../services/worker/persist/storage-lanes.ts';

const HELD = new Map([0, 1, 2, 3].map((shard) => [shard, 1]));

/** Runs two lanes whose passes end only when the test says so. */
function startLanes(context: TestContext) {
  let nowMs = 0;
  context.mock.method(performance, 'now', () => nowMs);
  const running = new Map<number, { shards: number[]; end: (outcome: boolean | Promise<never>) => void }>();
  const lanes = new StorageLanes(
    2,
    (lane, shards) => new Promise((end) => running.set(lane, { shards: [...shards.keys()], end })),
  );
  const stop = new AbortController();
  context.after(() => stop.abort());
  const run = async (lane: number): Promise<void> => {
    while (!stop.signal.aborted) await lanes.pass(lane, HELD, stop.signal).catch(() => undefined);
  };
  for (const lane of [0, 1]) void run(lane);
  return {
    wait: (ms: number) => (nowMs += ms),
    /** Ends a lane's pass, and returns the shards that each lane is storing then. */
    end: async (lane: number, outcome: boolean | Error) => {
      const pass = running.get(lane);
      running.delete(lane);
      pass?.end(outcome instanceof Error ? Promise.reject(outcome) : outcome);
      await nextTurn();
      return [0, 1].map((each) => running.get(each)?.shards.join('') ?? '');
    },
  };
}

test('one lane stores every shard until there is a backlog, and takes them back only from lanes that have ended', async (context) => {
  const { end, wait } = startLanes(context);
  assert.deepEqual(await end(0, false), ['0123', '']);
  assert.deepEqual(await end(0, true), ['02', '13']);
  assert.deepEqual(await end(1, false), ['02', '13']);
  wait(60_000);
  assert.deepEqual(await end(0, false), ['02', '13']);
  assert.deepEqual(await end(1, false), ['02', '']);
  assert.deepEqual(await end(0, false), ['0123', '']);
});

test('a lane that fails retries the same shards', async (context) => {
  const { end, wait } = startLanes(context);
  assert.deepEqual(await end(0, new Error('down')), ['0123', '']);
  await end(0, true);
  wait(60_000);
  assert.deepEqual(await end(1, new Error('down')), ['02', '13']);
});
