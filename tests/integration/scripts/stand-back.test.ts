import assert from 'node:assert/strict';
import { readdir } from 'node:fs/promises';
import { getPriority } from 'node:os';
import { test } from 'node:test';
import { startProcess } from '../../../runtime/process/running-process.ts';
import { lowerPriority } from '../../../runtime/process/lower-priority.ts';
import { eventually } from '../../support/eventually.ts';

test('a process that stands back does so with each of its threads', async () => {
  const running = await startProcess({
    name: 'idle',
    command: process.execPath,
    args: ['-e', 'console.log(1); setInterval(() => {}, 1000)'],
    env: {},
  });
  try {
    await eventually(() => assert.ok(running.lastLines().length > 0, 'its threads have not begun'));
    const standing = lowerPriority(running.pid);
    assert.equal(getPriority(running.pid), 5, 'threads that begin while the others are listed inherit it');
    await standing;
    const threads = await readdir(`/proc/${running.pid}/task`).catch(() => [String(running.pid)]);
    assert.deepEqual(new Set(threads.map((thread) => getPriority(Number(thread)))), new Set([5]));
  } finally {
    await running.stop(5000, 'SIGKILL');
  }
});

test('one that has ended is no error', async () => {
  await lowerPriority(2 ** 22 + 1);
});
