import type { RunningProcess } from '../../runtime/process/running-process.ts';

/** A test file that ends without disposing of a process must not leave it behind. */
export function endWithTests(running: RunningProcess): void {
  const kill = () => running.kill('SIGKILL');
  process.once('exit', kill);
  void running.exited.then(() => process.off('exit', kill));
}

const closers: (() => Promise<unknown>)[] = [];

/** Of something that test files that run together share. */
export function closeAfterTests(close: () => Promise<unknown>): void {
  closers.push(close);
}

/** After the last one of them: what is still open would keep the process alive, and take its time from others. */
export async function closeShared(): Promise<void> {
  await Promise.all(closers.splice(0).map((close) => close()));
}
