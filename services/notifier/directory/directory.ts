import type { Pool } from 'pg';
import type { Alert } from '../../../contracts/api/alerts.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { decryptChannel, type StoredChannel } from '../../../control/notifications/channels/stored-channel.ts';
import { parseRouteRow, type StoredRoute } from '../../../control/notifications/routes/stored-route.ts';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import type { AllowedAddresses } from '../../../platform/sending/web/allowed-addresses.ts';
import {
  loadDirectoryParts,
  subscriberPartitionOf,
  DIRECTORY_REVISION_FIELD,
  SUBSCRIBER_PARTITION_PREFIX,
  type DirectoryAccount,
  type DirectoryRows,
  type DirectorySubscriber,
} from './parts.ts';

/** In-memory copy of the routes, channels, accounts and subscribers in Redis. Survives their loss there. */
export class RoutingDirectory {
  /** Revision of the loaded directory; undefined before the first load. */
  revision: string | undefined;
  routes: ReadonlyMap<string, StoredRoute> = new Map();
  channels: ReadonlyMap<string, StoredChannel> = new Map();
  /** True if an enabled channel cannot be decrypted, usually because the key ring lacks its key. */
  hasUnreadableChannel = false;
  /** Enabled accounts by id. */
  accounts: ReadonlyMap<string, DirectoryAccount> = new Map();
  stoppedMails: ReadonlySet<string> = new Set();
  /** Tags by device id, only for devices that some route selects. */
  deviceTags: ReadonlyMap<string, readonly string[]> = new Map();
  /** Gateway id by device id, for adopted sensors. */
  deviceGateways: ReadonlyMap<string, string> = new Map();
  /** Recorded causes of active alerts, and of earthquakes that may still sound a siren, by alert id. */
  causes: ReadonlyMap<string, Alert['cause']> = new Map();
  /** Subscribers by directory part. */
  readonly subscribers = new Map<string, readonly DirectorySubscriber[]>();
  readonly #redis: Redis;
  readonly #keyRing: KeyRing;
  readonly #log: Logger;
  readonly #onChannels: (channels: Iterable<StoredChannel>) => void;
  readonly #allowedAddresses: AllowedAddresses | undefined;
  #fingerprints: Readonly<Record<string, string>> = {};
  #refreshed: Promise<unknown> = Promise.resolve();

  /** @param onChannels receives all channels whenever one has changed */
  constructor(
    redis: Redis,
    keyRing: KeyRing,
    log: Logger,
    onChannels: (channels: Iterable<StoredChannel>) => void,
    allowedAddresses?: AllowedAddresses,
  ) {
    this.#allowedAddresses = allowedAddresses;
    this.#redis = redis;
    this.#keyRing = keyRing;
    this.#log = log;
    this.#onChannels = onChannels;
  }

  findSubscriber(id: string): DirectorySubscriber | undefined {
    return this.subscribers.get(subscriberPartitionOf(id))?.find((subscriber) => subscriber.id === id);
  }

  /** Reloads the changed parts. Calls are serialised, so that an older read never overwrites a newer one. */
  async refresh(): Promise<void> {
    const refreshed = this.#refreshed.then(async () => await this.#read());
    this.#refreshed = refreshed.catch(() => undefined);
    await refreshed;
  }

  /** Loads everything but the subscribers without Redis, for a program that must send while Redis is down. */
  async loadFromDatabase(database: Pool): Promise<void> {
    for (const [part, json] of Object.entries(await loadDirectoryParts(database))) this.#apply(part, JSON.parse(json));
  }

  async #read(): Promise<void> {
    const revision = await this.#redis.hget(redisKeys.notifyDirectoryVersions, DIRECTORY_REVISION_FIELD);
    if (revision === null || revision === this.revision) return;
    const fingerprints = await this.#redis.hgetall(redisKeys.notifyDirectoryVersions);
    const parts = Object.keys(fingerprints).filter((part) => fingerprints[part] !== this.#fingerprints[part]);
    const values = parts.length === 0 ? [] : await this.#redis.hmget(redisKeys.notifyDirectory, ...parts);
    for (const [index, part] of parts.entries()) this.#apply(part, JSON.parse(values[index] ?? '[]'));
    for (const part of this.subscribers.keys()) if (!(part in fingerprints)) this.subscribers.delete(part);
    this.#fingerprints = fingerprints;
    this.revision = fingerprints[DIRECTORY_REVISION_FIELD];
  }

  #apply(part: string, rows: unknown): void {
    if (part.startsWith(SUBSCRIBER_PARTITION_PREFIX))
      this.subscribers.set(part, rows as readonly DirectorySubscriber[]);
    const { routes, channels, accounts, stoppedMails, deviceTags, deviceGateways, causes, allowedAddresses } = {
      [part]: rows,
    } as Partial<DirectoryRows>;
    if (allowedAddresses) this.#allowedAddresses?.replace(allowedAddresses);
    if (routes) this.routes = this.#openEach(routes, parseRouteRow);
    if (channels) {
      this.channels = this.#openEach(channels, ({ failing_since: since, ...row }) =>
        decryptChannel({ ...row, failing_since: since === null ? null : new Date(since) }, this.#keyRing),
      );
      this.hasUnreadableChannel = channels.some(({ id, disabled }) => !disabled && !this.channels.has(id));
      this.#onChannels(this.channels.values());
    }
    if (accounts) this.accounts = new Map(accounts.map((account) => [account.id, account]));
    if (stoppedMails) this.stoppedMails = new Set(stoppedMails.map(({ route, account }) => `${route}|${account}`));
    if (deviceTags) this.deviceTags = new Map(deviceTags.map(({ device, tags }) => [device, tags]));
    if (deviceGateways) this.deviceGateways = new Map(deviceGateways.map(({ device, gateway }) => [device, gateway]));
    if (causes) this.causes = new Map(causes.map(({ alert, cause }) => [alert, cause]));
  }

  /** Parses rows one by one, so that an unreadable row does not affect the others. */
  #openEach<Row extends { readonly id: string }, T>(
    rows: readonly Row[],
    open: (row: Row) => T,
  ): ReadonlyMap<string, T> {
    const opened = new Map<string, T>();
    for (const row of rows) {
      try {
        opened.set(row.id, open(row));
      } catch (error) {
        this.#log.error({ err: error, id: row.id }, 'a route or channel cannot be read and is not used');
      }
    }
    return opened;
  }
}
