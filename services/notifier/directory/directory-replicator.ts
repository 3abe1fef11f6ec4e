import { createHash, randomUUID } from 'node:crypto';
import type { Pool } from 'pg';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { queryPrepared } from '../../../platform/postgres/prepared-query.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { defineLuaScript, type RedisScript } from '../../../platform/redis/script.ts';
import {
  LAST_AUDIT_ENTRY_FIELD,
  loadDirectoryParts,
  DIRECTORY_REVISION_FIELD,
  SUBSCRIBER_FINGERPRINTS_QUERY,
  SUBSCRIBER_QUERY,
  SUBSCRIBER_PARTITION_PREFIX,
} from './parts.ts';

/** Interval of the full comparison, which catches the few changes that do not advance the audit log. */
const COMPARE_INTERVAL_MS = 5000;

const POLL_QUERY = `SELECT (SELECT hash FROM audit_head),
  EXISTS (SELECT FROM deliveries WHERE state = 'waiting' AND (queued_at IS NULL OR alert_id IS NULL)) AS waits`;

type Write = readonly [part: string, fingerprint: string, json: string];

/** Replicates the notifier's directory from PostgreSQL to Redis. */
export class RoutingDirectoryReplicator {
  /** Whether the last pass made the full comparison. */
  hasCompared = false;
  readonly #database: Pool;
  readonly #redis: Redis;
  readonly #write: RedisScript;
  #comparedMs = -Infinity;

  constructor(database: Pool, redis: Redis) {
    this.#database = database;
    this.#redis = redis;
    this.#write = defineLuaScript(redis, 'ttWriteDirectory', 'write-directory.lua', import.meta.url);
  }

  /** Returns whether anything has changed, or deliveries wait in PostgreSQL: one query serves both while idle. */
  async pass(): Promise<boolean> {
    const [{ rows }, projected] = await Promise.all([
      queryPrepared<{ hash: string | null; waits: boolean }>(this.#database, POLL_QUERY),
      this.#redis.hget(redisKeys.notifyDirectoryVersions, LAST_AUDIT_ENTRY_FIELD),
    ]);
    const auditHead = rows[0]?.hash ?? 'none';
    const waits = rows[0]?.waits === true;
    const isProjected = auditHead === projected;
    this.hasCompared = !isProjected || performance.now() - this.#comparedMs >= COMPARE_INTERVAL_MS;
    if (!this.hasCompared) return waits;
    const stored = new Map(Object.entries(await this.#redis.hgetall(redisKeys.notifyDirectoryVersions)));
    const writes = [...(await this.#changedSubscribers(stored)), ...(await this.#changedParts(stored))];
    if (writes.length > 0) writes.push([DIRECTORY_REVISION_FIELD, randomUUID(), '']);
    if (!isProjected) writes.push([LAST_AUDIT_ENTRY_FIELD, auditHead, '']);
    const keys = [redisKeys.notifyDirectory, redisKeys.notifyDirectoryVersions];
    if (writes.length > 0) await this.#write(keys, writes.flat());
    this.#comparedMs = performance.now();
    return waits || writes.length > 0;
  }

  async #changedParts(stored: ReadonlyMap<string, string>): Promise<readonly Write[]> {
    return Object.entries(await loadDirectoryParts(this.#database))
      .map(([part, json]): Write => [part, createHash('sha256').update(json).digest('base64url'), json])
      .filter(([part, fingerprint]) => stored.get(part) !== fingerprint);
  }

  async #changedSubscribers(stored: ReadonlyMap<string, string>): Promise<readonly Write[]> {
    const { rows } = await this.#database.query<{ part: string; fingerprint: string }>(SUBSCRIBER_FINGERPRINTS_QUERY);
    const writes = [...stored.keys()]
      .filter((part) => part.startsWith(SUBSCRIBER_PARTITION_PREFIX) && !rows.some((row) => row.part === part))
      .map((part): Write => [part, '', '']);
    for (const { part, fingerprint } of rows) {
      if (stored.get(part) === fingerprint) continue;
      const subscribers = await this.#database.query(SUBSCRIBER_QUERY, [
        part.slice(SUBSCRIBER_PARTITION_PREFIX.length),
      ]);
      writes.push([part, fingerprint, JSON.stringify(subscribers.rows)]);
    }
    return writes;
  }
}
