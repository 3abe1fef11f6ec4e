import { spawn } from 'node:child_process';

/** A program whose event loop hangs does not notice that it is asked to end. */
const GRACE_MS = 5000;

/**
 * Runs a program of Node in place of this process, in a session of its own. Linux shares the processors among sessions, and each
 * server has its own: all tests together would get as much as one server, and seem to hang to it.
 */
export function runInOwnSession(args: readonly string[]): void {
  const child = spawn(process.execPath, [...process.execArgv, ...args], { stdio: 'inherit', detached: true });
  const signalAll = (signal: NodeJS.Signals): void => {
    try {
      if (child.pid !== undefined) process.kill(-child.pid, signal);
    } catch {
      // Nobody is left.
    }
  };
  // The terminal does not reach it there, nor what it has started.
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
