import { readdir, writeFile } from 'node:fs/promises';
import { setPriority } from 'node:os';

const NICENESS = 5;

/**
 * Lowers a process's CPU priority, which only matters under contention. Linux has a priority per thread and, with
 * autogroup scheduling, one per session, so all of them are set.
 */
export async function lowerPriority(pid: number): Promise<void> {
  // Main thread first, so that new threads inherit its priority.
  lower([String(pid)]);
  lower(await readdir(`/proc/${pid}/task`).catch(() => []));
  await writeFile(`/proc/${pid}/autogroup`, String(NICENESS)).catch(() => undefined);
}

function lower(threads: readonly string[]): void {
  for (const thread of threads) {
    try {
      setPriority(Number(thread), NICENESS);
    } catch {
      // The thread has exited.
    }
  }
}
