import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BackgroundWriter } from '../../../../../services/worker/detect/background-writer.ts';

test('what fails beside the passes is told once, to who asks next', async () => {
  const beside = new BackgroundWriter();
  beside.throwFailure();
  let fail: (error: Error) => void = () => undefined;
  beside.start(new Promise((_resolve, reject) => (fail = reject)));
  assert.equal(beside.isBusy, true);
  beside.throwFailure();
  fail(new Error('the disk is gone'));
  await new Promise(setImmediate);
  assert.equal(beside.isBusy, false);
  assert.throws(() => beside.throwFailure(), /the disk is gone/);
  beside.throwFailure();
});

test('who settles waits for what is under way', async () => {
  const beside = new BackgroundWriter();
  let end: () => void = () => undefined;
  beside.start(new Promise((resolve) => (end = resolve)));
  let isSettled = false;
  const settled = beside.settle().then(() => (isSettled = true));
  await new Promise(setImmediate);
  assert.equal(isSettled, false);
  end();
  await settled;
  assert.equal(beside.isBusy, false);
  beside.start(Promise.reject(new Error('the disk is gone')));
  await assert.rejects(beside.settle(), /the disk is gone/);
});
