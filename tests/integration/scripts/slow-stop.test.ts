import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DEADLINE_FACTOR_VARIABLES } from '../../../platform/lifecycle/deadlines.ts';
import { startProcess } from '../../../runtime/process/running-process.ts';
import { waitUntilReady } from '../../../runtime/process/wait-until-ready.ts';
import { stopPatiently } from '../../../runtime/process/stop-patiently.ts';

const DEADLINE_MS = 500;
const RUN_SERVICE = new URL('../../../platform/lifecycle/run-service.js', import.meta.url).href;

async function startScript(script: string) {
  const args = ['--input-type=module', '--eval', `setInterval(() => {}, 60_000); ${script}; console.log('started');`];
  const env = { [DEADLINE_FACTOR_VARIABLES.reply]: '0.1' };
  const running = await startProcess({ name: 'script', command: process.execPath, args, env });
  await waitUntilReady(running, () => Promise.resolve(running.lastLines().includes('started')), Infinity);
  return running;
}

const computeFor = (ms: number): string => `for (const endMs = Date.now() + ${ms}; Date.now() < endMs; );`;

test('a process that still computes at its stop deadline may finish', async (t) => {
  const running = await startScript(`process.on('SIGTERM', () => { ${computeFor(3 * DEADLINE_MS)} process.exit(0); })`);
  const onBusy = t.mock.fn<() => void>();
  assert.equal((await stopPatiently(running, DEADLINE_MS, onBusy)).code, 0);
  assert.notEqual(onBusy.mock.callCount(), 0);
});

test('a process that hangs while it stops is killed', async () => {
  const running = await startScript(`process.on('SIGTERM', () => {})`);
  assert.equal((await stopPatiently(running, DEADLINE_MS, () => undefined)).signal, 'SIGKILL');
});

test('a service stops cleanly although its own computing outlasts the drain deadline', async () => {
  const running = await startScript(`
    import { setTimeout as delay } from 'node:timers/promises';
    import { runService } from '${RUN_SERVICE}';
    const close = async () => { await delay(1); ${computeFor(2 * DEADLINE_MS)} await delay(20); };
    const start = async ({ resources }) => resources.defer('slow', close);
    await runService({ name: 'worker', configuration: { load: () => ({}) }, start })`);
  running.kill('SIGTERM');
  assert.equal((await running.exited).code, 0, running.lastLines().join('\n'));
});
