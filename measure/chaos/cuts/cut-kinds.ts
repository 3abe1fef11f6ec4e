import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { archivePathAt } from '../../../cli/system/backup/archive-folder.ts';
import { packClosedDays } from '../../../control/system/chunks/pack-closed-days.ts';
import { DAY_MS } from '../../../core/time/units.ts';
import { runProcess } from '../../../runtime/process/running-process.ts';
import { waitUntil } from '../../../testbed/load/timing.ts';
import { buildRelease } from '../../../testbed/releases/build-release.ts';
import { PREVIOUS_RELEASE } from '../../../testbed/releases/releases.ts';
import { openDatabase, withRedis } from '../../../testbed/stack/clients.ts';
import { programSpec } from '../../../testbed/stack/program.ts';
import type { Installation } from './installation.ts';

export interface CutKind {
  readonly name: string;
  /** About as long as the activity takes. The cut falls at a seeded share of this time. */
  readonly windowMs: number;
  /** Calls `begun` when the activity begins, resolves when it has ended, and rejects if the processes die before. */
  readonly run: (installation: Installation, begun: () => void) => Promise<unknown>;
}

/** The last two replace the installation, so the others run on a new one first, and later on an upgraded one. */
export const CUT_KINDS: readonly [CutKind, ...CutKind[]] = [
  { name: 'load', windowMs: 3000, run: (installation, begun) => follow(installation, () => true, begun) },
  { name: 'checkpoint', windowMs: 100, run: checkpoint },
  { name: 'packing', windowMs: 500, run: pack },
  { name: 'redis-rewrite', windowMs: 10, run: rewriteRedisLog },
  { name: 'backup', windowMs: 500, run: backUp },
  { name: 'first-start', windowMs: 5000, run: startFirst },
  { name: 'upgrade', windowMs: 100, run: upgrade },
];

const WATCH = { withinMs: 180_000, everyMs: 2 };

/** Follows an activity that shows in the data folder. */
async function follow(installation: Installation, isUnderWay: () => boolean, begun: () => void): Promise<void> {
  if (!(await waitUntil(isUnderWay, WATCH))) throw new Error('the activity did not begin');
  begun();
  await waitUntil(() => !isUnderWay() || !installation.isRunning, WATCH);
  if (isUnderWay()) throw new Error('the activity did not end');
}

/** Restarts the installation, and follows an activity of that start. */
async function followStart(installation: Installation, isUnderWay: () => boolean, begun: () => void): Promise<void> {
  const activity = follow(installation, isUnderWay, begun);
  await Promise.race([activity, installation.start().then(() => activity)]);
}

async function checkpoint(installation: Installation, begun: () => void): Promise<void> {
  await using database = openDatabase((await installation.loadAddresses()).database_url);
  // A regular checkpoint follows a whole segment of the log, and so recycles one.
  await database.query('SELECT pg_switch_wal()');
  begun();
  await database.query('CHECKPOINT');
}

/** Calls the worker's own function, because the worker first packs two minutes after its start. */
async function pack(installation: Installation, begun: () => void): Promise<void> {
  await using database = openDatabase((await installation.loadAddresses()).database_url);
  const afterBatch = (): boolean => {
    begun();
    return false;
  };
  // The audit finds duplicates by the minute rollups, so they have to stay.
  const options = { shardCount: 1, shouldStop: afterBatch, mayDropMinutes: () => false };
  await packClosedDays({ database }, { endedByMs: Date.now() - DAY_MS, ...options });
}

async function rewriteRedisLog(installation: Installation, begun: () => void): Promise<void> {
  await withRedis((await installation.loadAddresses()).redis_url, (redis) => redis.bgrewriteaof());
  // The manifest lists a second increment until the new base has replaced the first.
  const manifest = join(installation.folder, 'redis/appendonlydir/appendonly.aof.manifest');
  await follow(installation, () => readFileSync(manifest, 'utf8').split('type i').length > 2, begun);
}

async function backUp(installation: Installation, begun: () => void): Promise<void> {
  const folder = join(installation.folder, 'backups');
  const settings = { TELLTALE_DEV_DIR: installation.folder };
  rmSync(folder, { recursive: true, force: true });
  await runProcess(programSpec('scripts/backup.js', ['backup', folder], { settings }));
  // A start makes up for a night without a backup.
  const overdue = archivePathAt(folder, 'nightly', Date.now() - 2 * DAY_MS);
  for (const name of readdirSync(folder)) renameSync(join(folder, name), overdue);
  await followStart(installation, () => readdirSync(folder).some((name) => name.endsWith('.partial')), begun);
}

async function startFirst(installation: Installation, begun: () => void): Promise<void> {
  await installation.erase();
  begun();
  await installation.start();
}

async function upgrade(installation: Installation, begun: () => void): Promise<void> {
  await installation.erase();
  await installation.start({ command: [join(await buildRelease(PREVIOUS_RELEASE), 'scripts/start.js')] });
  // As in an older installation, only the last changes and the stop may not be on disk yet.
  execFileSync('sync', ['--file-system', installation.folder]);
  await installation.workload.change();
  const log = join(installation.folder, 'logs/migrate.log');
  writeFileSync(log, '');
  const isMigrating = (): boolean => /^> Migrating files(?!.*up to date)/s.test(readFileSync(log, 'utf8'));
  await followStart(installation, isMigrating, begun);
}
