import { readFile } from 'node:fs/promises';
import { MINUTE_MS } from '../../core/time/units.ts';
import { awaitWithTimeout } from '../../platform/lifecycle/await-with-timeout.ts';
import type { ExitStatus } from './exit-status.ts';
import type { RunningProcess } from './running-process.ts';

/** An endless loop uses the processor too. */
const LONGEST_STOP_MS = 5 * MINUTE_MS;

/** Changes whenever the process has used the processor: `utime` and `stime` of proc(5). Constant without /proc. */
async function readProcessorTime(pid: number): Promise<string> {
  const stat = await readFile(`/proc/${pid}/stat`, 'utf8').catch(() => '');
  return /\) (?:\S+ ){11}(\d+ \d+)/.exec(stat)?.[1] ?? '';
}

/** Sends SIGTERM, and SIGKILL once the process has done nothing for `idleMs`. A slow one thus gets to finish. */
export async function stopPatiently(running: RunningProcess, idleMs: number, onBusy: () => void): Promise<ExitStatus> {
  running.kill('SIGTERM');
  for (let waitedMs = 0; waitedMs < LONGEST_STOP_MS; waitedMs += idleMs) {
    const before = await readProcessorTime(running.pid);
    const status = await awaitWithTimeout(idleMs, running.exited);
    if (status !== undefined) return status;
    if ((await readProcessorTime(running.pid)) === before) break;
    onBusy();
  }
  return await running.stop(0, 'SIGKILL');
}
