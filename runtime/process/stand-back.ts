import { readdir, writeFile } from 'node:fs/promises';
import { setPriority } from 'node:os';

const NICENESS = 5;

/**
 * From now on others come first when the cores are busy; alone it is as fast as before. On Linux each thread has a priority
 * of its own, and where sessions are scheduled as groups, that of the group counts between them.
 */
export async function standBack(pid: number): Promise<void> {
  // First the one that starts others, which inherit it.
  lower([String(pid)]);
  lower(await readdir(`/proc/${pid}/task`).catch(() => []));
  await writeFile(`/proc/${pid}/autogroup`, String(NICENESS)).catch(() => undefined);
}

function lower(threads: readonly string[]): void {
  for (const thread of threads) {
    try {
      setPriority(Number(thread), NICENESS);
    } catch {
      // It has ended meanwhile.
    }
  }
}
