import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

/** A hung mount must not block the bench. */
const TIMEOUT_MS = 30_000;

/**
 * Flushes dirty pages, because delayed write-back from a build or an earlier bench can stall an AOF fsync for hundreds
 * of milliseconds. Does nothing if `sync` is unavailable.
 */
export async function flushDiskCache(): Promise<void> {
  await promisify(execFile)('sync', { timeout: TIMEOUT_MS }).catch(() => undefined);
}
