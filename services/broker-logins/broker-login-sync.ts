import type { Pool } from 'pg';
import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import { awaitWithTimeout } from '../../platform/lifecycle/await-with-timeout.ts';
import { isDozing, UNTIL_COMMIT } from '../../platform/lifecycle/solo.ts';
import { RunLoop } from '../../platform/lifecycle/run-loop.ts';
import { toLoggableError } from '../../platform/log/loggable-error.ts';
import { createLogger } from '../../platform/log/logger.ts';
import { loadMqttCredentials, loadMqttCredentialsRevision } from '../../platform/postgres/mqtt-credentials.ts';
import { closePostgresPool, openPostgresPool } from '../../platform/postgres/open-postgres.ts';
import { openRedis, type Redis } from '../../platform/redis/open-redis.ts';
import type { RedisMetrics } from '../../platform/redis/redis-metrics.ts';
import type { BrokerLoginMetrics } from './logins-metrics.ts';
import { writeBrokerLoginFiles } from './write-logins.ts';

export interface BrokerLoginsTarget {
  readonly databaseUrl: string;
  /** Directory from which Mosquitto reads the password and ACL files. */
  readonly folder: string;
  /** Hash of the ingest service's MQTT password, in Mosquitto's format. */
  readonly ingestHash: string;
}

interface RefreshedLogins {
  readonly devices: number;
  /** Whether either file changed, so that Mosquitto must reload. */
  readonly changed: boolean;
}

/** Regenerates the broker's password and ACL files from the registry. */
export async function refreshBrokerLogins(target: BrokerLoginsTarget): Promise<RefreshedLogins> {
  const database = openDatabase(target);
  return await writeLogins(database, target).finally(() => database.end());
}

const log = createLogger('broker-logins', 'silent');
const openDatabase = ({ databaseUrl }: BrokerLoginsTarget): Pool =>
  openPostgresPool({ url: databaseUrl, name: 'telltale-broker-logins', maxConnections: 1 }, log);

async function writeLogins(database: Pool, { folder, ingestHash }: BrokerLoginsTarget): Promise<RefreshedLogins> {
  const devices = await loadMqttCredentials(database);
  return { devices: devices.length, changed: await writeBrokerLoginFiles(folder, { ingestHash, devices }) };
}

/** Polling interval for the registry version. Bounds how long a newly enrolled device waits for its login. */
const POLL_MS = 500;
/** The database is asked too, because API keys become valid and expire over time, and no worker may be projecting. */
const COMPARE_INTERVAL_MS = 10_000;
/** Repairs files that something else has changed. */
const REWRITE_INTERVAL_MS = 60_000;
const CLOSE_TIMEOUT_MS = 2000;

interface BrokerLoginSyncOptions {
  readonly target: BrokerLoginsTarget;
  /** Signals the broker to reload its files. Returns false if it could not be signalled; the reload is then retried. */
  readonly reload: () => boolean;
  /** Whether the broker is known to have read the files as they are now. */
  readonly isBrokerCurrent?: boolean;
  readonly redisUrl: string;
  readonly logError: (line: string) => void;
  readonly metrics?: { readonly logins: BrokerLoginMetrics; readonly redis: RedisMetrics };
}

/** Rewrites the broker's login files whenever the registry changes, and signals the broker to reload them. */
export class BrokerLoginSync {
  readonly #options: BrokerLoginSyncOptions;
  readonly #redis: Redis;
  readonly #database: Pool;
  readonly #loop: RunLoop;
  #isClosed = false;
  #version: string | null = null;
  #comparedAtMs = -Infinity;
  #written: { readonly revision: string | undefined; readonly devices: number; readonly atMs: number } | undefined;
  #failing = false;
  #needsReload: boolean;

  constructor(options: BrokerLoginSyncOptions) {
    this.#options = options;
    // A previous process may have written the files and exited before signalling the broker.
    this.#needsReload = options.isBrokerCurrent !== true;
    this.#database = openDatabase(options.target);
    this.#redis = openRedis({ url: options.redisUrl, name: 'broker-logins', mode: 'offline-queue' }, log);
    options.metrics?.redis.watch('broker-logins', this.#redis);
    const pass = () => this.#refresh().catch((error: unknown) => this.#report(error));
    const idle = { ...UNTIL_COMMIT, pauseMs: COMPARE_INTERVAL_MS };
    this.#loop = new RunLoop({ name: 'broker logins', log, pauseMs: POLL_MS, idle, pass });
    this.#loop.start();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isClosed = true;
    this.#redis.disconnect();
    // If it is disconnected between two attempts to reconnect, ioredis never settles the commands in its queue.
    await awaitWithTimeout(CLOSE_TIMEOUT_MS, this.#loop.close());
    await closePostgresPool(this.#database);
  }

  /** Counts every failure but logs only the first of a series. Errors caused by shutdown are ignored. */
  #report(error: unknown): void {
    if (this.#isClosed) return;
    this.#options.metrics?.logins.failures.inc();
    if (this.#failing) return;
    this.#failing = true;
    this.#options.logError(`Failed to write the broker logins, retrying: ${toLoggableError(error).message}`);
  }

  async #refresh(): Promise<void> {
    const version = await this.#redis.get(redisKeys.registryVersion);
    if (version !== this.#version) this.#written = undefined;
    if (this.#written === undefined || isDozing() || performance.now() - this.#comparedAtMs >= COMPARE_INTERVAL_MS) {
      const devices = await this.#writeIfOutdated();
      this.#version = version;
      this.#comparedAtMs = performance.now();
      this.#options.metrics?.logins.refreshed(devices);
    }
    // Retry until the signal is delivered: a broker that is just starting may have read the old files.
    if (this.#needsReload && this.#options.reload()) this.#needsReload = false;
    this.#failing = false;
  }

  /** Returns the number of devices that can log in. */
  async #writeIfOutdated(): Promise<number> {
    // Read before the logins, so that a change in between causes another write.
    const revision = await loadMqttCredentialsRevision(this.#database);
    const before = this.#written;
    const isRecent = before !== undefined && performance.now() - before.atMs < REWRITE_INTERVAL_MS;
    if (isRecent && before.revision === revision) return before.devices;
    const { devices, changed } = await writeLogins(this.#database, this.#options.target);
    this.#needsReload ||= changed;
    this.#written = { revision, devices, atMs: performance.now() };
    return devices;
  }
}
