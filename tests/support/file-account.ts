import { appendFileSync } from 'node:fs';
import { testTimingsPath, type TestFileTiming } from '../../scripts/test/file-timing.ts';
import { readStartedCpuMs } from './processor-time.ts';
import { requireVariable } from './require-variable.ts';

/** When the last file ended. To read it takes as long as many a file does. */
let lastStartedCpuMs: number | undefined;

/** Of the file that runs in this process now. */
let starts: Record<string, { count: number; ms: number }> = {};

/** Notes for the list of the slowest files how long a test waited for something to start. */
export async function countStart<T>(kind: string, start: () => Promise<T>): Promise<T> {
  const beganMs = performance.now();
  try {
    return await start();
  } finally {
    const { count, ms } = starts[kind] ?? { count: 0, ms: 0 };
    starts[kind] = { count: count + 1, ms: ms + performance.now() - beganMs };
  }
}

/** CPU time of processes that ended without their parent collecting it. */
let uncollectedCpuMs = 0;

/** Counts the CPU time of processes that `close` orphans, such as a browser's renderers. */
export async function countCpuBeforeClosing(close: () => Promise<void>): Promise<void> {
  const beforeMs = readStartedCpuMs();
  await close();
  uncollectedCpuMs += Math.max(0, beforeMs - readStartedCpuMs());
}

/** From now on everything is of this file. The answer writes its account for the runner. */
export function openFileAccount(file: string): (failed: string[]) => void {
  starts = {};
  uncollectedCpuMs = 0;
  const [beganMs, own, startedCpuMs] = [performance.now(), process.cpuUsage(), lastStartedCpuMs ?? readStartedCpuMs()];
  return (failed) => {
    lastStartedCpuMs = readStartedCpuMs();
    const { user, system } = process.cpuUsage(own);
    const account: TestFileTiming = {
      file,
      failed,
      tookMs: performance.now() - beganMs,
      ownCpuMs: (user + system) / 1000,
      startedCpuMs: Math.max(0, lastStartedCpuMs - startedCpuMs + uncollectedCpuMs),
      starts,
    };
    appendFileSync(testTimingsPath(requireVariable('TELLTALE_TEST_FOLDER')), `${JSON.stringify(account)}\n`);
  };
}
