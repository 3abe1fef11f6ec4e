import { spawn } from 'node:child_process';

/**
 * Runs a program of Node in place of this process, in a session of its own. Linux shares the processors among sessions, and each
 * server has its own: all tests together would get as much as one server, and seem to hang to it.
 */
export function runInOwnSession(args: readonly string[]): void {
  const child = spawn(process.execPath, [...process.execArgv, ...args], { stdio: 'inherit', detached: true });
  // The terminal does not reach it there, nor what it has started.
  const end = (): void => {
    if (child.pid !== undefined && child.exitCode === null) process.kill(-child.pid, 'SIGTERM');
  };
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, end);
  child.once('exit', (code) => process.exit(code ?? 1));
}
