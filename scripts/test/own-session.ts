import { spawn } from 'node:child_process';
import { waitForExit } from '../../runtime/process/exit-status.ts';

/** Delay before SIGKILL, for a child whose blocked event loop cannot handle SIGTERM. */
const GRACE_MS = 5000;
const TERMINATION_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'];

/** Exit code of a test process whose current file has timed out. */
export const EXIT_FILE_TIMEOUT = 75;

/**
 * Runs a Node program in its own session and exits with its code. Linux's autogroup scheduler shares CPU per session,
 * and each server has one; in a single session, all tests together would get one server's share and appear to hang.
 *
 * After a file times out, the program is restarted to keep the same concurrency. The exit code still reports the timeout.
 */
export async function runInOwnSession(args: readonly string[]): Promise<never> {
  const firstCode = await runOnce(args);
  let code = firstCode;
  while (code === EXIT_FILE_TIMEOUT) code = await runOnce(args);
  process.exit(firstCode);
}

async function runOnce(args: readonly string[]): Promise<number> {
  // Node's test runner passes its defaults as flags. The product would treat this one as set by the operator.
  const options = process.execArgv.filter((option) => !option.startsWith('--network-family-autoselection-attempt'));
  const child = spawn(process.execPath, [...options, ...args], { stdio: 'inherit', detached: true });
  const signalAll = (signal: NodeJS.Signals): void => {
    try {
      if (child.pid !== undefined) process.kill(-child.pid, signal);
    } catch {
      // The process group has already exited.
    }
  };
  // Forward signals, because the terminal cannot reach another session.
  const end = (): void => {
    signalAll('SIGTERM');
    setTimeout(() => signalAll('SIGKILL'), GRACE_MS);
  };
  for (const signal of TERMINATION_SIGNALS) process.on(signal, end);
  const { code } = await waitForExit(child);
  signalAll('SIGTERM');
  for (const signal of TERMINATION_SIGNALS) process.off(signal, end);
  return code ?? 1;
}
