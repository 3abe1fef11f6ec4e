import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { ResourceStack } from '../../../platform/lifecycle/resource-stack.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { ManualClock } from '../../support/manual-clock.ts';

test('what was opened is closed in reverse order, also behind one that fails', async () => {
  const stack = new ResourceStack(createLogger('test', 'silent'));
  const closed: string[] = [];
  stack.defer('first', () => void closed.push('first'));
  stack.defer('broken', () => Promise.reject(new Error('no')));
  stack.defer('last', () => void closed.push('last'));
  await stack.close();
  assert.deepEqual([closed, stack.names()], [['last', 'first'], []]);
});

test('best-effort steps that hang share three seconds, and later ones get 200 ms each', async () => {
  using clock = new ManualClock('performance.now', 'setTimeout');
  const stack = new ResourceStack(createLogger('test', 'silent'));
  const startMs = performance.now();
  const began: Record<string, number> = {};
  const note = (name: string): void => void (began[name] = performance.now() - startMs);
  stack.defer('Redis', () => note('Redis'));
  for (const name of ['third', 'second', 'first']) stack.deferBestEffort(name, () => new Promise(() => note(name)));
  stack.deferBestEffort('prompt', () => Promise.resolve());
  const closing = stack.close();
  while (stack.names().length > 0) {
    await nextTurn();
    await nextTurn();
    clock.advance(100);
  }
  await closing;
  assert.deepEqual(began, { first: 0, second: 3000, third: 3200, Redis: 3400 });
});

test('what is still open is named, the first to close first, with those of its parts that are', async () => {
  const stack = new ResourceStack(createLogger('test', 'silent'));
  const parts = new Set(['persist 0', 'detect']);
  let end = (): void => undefined;
  const ended = new Promise<void>((resolve) => {
    end = resolve;
  });
  stack.defer('Redis', () => undefined);
  stack.defer(
    'loops',
    () => ended,
    () => [...parts],
  );
  assert.deepEqual(stack.names(), ['loops (persist 0, detect)', 'Redis']);
  const closing = stack.close();
  parts.delete('detect');
  assert.deepEqual(stack.names(), ['loops (persist 0)', 'Redis']);
  parts.clear();
  assert.deepEqual(stack.names(), ['loops', 'Redis']);
  end();
  await closing;
  assert.deepEqual(stack.names(), []);
});

test('two closings at once close each resource once', async () => {
  const stack = new ResourceStack(createLogger('test', 'silent'));
  const closed: string[] = [];
  for (const name of ['first', 'second']) stack.defer(name, () => void closed.push(name));
  await Promise.all([stack.close(), stack.close()]);
  assert.deepEqual(closed, ['second', 'first']);
});
