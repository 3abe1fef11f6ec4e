import { setTimeout as delay } from 'node:timers/promises';
import { Cluster } from 'ioredis';
import { redisKeys, type LeaseName } from '../../../contracts/redis/redis-keys.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import type { GaugeSamples } from '../../../platform/metrics/metric-factory.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { defineLuaScript, defineTransientScript, type RedisScript } from '../../../platform/redis/script.ts';
import { Activity, type Pace } from '../../../platform/lifecycle/ticks.ts';
import { groupShardsBySlot } from '../../../platform/redis/shard-batches.ts';
import type { WorkerMetrics } from '../metrics.ts';
import type { WorkerObservability } from '../observers.ts';

/** Read-only view of the leases that a worker holds. */
export interface HeldLeases {
  /** Returns the fencing token for the tag, or undefined if this worker does not hold its lease. */
  tokenOf(tag: LeaseName): number | undefined;
}

export interface LeasesOptions {
  /** Unique id of this worker process. */
  readonly worker: string;
  readonly tags: readonly LeaseName[];
  readonly durationMs: number;
}

/** What decides whether leases move between two working processes. Neither keeps a free lease from being taken. */
export interface WorkerCondition {
  /** The worker could not keep up with more work yet, so it makes no other worker hand any over. */
  readonly isStarting?: boolean;
  /** The worker has a backlog. After a takeover, it clears that first instead of passing it to a cold process. */
  readonly isBehind?: boolean;
}

interface Lease {
  readonly token: number;
  /** Expiry on the local monotonic clock. */
  readonly untilMs: number;
}

/** Renewals per lease duration, so that two may fail without losing the lease. */
const CHECKS_PER_LEASE = 3;
/** Checks per usual interval while a lease is about to become free. */
const HURRIED_CHECKS = 10;
/** Lease durations for which a worker that has lost a lease hands none over. */
const SETTLE_LEASES = 3;
/** Lease durations after a takeover for which a backlog delays handovers. A longer one needs the other workers' help. */
const CATCH_UP_LEASES = 20;
/** Safety margins: the Redis clock has millisecond resolution and may run slightly faster than the local one. */
const CLOCK_RESOLUTION_MS = 2;
const CLOCK_DRIFT = 0.01;
/**
 * Each step of a check may wait for this fraction (1/n) of the check interval, so that all steps fit into one interval.
 */
const STEP_TIMEOUT_DIVISOR = 5;

/**
 * Acquires and renews this worker's leases, sharing them evenly between workers. Each shard and each global stream has
 * one owner at a time. A worker that was frozen sees its leases expire on the monotonic clock, and its stale writes are
 * rejected by their fencing token.
 */
export class Leases implements HeldLeases {
  /** Leases gained or lost. Redis cannot lose its data without that. */
  readonly changes = new Activity();
  /** Noted by each check that finds that a lease is about to become free. */
  readonly #vacancy = new Activity();
  readonly #redis: Redis;
  readonly #options: LeasesOptions;
  readonly #metrics: WorkerMetrics;
  readonly #log: Logger;
  readonly #lease: RedisScript;
  /** Only renewals are transient: a token must survive a restart, after which the clock may be behind. */
  readonly #renewal: RedisScript;
  readonly #announce: RedisScript;
  readonly #leases = new Map<LeaseName, Lease>();
  /** In-flight lease requests. A request to a slow cluster node is neither repeated nor awaited for long. */
  readonly #inFlight = new Map<LeaseName, Promise<void>>();
  readonly #stepTimeoutMs: number;
  #workers = 1;
  #lostMs = -Infinity;
  /** Leases being drained, with their tokens: no new work starts, and they are released at the next check. */
  #draining: ReadonlyMap<LeaseName, number> = new Map();

  constructor(redis: Redis, options: LeasesOptions, observers: WorkerObservability) {
    this.#redis = redis;
    this.#options = options;
    this.#metrics = observers.metrics;
    this.#log = observers.log;
    this.#lease = defineLuaScript(redis, 'ttLease', 'lease.lua', import.meta.url);
    this.#renewal = defineTransientScript(redis, 'ttRenewLease', 'lease.lua', import.meta.url);
    this.#announce = defineTransientScript(redis, 'ttAnnounce', 'announce.lua', import.meta.url);
    // A single server is either up or down. On a cluster, one slow node must not cost the leases on the others.
    this.#stepTimeoutMs = redis instanceof Cluster ? this.checkIntervalMs / STEP_TIMEOUT_DIVISOR : Infinity;
  }

  /** The longest interval at which `check` must be called. */
  get checkIntervalMs(): number {
    return this.#options.durationMs / CHECKS_PER_LEASE;
  }

  /** The pace of the checks. It quickens before a takeover or handover, so that a lease is not left free for a whole interval. */
  get pace(): Pace {
    const pauseMs = this.checkIntervalMs / HURRIED_CHECKS;
    return { pauseMs, idle: { pauseMs: this.checkIntervalMs, until: this.#vacancy, lingerMs: 2 * pauseMs } };
  }

  /** Workers on one machine check on the same ticks, so a lease ends before one, even if it was renewed a little late. */
  get #termMs(): number {
    return Math.round(this.#options.durationMs * 0.92);
  }

  tokenOf(tag: LeaseName): number | undefined {
    const lease = this.#leases.get(tag);
    return lease !== undefined && performance.now() < lease.untilMs ? lease.token : undefined;
  }

  /** Metric samples: the number of held leases by kind (`shard`, or the name of a global stream). */
  get held(): GaugeSamples<'lease'> {
    const counts = new Map<string, number>([['shard', 0]]);
    for (const tag of this.#options.tags) {
      const lease = typeof tag === 'number' ? 'shard' : tag;
      const isHeld = this.tokenOf(tag) !== undefined;
      counts.set(lease, (counts.get(lease) ?? 0) + (isHeld ? 1 : 0));
    }
    return [...counts].map(([lease, count]) => [{ lease }, count]);
  }

  /**
   * Renews held leases, releases those above this worker's share, and acquires free ones. Rejects if Redis is
   * unreachable.
   */
  async check({ isStarting = false, isBehind = false }: WorkerCondition = {}): Promise<void> {
    const { tags } = this.#options;
    if (isStarting && this.#leases.size === 0 && !(await this.#acquireAny())) return;
    const failures = (await Promise.all([this.#renew(), this.#heartbeat()])).flat();
    if (failures.length > 0 && this.#stepTimeoutMs === Infinity) throw failures[0];
    const share = Math.ceil(tags.length / Math.max(1, this.#workers));
    // A handover pauses a lease for a second. That must not add to a failover, nor hit the quorums when a worker returns.
    const held = [...this.#leases.keys()].sort((a, b) => Number(b === 'triggers') - Number(a === 'triggers'));
    const surplus = this.#mayHandOver(isBehind) ? held.filter((tag) => !this.#inFlight.has(tag)).slice(share) : [];
    failures.push(...(await this.#drain(surplus)), ...(await this.#acquire(share)));
    // The other workers hold more than their shares, so they will hand some over.
    if (tags.length - this.#leases.size > (this.#workers - 1) * share) this.#vacancy.note();
    if (failures.length === 0) return;
    if (tags.every((tag) => this.tokenOf(tag) === undefined)) throw failures[0];
    this.#log.debug({ err: failures[0], failures: failures.length }, 'some lease requests failed');
  }

  /** Releases all leases, so that other workers need not wait for them to expire. */
  async release(): Promise<void> {
    await this.#announce([redisKeys.workers], [this.#options.worker, 0]);
    const failures = [...(await this.#drain([...this.#leases.keys()])), ...(await this.#drain([]))];
    if (failures.length > 0) throw failures[0];
  }

  #mayHandOver(isBehind: boolean): boolean {
    const leasesSince = (atMs: number): number => (performance.now() - atMs) / this.#options.durationMs;
    if (leasesSince(this.#lostMs) <= SETTLE_LEASES) return false;
    return !isBehind || leasesSince(this.changes.lastMs) > CATCH_UP_LEASES;
  }

  async #heartbeat(): Promise<readonly unknown[]> {
    const counting = this.#announce([redisKeys.workers], [this.#options.worker, this.#termMs]).then((count) => {
      // After an outage of Redis every heartbeat has expired, and the first worker back would count only itself.
      this.#workers = Math.max(Number(count), Math.ceil(this.#workers / 2));
    });
    return await this.#waitFor([counting]);
  }

  async #renew(): Promise<readonly unknown[]> {
    const groups = groupShardsBySlot(this.#redis, [...this.#leases.keys()]);
    return await this.#waitFor(groups.map((tags) => this.#request(tags, '')));
  }

  async #acquireAny(): Promise<boolean> {
    const failures = await this.#acquire(1);
    if (this.#leases.size === 0 && failures.length > 0) throw failures[0];
    return this.#leases.size > 0;
  }

  async #acquire(share: number): Promise<readonly unknown[]> {
    const free = this.#options.tags.filter(
      (tag) => !this.#leases.has(tag) && !this.#draining.has(tag) && !this.#inFlight.has(tag),
    );
    // A worker exceeds its share only for leases that have stayed free for this long. If its own have just expired, the
    // others may not have had their turn yet.
    const isRecovering = performance.now() - this.#lostMs < this.checkIntervalMs / 2;
    const abandonedAfterMs = isRecovering ? Number.MAX_SAFE_INTEGER : 2 * this.checkIntervalMs;
    const before = this.#leases.size;
    const untilMs = performance.now() + this.#stepTimeoutMs;
    const failures: unknown[] = [];
    for (const tags of groupShardsBySlot(this.#redis, shuffled(free))) {
      if (performance.now() >= untilMs) break;
      failures.push(...(await this.#waitFor([this.#request(tags, abandonedAfterMs, share - this.#leases.size)])));
    }
    const taken = this.#leases.size - before;
    if (taken > 0) this.#log.info({ taken, held: this.#leases.size }, 'acquired leases');
    return failures;
  }

  async #drain(tags: readonly LeaseName[]): Promise<readonly unknown[]> {
    const before = this.#draining;
    const draining = new Map<LeaseName, number>();
    for (const tag of tags) {
      const lease = this.#leases.get(tag);
      if (lease !== undefined) draining.set(tag, lease.token);
      this.#leases.delete(tag);
    }
    this.#draining = draining;
    const failures = await this.#waitFor(
      [...before].map(async ([tag, token]) => {
        await this.#lease([redisKeys.lease(tag)], [this.#options.worker, 0, token]);
      }),
    );
    if (before.size > 0) this.#log.info({ given: before.size, held: this.#leases.size }, 'released leases');
    return failures;
  }

  /** Waits for the requests up to the step timeout, and returns the errors of those that failed in time. */
  async #waitFor(requests: readonly Promise<void>[]): Promise<readonly unknown[]> {
    const failures: unknown[] = [];
    const settled = Promise.all(requests.map((request) => request.catch((error: unknown) => failures.push(error))));
    await (this.#stepTimeoutMs === Infinity ? settled : Promise.race([settled, delay(this.#stepTimeoutMs)]));
    return failures;
  }

  /** Requests leases in one slot, or joins a request that is already in flight for them. */
  #request(tags: readonly LeaseName[], freeForMs: number | '', wanted = 0): Promise<void> {
    const pending = tags.map((tag) => this.#inFlight.get(tag)).find((request) => request !== undefined);
    if (pending !== undefined) return pending;
    const request = this.#send(tags, freeForMs, wanted).finally(() =>
      tags.forEach((tag) => this.#inFlight.delete(tag)),
    );
    for (const tag of tags) this.#inFlight.set(tag, request);
    return request;
  }

  async #send(tags: readonly LeaseName[], freeForMs: number | '', wanted: number): Promise<void> {
    // Measured from before the request, minus the clock margins, so that the lease expires locally first.
    const untilMs = performance.now() + this.#termMs * (1 - CLOCK_DRIFT) - CLOCK_RESOLUTION_MS;
    const values = [this.#options.worker, this.#termMs, freeForMs, wanted];
    const script = freeForMs === '' ? this.#renewal : this.#lease;
    const replies = (await script(tags.map(redisKeys.lease), values)) as readonly number[];
    for (const [index, tag] of tags.entries()) {
      const reply = replies[index] ?? 0;
      // An owner that works renews its lease long before the last interval.
      if (reply < 0 && -reply < this.checkIntervalMs) this.#vacancy.note();
      const token = Math.max(0, reply);
      if (token !== (this.#leases.get(tag)?.token ?? 0)) this.changes.note();
      if (token > 0) this.#leases.set(tag, { token, untilMs });
      else if (this.#leases.delete(tag)) {
        this.#lostMs = performance.now();
        this.#metrics.leasesLost.inc();
        this.#log.warn({ lease: tag }, 'a lease expired before it was renewed');
      }
    }
  }
}

/** Random order keeps workers that start together from competing for the same leases. */
function shuffled<T>(items: readonly T[]): T[] {
  return items
    .map((item) => ({ item, at: Math.random() }))
    .sort((a, b) => a.at - b.at)
    .map(({ item }) => item);
}
