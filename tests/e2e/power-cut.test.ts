import assert from 'node:assert/strict';
import { test } from 'node:test';
import { explainNoLoopDisk } from '../../measure/chaos/cuts/loop-disk.ts';
import { startProgram } from '../support/process.ts';

const skip = explainNoLoopDisk() ?? false;

test('a power cut under load loses no acknowledged reading or confirmed change', { skip }, async () => {
  await using program = await startProgram('measure/chaos/chaos.js', ['--cuts', '1', '--json'], {});
  const { running } = program;
  const { code } = await running.exited;
  assert.equal(code, 0, running.lastLines().join('\n'));
  assert.deepEqual(JSON.parse(running.result), { cuts: { load: 1 }, problems: [], warnings: [] });
});
