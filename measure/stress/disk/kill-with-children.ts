import { setTimeout as delay } from 'node:timers/promises';
import type { RunningProcess } from '../../../runtime/process/running-process.ts';
import { findDescendants } from '../../process-tree.ts';

const RELEASE_PORTS_MS = 2000;

/** SIGKILL for a process and its children. The parent is frozen first, so that it cannot shut any of them down cleanly. */
export async function killWithChildren(parent: RunningProcess): Promise<void> {
  parent.signal('SIGSTOP');
  for (const pid of findDescendants(parent.pid)) {
    try {
      process.kill(pid, 'SIGKILL');
    } catch {
      // Already exited.
    }
  }
  parent.kill('SIGKILL');
  await parent.exited;
  await delay(RELEASE_PORTS_MS);
}
