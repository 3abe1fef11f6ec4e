import { execFileSync } from 'node:child_process';
import { setTimeout as delay } from 'node:timers/promises';
import type { RunningProcess } from '../../../scripts/process/running-process.ts';

const RELEASE_PORTS_MS = 2000;

/** SIGKILL for a process and its children. The parent is frozen first, so that it cannot shut any of them down cleanly. */
export async function killWithChildren(parent: RunningProcess): Promise<void> {
  parent.signal('SIGSTOP');
  execFileSync('pkill', ['-KILL', '-P', String(parent.pid)]);
  parent.kill('SIGKILL');
  await parent.exited;
  await delay(RELEASE_PORTS_MS);
}
