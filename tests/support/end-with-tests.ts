import type { RunningProcess } from '../../runtime/process/running-process.ts';

const alive = new Set<RunningProcess>();
process.once('exit', () => alive.forEach((running) => running.kill('SIGKILL')));

/** A test file that ends without disposing of a process must not leave it behind. */
export function endWithTests(running: RunningProcess): void {
  alive.add(running);
  void running.exited.then(() => alive.delete(running));
}
