import { spawn } from 'node:child_process';
import { constants } from 'node:os';

const FORWARDED = ['SIGINT', 'SIGTERM', 'SIGHUP'];
const PARENT_POLL_MS = 1000;

/** Detects that npm was killed without forwarding a signal, by watching for a change of parent process. */
function watchForNpm(onOrphaned) {
  if (process.env.npm_lifecycle_event === undefined) return undefined;
  const npm = process.ppid;
  const poll = setInterval(() => {
    if (process.ppid !== npm) onOrphaned();
  }, PARENT_POLL_MS);
  poll.unref();
  return poll;
}

/**
 * Runs a Node script, forwards signals and returns its exit code. The IPC channel lets the child detect that this
 * process was killed.
 */
export function runScript(args, options) {
  return new Promise((resolve, reject) => {
    const child = spawn(process.execPath, args, { stdio: ['inherit', 'inherit', 'inherit', 'ipc'], ...options });
    const forward = (signal) => child.kill(signal);
    for (const signal of FORWARDED) process.on(signal, forward);
    const poll = watchForNpm(() => {
      clearInterval(poll);
      child.kill('SIGTERM');
    });
    child.once('error', reject);
    child.once('exit', (code, signal) => {
      clearInterval(poll);
      for (const each of FORWARDED) process.off(each, forward);
      resolve(code ?? 128 + (constants.signals[signal] ?? 0));
    });
  });
}
