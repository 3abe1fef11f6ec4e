import type { Pool } from 'pg';
import { parseInstallationRecord } from '../../../contracts/redis/installation-record.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { readRedisClockMs } from '../../../control/system/health/read-pipeline-state.ts';
import { findLocalDataDirectory, loadGrowthRate } from '../../../control/system/retention/storage-growth.ts';
import type { GrowthRate } from '../../../core/health/disk-space.ts';
import type { InstallationState } from '../../../core/health/installation.ts';
import { readFreeBytes } from '../../../platform/files/free-space.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import { readAnonymousAccessReports } from '../../../platform/redis/anonymous-access.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { writeTransient } from '../../../platform/redis/script.ts';

/** The database's size is sampled every two minutes. */
const PASSES_PER_QUERY = 12;
/** A longer pause between checks is downtime of the notifiers, in which the API may have run. */
const MAX_PAUSE_S = 35;

export interface InstallationProbeOptions {
  readonly database: Pool;
  readonly databaseUrl: string;
  readonly redis: Redis;
  readonly log: Logger;
  /** The value of TELLTALE_NOTIFIER_DISK_DIR. */
  readonly diskDir: string | undefined;
  /** Undefined while unknown, or if health notices are turned off. */
  readonly haveNoticesRecipient: () => boolean | undefined;
  readonly describeHeartbeat?: () => InstallationState['heartbeat'];
  /** Undefined unless this process coordinates. */
  readonly describeReplies?: () => InstallationState['replies'];
  readonly findLowNtfyHosts: () => readonly string[];
}

/** Publishes what other readers of health cannot observe: the disk, how long the API is gone, and who gets notices. */
export class InstallationProbe {
  readonly #options: InstallationProbeOptions;
  #folder: string | undefined;
  #rate: GrowthRate | undefined;
  #isQuerying = false;
  #passes = 0;
  #hasWarned = false;

  constructor(options: InstallationProbeOptions) {
    this.#options = options;
    this.#folder = options.diskDir;
  }

  async pass(): Promise<void> {
    const { redis, haveNoticesRecipient } = this.#options;
    const checkedMs = await readRedisClockMs(redis);
    const haveRecipient = haveNoticesRecipient();
    const state: InstallationState = {
      disk: await this.#measureDisk(),
      api: await this.#findApi(checkedMs),
      notices: haveRecipient === undefined ? undefined : { haveRecipient },
      heartbeat: this.#options.describeHeartbeat?.(),
      replies: this.#options.describeReplies?.(),
      ntfyQuota: { lowHosts: this.#options.findLowNtfyHosts() },
    };
    const fields = Object.entries(state).flatMap(([name, part]) =>
      part ? [name, JSON.stringify({ ...part, checkedMs })] : [],
    );
    if (fields.length > 0) await writeTransient(redis, 'hset', redisKeys.installation, ...fields);
  }

  async #findApi(nowMs: number): Promise<InstallationState['api']> {
    const { redis } = this.#options;
    if ((await readAnonymousAccessReports(redis)).some(({ service }) => service === 'api')) return { missingS: 0 };
    const { api } = parseInstallationRecord(await redis.hgetall(redisKeys.installation));
    if (api === undefined) return undefined;
    const pauseS = Math.max(0, nowMs - api.checkedMs) / 1000;
    return { missingS: pauseS > MAX_PAUSE_S ? 0 : api.missingS + pauseS };
  }

  async #measureDisk(): Promise<InstallationState['disk']> {
    const { diskDir, log } = this.#options;
    if (diskDir === 'none') return undefined;
    // Not awaited: a full disk may make the database hang.
    if (this.#passes++ % PASSES_PER_QUERY === 0 && !this.#isQuerying) void this.#queryDatabase();
    const freeBytes = this.#folder === undefined ? undefined : await readFreeBytes(this.#folder);
    if (freeBytes === undefined && diskDir !== undefined && !this.#hasWarned) {
      this.#hasWarned = true;
      log.warn({ path: diskDir }, 'disk space is not checked: TELLTALE_NOTIFIER_DISK_DIR must name an existing folder');
    }
    return freeBytes === undefined ? undefined : { freeBytes, rate: this.#rate };
  }

  async #queryDatabase(): Promise<void> {
    const { database, databaseUrl } = this.#options;
    this.#isQuerying = true;
    try {
      this.#folder ??= await findLocalDataDirectory({ database }, databaseUrl);
      if (this.#folder !== undefined) this.#rate = await loadGrowthRate({ database });
    } catch {
      // An outage has its own finding. The last known rate stays in use.
    } finally {
      this.#isQuerying = false;
    }
  }
}
