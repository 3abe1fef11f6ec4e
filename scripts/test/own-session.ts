import { spawn } from 'node:child_process';

/** Delay before SIGKILL, for a child whose blocked event loop cannot handle SIGTERM. */
const GRACE_MS = 5000;

/**
 * Runs a Node program in its own session and exits with its code. Linux's autogroup scheduler shares CPU per session,
 * and each server has one; in a single session, all tests together would get one server's share and appear to hang.
 */
export function runInOwnSession(args: readonly string[]): void {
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
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, end);
  child.once('exit', (code) => {
    signalAll('SIGTERM');
    process.exit(code ?? 1);
  });
}
