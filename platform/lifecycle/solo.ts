/**
 * A process runs solo if `telltale start` has started both it and its Redis. That Redis has no replica and syncs every other
 * write, so its restart loses only the transient writes. A service that someone else starts is never solo.
 *
 * With the embedded database, a solo process also dozes while nothing is committed. Every reading, alert and operator's
 * change ends in a commit, which the kernel reports to each process as a write to the database's log.
 */
import { watch, type FSWatcher } from 'node:fs';
import { join } from 'node:path';
import { Activity } from './ticks.ts';

/** Not a setting: only the supervisor sets it. Holds the embedded database's folder, or nothing. */
const VARIABLE = 'SOLO_DATABASE_FOLDER';
/** A busy database would wake every process with each commit, so a write ends the watch for this long. */
const UNWATCHED_MS = 1000;
/** Time for a commit's effects to reach Redis, and for the polls to find them there. */
const LINGER_MS = 2000;

const awake = new Activity();
awake.hold();
let watcher: FSWatcher | undefined;
let lingering: NodeJS.Timeout | undefined;
let rewatching: NodeJS.Timeout | undefined;

/**
 * The `idle` or `doze` of a poll that finds nothing new without a commit. As `idle`, its pass must not return `true`. The
 * pause stays below the 30 s after which monitoring calls the projection stale.
 */
export const UNTIL_COMMIT = { pauseMs: 20_000, until: awake };

export function soloEnvironment(isSolo: boolean, databaseFolder = ''): NodeJS.ProcessEnv {
  return { [VARIABLE]: isSolo ? databaseFolder : undefined };
}

export function isSolo(): boolean {
  return process.env[VARIABLE] !== undefined;
}

export function isDozing(): boolean {
  return awake.lastMs !== Infinity;
}

/** Keeps the usual timing for a few seconds, as a commit does. */
export function stayAwake(): void {
  awake.hold();
  lingering?.refresh();
}

function stopWatching(): void {
  watcher?.close();
  clearTimeout(rewatching);
  clearTimeout(lingering);
  lingering = undefined;
  awake.hold();
}

/** Replaces an earlier watch of this process. Where writes cannot be watched, it stays awake. */
export function dozeBetweenCommits(databaseFolder = process.env[VARIABLE] ?? ''): void {
  // Other systems may report a write only when the file is closed.
  if (databaseFolder === '' || process.platform !== 'linux') return;
  const wake = (): void => {
    stopWatching();
    rewatching = setTimeout(dozeBetweenCommits, UNWATCHED_MS, databaseFolder).unref();
  };
  stopWatching();
  try {
    watcher = watch(join(databaseFolder, 'pg_wal'), { persistent: false }, wake).on('error', wake);
    lingering = setTimeout(awake.note, LINGER_MS).unref();
  } catch {
    // The system's limit on watches is reached.
  }
}
