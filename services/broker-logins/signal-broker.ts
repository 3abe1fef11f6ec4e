import { readFileSync } from 'node:fs';
import { CommandFailure } from '../../platform/lifecycle/command-failure.ts';

/** Matches a /proc status whose caught-signals mask includes SIGHUP (signal 1, the lowest bit). */
const CATCHES_HANGUP = /^SigCgt:\s*[0-9a-f]*[13579bdf]$/m;

/** Reads Mosquitto's PID file. Returns undefined if the file does not exist, as when the broker is stopped. */
export function readPidFile(path: string): number | undefined {
  let text: string;
  try {
    text = readFileSync(path, 'utf8').trim();
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return undefined;
    throw error;
  }
  if (!/^[1-9][0-9]{0,9}$/.test(text)) throw new CommandFailure(`${path} does not hold a process id`);
  return Number(text);
}

/**
 * Sends SIGHUP so that Mosquitto reloads its files. Returns false without signalling if the process is missing or has
 * no SIGHUP handler: the signal would kill a broker that is still starting, or an unrelated process that reused the
 * PID.
 */
export function signalBrokerReload(pid: number): boolean {
  try {
    if (process.platform === 'linux' && !CATCHES_HANGUP.test(readFileSync(`/proc/${pid}/status`, 'utf8'))) return false;
    return process.kill(pid, 'SIGHUP');
  } catch (error) {
    if (error instanceof Error && 'code' in error && ['ENOENT', 'ESRCH'].includes(String(error.code))) return false;
    throw error;
  }
}
