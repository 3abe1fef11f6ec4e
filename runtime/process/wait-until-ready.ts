import { setTimeout as delay } from 'node:timers/promises';
import { awaitWithTimeout } from '../../platform/lifecycle/await-with-timeout.ts';
import type { RunningProcess } from './running-process.ts';

const POLL_MS = 50;
/** A frozen server's port still accepts connections, so a probe without a timeout of its own would wait for ever. */
const PROBE_TIMEOUT_MS = 10_000;

/** Polls until `probe` returns true. Throws with the process's last output if it exits or the deadline passes. */
export async function waitUntilReady(
  running: RunningProcess,
  probe: () => Promise<boolean>,
  deadlineMs: number,
): Promise<void> {
  const deadline = performance.now() + deadlineMs;
  let reason = '';
  const noteError = (error: unknown): false => {
    reason = error instanceof Error ? ` (${error.message})` : '';
    return false;
  };
  for (;;) {
    const isReady = await awaitWithTimeout(Math.min(deadlineMs, PROBE_TIMEOUT_MS), probe().catch(noteError));
    if (isReady === true) return;
    if (isReady === undefined) reason = ' (it does not answer)';
    if (running.hasExited) {
      await running.exited;
      throw running.failure('exited before it was ready');
    }
    if (performance.now() > deadline) {
      const advice = 'check that the machine is not overloaded, and try again';
      throw running.failure(`is not ready after ${deadlineMs / 1000} s${reason}: ${advice}`);
    }
    await delay(POLL_MS);
  }
}
