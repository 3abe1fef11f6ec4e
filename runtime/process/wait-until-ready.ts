import { setTimeout as delay } from 'node:timers/promises';
import type { RunningProcess } from './running-process.ts';

const POLL_MS = 50;

/** Polls until `probe` returns true. Throws with the process's last output if it exits or the deadline passes. */
export async function waitUntilReady(
  running: RunningProcess,
  probe: () => Promise<boolean>,
  deadlineMs: number,
): Promise<void> {
  const deadline = performance.now() + deadlineMs;
  let lastError = '';
  const noteError = (error: unknown): false => {
    lastError = error instanceof Error ? ` (${error.message})` : '';
    return false;
  };
  while (!(await probe().catch(noteError))) {
    if (running.hasExited) {
      await running.exited;
      throw running.failure('exited before it was ready');
    }
    if (performance.now() > deadline) throw running.failure(`is not ready after ${deadlineMs / 1000} s${lastError}`);
    await delay(POLL_MS);
  }
}
