import { z } from 'zod';
import { FIRST_CURSOR } from '../../../contracts/alerts/cursor.ts';
import { channelHealthField, NOTIFY_CURSOR_FIELD } from '../../../contracts/redis/probe-record.ts';
import { consumerGroups, redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { streamFieldValue } from '../../../contracts/redis/stream-fields.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { defineLuaScript, defineTransientScript, type RedisScript } from '../../../platform/redis/script.ts';
import type { JobMessageResult } from '../send-job.ts';

/** TTL of the coordinator's lease, which bounds the failover time after a crash. */
export const COORDINATOR_LEASE_MS = 3000;
const PROCESS_TTL_MS = 4000;
const SCAN_COUNT = 2000;
const REVOKED = 'revoked';

/** Fields of the log hash. Values are JSON. */
export const notificationLogFields = {
  cursor: NOTIFY_CURSOR_FIELD,
  alert: (id: string) => `alert|${id}`,
  progress: (alert: string) => `progress|${alert}`,
  delivery: (id: string) => `delivery|${id}`,
  health: channelHealthField,
  job: (id: string) => `job|${id}`,
  claim: (job: string) => `claim|${job}`,
} as const;

export interface CoordinatorHeartbeatResult {
  /** Undefined unless the lease was acquired. `vacantMs`: how long it had been vacant. */
  readonly lease: { readonly revision: number; readonly vacantMs: number } | undefined;
  readonly liveProcesses: ReadonlySet<string>;
  /** The latest term, of any process. */
  readonly term: string;
}

export interface CoordinatorCommit {
  readonly term: string;
  readonly revision: number;
  /** Log fields to write; undefined deletes a field. */
  readonly fields: ReadonlyMap<string, unknown>;
  readonly history?: unknown;
  readonly resultsUpTo?: string | undefined;
  readonly isLast?: boolean;
}

const heartbeatSchema = z.tuple([z.number(), z.number(), z.array(z.string()), z.string()]);
const claimSchema = z.tuple([z.number(), z.string()]);

/** The notifier's state in Redis. Only the holder of the lease writes the log; any process claims jobs and reports results. */
export class NotifierStore {
  readonly process: string;
  readonly #redis: Redis;
  readonly #heartbeat: RedisScript;
  readonly #commit: RedisScript;
  readonly #renew: RedisScript;
  readonly #claim: RedisScript;
  readonly #appendResults: RedisScript;
  readonly #advanceGroup: RedisScript;

  constructor(redis: Redis, process: string) {
    this.#redis = redis;
    this.process = process;
    this.#heartbeat = defineTransientScript(redis, 'ttNotifyHeartbeat', 'heartbeat.lua', import.meta.url);
    this.#commit = defineLuaScript(redis, 'ttNotifyCommit', 'commit.lua', import.meta.url);
    this.#renew = defineTransientScript(redis, 'ttNotifyRenew', 'commit.lua', import.meta.url);
    this.#claim = defineLuaScript(redis, 'ttNotifyClaim', 'claim.lua', import.meta.url);
    this.#appendResults = defineLuaScript(redis, 'ttNotifyResults', 'append-results.lua', import.meta.url);
    this.#advanceGroup = defineLuaScript(redis, 'ttNotifyAdvance', 'advance-group.lua', import.meta.url);
  }

  /** @param term id for a new term, if this process wants the lease */
  async heartbeat(term = ''): Promise<CoordinatorHeartbeatResult> {
    const keys = [redisKeys.notifyLease, redisKeys.notifyProcesses];
    const reply = await this.#heartbeat(keys, [this.process, PROCESS_TTL_MS, term, COORDINATOR_LEASE_MS]);
    const [revision, vacantMs, live, latest] = heartbeatSchema.parse(reply);
    return { lease: revision < 0 ? undefined : { revision, vacantMs }, liveProcesses: new Set(live), term: latest };
  }

  /** Commits a step and renews the lease. Returns false if the term has ended. */
  async commit({
    term,
    revision,
    fields,
    history,
    resultsUpTo = '',
    isLast = false,
  }: CoordinatorCommit): Promise<boolean> {
    const keys = [redisKeys.notifyLease, redisKeys.notifyLog, redisKeys.notifyHistory, redisKeys.notifyResults];
    const pairs = [...fields].flatMap(([field, value]) => [field, toJson(value)]);
    const head = [term, revision, isLast ? 0 : COORDINATOR_LEASE_MS, toJson(history), resultsUpTo];
    const isRenewal = fields.size === 0 && history === undefined && resultsUpTo === '' && !isLast;
    const script = isRenewal ? this.#renew : this.#commit;
    return (await script(keys, [...head, pairs])) === 1;
  }

  async loadLog(): Promise<ReadonlyMap<string, string>> {
    const fields = new Map<string, string>();
    let cursor = '0';
    do {
      const [next, flat] = await this.#redis.hscan(redisKeys.notifyLog, cursor, 'COUNT', SCAN_COUNT);
      for (let i = 0; i + 1 < flat.length; i += 2) fields.set(flat[i] ?? '', flat[i + 1] ?? '');
      cursor = next;
    } while (cursor !== '0');
    return fields;
  }

  /** Claims a job. Returns whether this process may run it. */
  async claim(job: string, term: string): Promise<boolean> {
    return (await this.#claimAs(job, this.process, term))[0] === 1;
  }

  /** Keeps an unclaimed job from ever running. Returns the process that has claimed it, if any. */
  async revoke(job: string): Promise<string | undefined> {
    const [, holder] = await this.#claimAs(job, REVOKED, '');
    return holder === REVOKED || holder === '' ? undefined : holder;
  }

  async appendResults(results: readonly JobMessageResult[]): Promise<void> {
    await this.#appendResults([redisKeys.notifyResults], [JSON.stringify(results)]);
  }

  /** The last entry of the alert stream whose deliveries are all in PostgreSQL, by this release or an earlier one. */
  async findRecordedCursor(): Promise<string> {
    const groups = await this.#redis.xinfo('GROUPS', redisKeys.alerts).catch((error: unknown) => {
      if (error instanceof Error && error.message.includes('no such key')) return [];
      throw error;
    });
    const group = z
      .array(z.array(z.coerce.string()))
      .parse(groups)
      .find((flat) => streamFieldValue(flat, 'name') === consumerGroups.notify);
    if (group === undefined) return FIRST_CURSOR;
    if (streamFieldValue(group, 'pending') === '0') return streamFieldValue(group, 'last-delivered-id') ?? FIRST_CURSOR;
    const [, oldest] = await this.#redis.xpending(redisKeys.alerts, consumerGroups.notify);
    const [before] = await this.#redis.xrevrange(redisKeys.alerts, `(${String(oldest)}`, '-', 'COUNT', 1);
    return before?.[0] ?? FIRST_CURSOR;
  }

  /** Lets the worker trim the alert stream up to here. */
  async markRecorded(cursor: string): Promise<boolean> {
    return (await this.#advanceGroup([redisKeys.alerts], [consumerGroups.notify, cursor])) === 1;
  }

  async #claimAs(job: string, claimant: string, term: string): Promise<readonly [number, string]> {
    const keys = [redisKeys.notifyLease, redisKeys.notifyLog];
    return claimSchema.parse(
      await this.#claim(keys, [notificationLogFields.job(job), notificationLogFields.claim(job), claimant, term]),
    );
  }
}

const toJson = (value: unknown): string => (value === undefined ? '' : JSON.stringify(value));
