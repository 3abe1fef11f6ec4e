import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { ReadBatcher } from '../../../control/read-batcher.ts';

test('simultaneous reads of one key share an execution, and other keys have their own', async () => {
  const batcher = new ReadBatcher<number>();
  let executions = 0;
  const load = () => Promise.resolve((executions += 1));
  assert.deepEqual(await Promise.all(['a', 'a', 'b', 'a'].map((key) => batcher.read(key, load))), [1, 1, 2, 1]);
});

test('a read never gets the result of an execution that started before it, even one that hangs', async () => {
  const batcher = new ReadBatcher<string>();
  const hung = new AbortController();
  const keepAlive = setInterval(() => undefined, 1000);
  const early = batcher.read(
    'a',
    () => new Promise((resolve) => hung.signal.addEventListener('abort', () => resolve('old'))),
  );
  await nextTurn();
  await nextTurn();
  assert.equal(await batcher.read('a', () => Promise.resolve('new')), 'new');
  clearInterval(keepAlive);
  hung.abort();
  assert.equal(await early, 'old');
});

test('a failure reaches its batch and not the next', async () => {
  const batcher = new ReadBatcher<string>();
  const failing = [1, 2].map(() => batcher.read('a', () => Promise.reject(new Error('down'))));
  await Promise.all(failing.map((read) => assert.rejects(read, /down/)));
  assert.equal(await batcher.read('a', () => Promise.resolve('up')), 'up');
});
