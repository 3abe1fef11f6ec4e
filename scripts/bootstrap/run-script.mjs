import { spawn } from 'node:child_process';
import { constants } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { programIn } from './sources.mjs';

const FORWARDED = ['SIGINT', 'SIGTERM', 'SIGHUP'];
const PARENT_POLL_MS = 1000;
/** Internal environment variable that marks the restarted process, and lists the variables added for it. */
const ADDED_VARIABLES = 'SUPERVISOR_ADDED_VARIABLES';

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
 * Replaces this process with the same command, because V8 and glibc read their options only at the start. That also drops
 * what a build has loaded. Returns in the new process, with the original environment for its children.
 */
function restartWith({ nodeOptions, env }) {
  const added = process.env[ADDED_VARIABLES];
  if (added !== undefined) {
    for (const name of [ADDED_VARIABLES, ...added.split(',')]) Reflect.deleteProperty(process.env, name);
    return;
  }
  // execve would close the IPC channel to a parent such as a process manager.
  if (process.channel !== undefined) return;
  const names = Object.keys(env).filter((name) => !(name in process.env));
  const command = [process.execPath, ...nodeOptions, ...process.execArgv, ...process.argv.slice(1)];
  process.execve(process.execPath, command, { ...env, ...process.env, [ADDED_VARIABLES]: names.join(',') });
}

/**
 * Runs the supervisor of `telltale start` in this process, which would otherwise wait beside it for as long as the
 * platform runs. Returns its exit code.
 */
export async function runSupervisor(dist, args) {
  const { SUPERVISOR_MEMORY_OPTIONS } = await import(pathToFileURL(join(dist, 'runtime/process/small-memory.js')).href);
  restartWith(SUPERVISOR_MEMORY_OPTIONS);
  const program = programIn(dist, 'scripts/start.js');
  process.argv = [process.execPath, program, ...args];
  // Not a signal: a second one would cut short a shutdown that has already begun.
  watchForNpm(() => process.emit('disconnect'));
  await import(pathToFileURL(program).href);
  return process.exitCode;
}
