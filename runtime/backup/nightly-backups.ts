import { stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { withRedis } from '../../cli/stores/with-stores.ts';
import { listArchives } from '../../cli/system/backup/archive-folder.ts';
import { recordNightlyBackups } from '../../cli/system/backup/schedule-record.ts';
import { HOUR_MS, MINUTE_MS } from '../../core/time/units.ts';
import { awaitWithTimeout } from '../../platform/lifecycle/await-with-timeout.ts';
import { countRaisedAlerts, readLatestAlertCursor } from '../audit/raised-alerts.ts';
import { describeExit } from '../process/exit-status.ts';
import { lowerPriority } from '../process/lower-priority.ts';
import { compiledProgramPath } from '../settings/compiled.ts';
import type { StackConnections } from '../settings/environment.ts';
import type { StackSettings } from '../settings/settings.ts';
import type { LocalStack } from '../stack.ts';

/** The hour at which the nightly backup is due, in this machine's time zone. */
const NIGHT_HOUR = 3;
const RETRY_AFTER_FAILURE_MS = HOUR_MS;
const RETRY_AFTER_ALERT_MS = 15 * MINUTE_MS;
/** Alerts that keep coming must not prevent every backup. */
const MAX_TIMES_GIVEN_WAY = 3;
/** A backup that hangs, such as on a network drive, holds the embedded database. */
const TIME_LIMIT_MS = 2 * HOUR_MS;
const WATCH_INTERVAL_MS = 1000;

/** Undefined if nightly backups are off. */
function nightlyBackupFolder({ TELLTALE_DEV_BACKUP_DIR: folder, TELLTALE_DEV_DIR }: StackSettings): string | undefined {
  return folder === 'off' ? undefined : resolve(folder ?? join(TELLTALE_DEV_DIR, 'backups'));
}

export function lastNightMs(nowMs: number): number {
  const night = new Date(nowMs);
  if (night.getHours() < NIGHT_HOUR) night.setDate(night.getDate() - 1);
  return night.setHours(NIGHT_HOUR, 0, 0, 0);
}

/** Makes a backup each night, or as soon as it can after a night that was missed, and tells health about them. */
export class NightlyBackups {
  readonly #stack: LocalStack;
  readonly #stores: StackConnections;
  #failure: string | undefined;
  #timesGivenWay = 0;
  /** Monotonic time. */
  #retryAtMs = 0;

  constructor(stack: LocalStack, stores: StackConnections) {
    this.#stack = stack;
    this.#stores = stores;
  }

  async pass(signal: AbortSignal): Promise<void> {
    const folder = nightlyBackupFolder(this.#stack.settings);
    if (folder === undefined) return await withRedis(this.#stores.redisUrl, recordNightlyBackups);
    const sinceMs = await this.#report(folder, false);
    if (sinceMs >= lastNightMs(Date.now()) || performance.now() < this.#retryAtMs) return;
    await this.#report(folder, this.#stores.databaseFolder !== undefined);
    await this.#backUp(folder, signal).finally(() => this.#report(folder, false));
  }

  /** Returns the time of the newest archive, or else of the installation; Infinity while there is no folder to write to. */
  async #report(folder: string, holdsDatabase: boolean): Promise<number> {
    const data = await stat(this.#stack.settings.TELLTALE_DEV_DIR);
    const found = await listArchives(folder, 'nightly').catch(() => undefined);
    const newest = found?.archives.find(({ isPartial }) => !isPartial);
    const isOnSameDisk = newest?.device === data.dev;
    // Creating a chosen folder would put the backups on the wrong disk while theirs is unplugged.
    const isMissing = found === undefined && this.#stack.settings.TELLTALE_DEV_BACKUP_DIR !== undefined;
    const failure = isMissing
      ? `the folder ${folder} is missing or unreadable: mount its disk, or create it`
      : this.#failure;
    const record = { folder, lastMs: newest?.createdMs, failure, isOnSameDisk, holdsDatabase };
    await withRedis(this.#stores.redisUrl, (redis) => recordNightlyBackups(redis, record));
    if (isMissing) return Infinity;
    // A wrong clock may have dated the folder in the future.
    return newest?.createdMs ?? Math.min(data.birthtimeMs, Date.now() - performance.now());
  }

  async #backUp(folder: string, signal: AbortSignal): Promise<void> {
    const { redisUrl, databaseFolder } = this.#stores;
    const cursor = await readLatestAlertCursor(redisUrl);
    // People need the embedded database to look at an alert, and to acknowledge it.
    const givesWay = databaseFolder !== undefined && this.#timesGivenWay < MAX_TIMES_GIVEN_WAY;
    const running = await this.#stack.startUnsupervised({
      name: 'backup',
      command: process.execPath,
      args: [compiledProgramPath('runtime/backup/nightly-main.js'), folder],
      env: { ...process.env, TELLTALE_DEV_DIR: this.#stack.settings.TELLTALE_DEV_DIR },
    });
    try {
      await lowerPriority(running.pid);
      for (const endMs = performance.now() + TIME_LIMIT_MS; !signal.aborted;) {
        const status = await awaitWithTimeout(WATCH_INTERVAL_MS, running.exited);
        if (status?.code === 0) return this.#finish(undefined);
        if (status?.code === 1) return this.#finish(running.lastLines(1).join());
        if (status !== undefined) return this.#finish(`it ended with ${describeExit(status)}`);
        if (performance.now() > endMs) return this.#finish('it took over two hours');
        if (givesWay && (await countRaisedAlerts(redisUrl, cursor)) > 0) return this.#giveWay();
      }
    } finally {
      // It may hang. The next backup removes its partial archive.
      running.kill('SIGKILL');
    }
  }

  #finish(failure: string | undefined): void {
    this.#failure = failure;
    this.#timesGivenWay = 0;
    this.#retryAtMs = failure === undefined ? 0 : performance.now() + RETRY_AFTER_FAILURE_MS;
  }

  #giveWay(): void {
    this.#timesGivenWay += 1;
    this.#retryAtMs = performance.now() + RETRY_AFTER_ALERT_MS;
  }
}
