import { execFile } from 'node:child_process';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { CommandFailure } from '../lifecycle/command-failure.ts';
import { isSocketLocked, takeSocketLock } from './socket-lock.ts';

const SOCKET = 'start.socket';
/** Names the holder. It is the only lock of releases up to 0.7.0, and on file systems without sockets. */
const PID_FILE = 'start.lock';
/** Follows the pid of a holder that has the socket. Earlier releases ignore it. */
const HAS_SOCKET = '\n';
/** The commands that lock a data folder, as `ps` shows them. */
const LOCKING_COMMAND = /node.*[ /](start|backup|restore|migrate|move)(\.js)?(\s|$)/;

/** Returns the pid of the process that uses the data folder, if there is one. */
export async function findFolderHolder(folder: string): Promise<number | undefined> {
  const text = await readFile(join(folder, PID_FILE), 'utf8').catch(() => '');
  const pid = Number(text);
  if (!(pid > 0)) return undefined;
  const isHeld = text.endsWith(HAS_SOCKET) ? await isSocketLocked(join(folder, SOCKET)) : await isLockingCommand(pid);
  return isHeld ? pid : undefined;
}

/** After a reboot, the pid may belong to any program. */
async function isLockingCommand(pid: number): Promise<boolean> {
  if (pid === process.pid || pid === process.ppid) return false;
  const command = await readFile(`/proc/${pid}/cmdline`, 'utf8')
    .catch(async () => (await promisify(execFile)('ps', ['-ww', '-o', 'args=', '-p', String(pid)])).stdout)
    .catch(() => '');
  return LOCKING_COMMAND.test(command.replaceAll('\0', ' '));
}

/** Locks the data folder, because a second instance would corrupt the embedded database. */
export async function lockFolder(folder: string): Promise<AsyncDisposable> {
  const holder = await findFolderHolder(folder);
  const socket = holder === undefined ? await takeSocketLock(join(folder, SOCKET)).catch(() => null) : undefined;
  if (socket === undefined) {
    throw new CommandFailure(
      `Another Telltale${holder === undefined ? '' : ` (process ${holder})`} uses ${folder}. Stop it, or set TELLTALE_DEV_DIR to another folder and the TELLTALE_*_PORT variables to other ports.`,
    );
  }
  const path = join(folder, PID_FILE);
  await writeFile(path, `${process.pid}${socket === null ? '' : HAS_SOCKET}`, { mode: 0o600 });
  return {
    [Symbol.asyncDispose]: async () => {
      await rm(path, { force: true });
      await socket?.[Symbol.asyncDispose]();
    },
  };
}
