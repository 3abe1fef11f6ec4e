import { test } from 'node:test';
import { loadReleasedWorker } from '../support/compat/released-worker.ts';
import { needs } from '../support/compat/upgrade-checks.ts';
import { assertOneRenewal, createWorker } from '../support/renewal-takeovers.ts';

const options = await needs('0.5.0');

test(
  'a 0.5.0 worker that takes over a renewal neither ends nor doubles it, and gives it no magnitude',
  options,
  async (t) => {
    await assertOneRenewal(t, { 40: await loadReleasedWorker('0.5.0') });
  },
);

test('a renewal is still one when a 0.5.0 worker hands it back', options, async (t) => {
  await assertOneRenewal(t, { 40: await loadReleasedWorker('0.5.0'), 42: createWorker });
});
