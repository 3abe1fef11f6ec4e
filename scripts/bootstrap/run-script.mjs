import { spawn } from 'node:child_process';
import { constants } from 'node:os';
import { pathToFileURL } from 'node:url';
import { setFlagsFromString } from 'node:v8';

const FORWARDED = ['SIGINT', 'SIGTERM', 'SIGHUP'];
const PARENT_POLL_MS = 1000;

/** Detects that npm was killed without forwarding a signal, by watching for a change of parent process. */
function watchForNpm(onOrphaned) {
  if (process.env.npm_lifecycle_event === undefined) return undefined;
  const npm = process.ppid;
  const poll = setInterval(() => {
    if (process.ppid === npm) return;
    clearInterval(poll);
    onOrphaned();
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
    const poll = watchForNpm(() => child.kill('SIGTERM'));
    child.once('error', reject);
    child.once('exit', (code, signal) => {
      clearInterval(poll);
      for (const each of FORWARDED) process.off(each, forward);
      resolve(code ?? 128 + (constants.signals[signal] ?? 0));
    });
  });
}

/**
 * Runs the supervisor of `telltale start` in this process, which would otherwise wait beside it for as long as the
 * platform runs. Returns its exit code.
 */
export async function runSupervisor(program, args) {
  // No reading or alert passes through the supervisor, so it trades speed for memory.
  setFlagsFromString('--semi-space-growth-factor=1');
  setFlagsFromString('--optimize-for-size');
  process.argv = [process.execPath, program, ...args];
  // Not a signal: a second one would cut short a shutdown that has already begun.
  watchForNpm(() => process.emit('disconnect'));
  await import(pathToFileURL(program).href);
  return process.exitCode;
}
