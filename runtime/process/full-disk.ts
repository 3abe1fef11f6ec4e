import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { readFreeBytes } from '../../platform/files/free-space.ts';
import { CommandFailure } from './failure.ts';

/** A store fails with a few megabytes left, when its next file no longer fits. */
const FULL_BELOW_BYTES = 20_000_000;
/** Below the amount at which health reports a disk as almost full, so that admins are told once it is released. */
const RESERVE_BYTES = 100_000_000;
/** Taking the reserve must not itself cause that report. */
const RESERVE_FROM_FREE_BYTES = 400_000_000;

const reserveIn = (folder: string): string => join(folder, 'reserve');

/** Sets disk space aside, if there is enough. `fallocate` writes nothing; without it, as on macOS, there is no reserve. */
export async function keepReserve(folder: string): Promise<void> {
  const path = reserveIn(folder);
  if (existsSync(path) || ((await readFreeBytes(folder)) ?? 0) < RESERVE_FROM_FREE_BYTES) return;
  await promisify(execFile)('fallocate', ['-l', String(RESERVE_BYTES), path]).catch(() => rm(path, { force: true }));
}

/**
 * Frees the reserve if the disk is full, and returns whether it did. This waits for a store to fail, because whatever is
 * filling the disk would otherwise take that space too.
 */
export async function releaseReserve(folder: string, freeBytes: number | undefined): Promise<boolean> {
  if (!isDiskFull(freeBytes) || !existsSync(reserveIn(folder))) return false;
  await rm(reserveIn(folder));
  return true;
}

export const isDiskFull = (freeBytes: number | undefined): freeBytes is number =>
  freeBytes !== undefined && freeBytes < FULL_BELOW_BYTES;

export const describeReleasedReserve = (folder: string): string =>
  `The disk of ${folder} is full. Telltale has released its reserve in order to go on: free some space soon.`;

/** Puts the cause ahead of a failure on a full disk, whose own message is usually the end of a server's log. */
export function explainFullDisk(error: unknown, folder: string, freeBytes: number | undefined): unknown {
  if (!(error instanceof Error) || !isDiskFull(freeBytes)) return error;
  const cause = `Telltale has stopped because the disk is full: ${Math.floor(freeBytes / 1e6)} MB are free for ${folder}.`;
  const fix = 'Free disk space and start it again; a retention period limits its growth (docs/storage.md).';
  return new CommandFailure(`${cause} ${fix}\n\n${error.message}`, { cause: error });
}
