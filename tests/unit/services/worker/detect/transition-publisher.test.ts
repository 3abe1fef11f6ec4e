import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Registry } from 'prom-client';
import type { TransitionRequest } from '../../../../../platform/redis/alert-log/alert-log.ts';
import { TransitionPublisher } from '../../../../../services/worker/detect/transition-publisher.ts';
import { createWorkerMetrics } from '../../../../../services/worker/metrics.ts';

/** Stores that answer when the test says so. */
function openTelling() {
  const asked: { readonly what: string; readonly answer: (error?: Error) => void }[] = [];
  const ask = (what: string) =>
    new Promise<undefined>((resolve, reject) => {
      asked.push({ what, answer: (error) => (error === undefined ? resolve(undefined) : reject(error)) });
    });
  const append = ({ transition: { kind, subject } }: TransitionRequest) => ask(`${kind} ${subject}`);
  const telling = new TransitionPublisher({
    alerts: { append },
    triggers: { append: () => Promise.resolve(true) },
    metrics: createWorkerMetrics(new Registry()),
  });
  const tell = (kind: string, subject: string): void => {
    const request = { transition: { rule: 'motion', kind, subject } } as unknown as TransitionRequest;
    telling.publish({ lease: 0, token: 1 }, { transitions: [request], triggers: [] }, undefined);
  };
  const answer = async (what: string, error?: Error): Promise<void> => {
    asked.find((each) => each.what === what)?.answer(error);
    await new Promise(setImmediate);
  };
  return { telling, tell, answer, asked: () => asked.map(({ what }) => what) };
}

test('an alert does not wait for those of other devices, and comes after the one before of its own', async () => {
  const { telling, tell, answer, asked } = openTelling();
  tell('raised', 'a');
  tell('cleared', 'a');
  tell('raised', 'b');
  assert.deepEqual(asked(), ['raised a', 'raised b']);
  await answer('raised a');
  assert.deepEqual(asked(), ['raised a', 'raised b', 'cleared a']);
  let isSettled = false;
  const settled = telling.settle().then(() => (isSettled = true));
  await answer('cleared a');
  assert.equal(isSettled, false, 'the other one has not gone out yet');
  await answer('raised b');
  await settled;
});

test('behind an alert that cannot go out, nothing goes out about its device, and who settles is told when all others have', async () => {
  const { telling, tell, answer, asked } = openTelling();
  tell('raised', 'a');
  tell('cleared', 'a');
  tell('raised', 'b');
  const settled = telling.settle();
  let isSettled = false;
  settled.catch(() => (isSettled = true));
  await answer('raised a', new Error('Redis is full'));
  assert.equal(isSettled, false);
  await answer('raised b');
  await assert.rejects(settled, /Redis is full/);
  assert.deepEqual(asked(), ['raised a', 'raised b']);
});
