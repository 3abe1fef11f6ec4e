import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { shardOf } from '../../../contracts/redis/shard.ts';
import type { RateLimitPolicy } from '../../../core/limits/gcra.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import { RateLimitScript } from '../../../platform/redis/limit-script.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { readProcessReports } from '../../../platform/redis/process-report.ts';
import { Activity, repeat } from '../../../platform/lifecycle/ticks.ts';
import { RateLimitQuota, consumeQuotas, type RateLimitVerdict } from '../../../core/limits/rate-limit-quota.ts';
import { RateLimitQuotaCache } from './quota-cache.ts';

export interface IngestRateLimitPolicies {
  /** Policies for a device class. Must return the same array instance for the same class. */
  readonly device: (deviceClass: string) => readonly RateLimitPolicy[];
  readonly address: readonly RateLimitPolicy[];
  /** Policies for all requests to this process combined. */
  readonly overall: readonly RateLimitPolicy[];
}

export interface RateLimitSubject {
  readonly deviceId: string;
  readonly deviceClass: string;
  /** An IPv4 address or the /64 of an IPv6 address; undefined if unknown (MQTT). */
  readonly address: string | undefined;
}

/** Interval at which heavily used allowances are synchronised with other processes. */
const REPORT_INTERVAL_MS = 20;
/** Interval at which all used allowances are synchronised. Nearly all are lightly used. */
const REPORT_ALL_INTERVAL_MS = 1000;
const MAX_KEYS_PER_REPORT = 256;
const SWEEP_INTERVAL_MS = 10_000;
/** Number of hash tags that address keys are spread over in a cluster. */
const ADDRESS_SLOTS = 16;

/**
 * Applies the overall, per-address and per-device rate limits before signature verification. Decisions are made in
 * memory. Usage is reported to Redis, which returns the combined usage of all processes. See
 * docs/adr/0006-limits-decided-in-memory.md.
 */
export class RateLimiter {
  readonly #redis: Redis;
  readonly #limits: IngestRateLimitPolicies;
  readonly #script: RateLimitScript;
  readonly #log: Logger;
  readonly #devices: RateLimitQuotaCache;
  readonly #addresses: RateLimitQuotaCache;
  readonly #unreported = new Set<RateLimitQuota>();
  /** The unreported allowances that are heavily used and so are synchronised sooner. */
  readonly #urgent = new Set<RateLimitQuota>();
  readonly #heavyUse = new Activity();
  readonly #overall: RateLimitQuota;
  readonly #stops: (() => void)[] = [];
  #reporting = false;
  #reportedAllMs = 0;

  constructor(options: { redis: Redis; shardCount: number; limits: IngestRateLimitPolicies; log: Logger }) {
    this.#redis = options.redis;
    this.#limits = options.limits;
    this.#log = options.log;
    this.#script = new RateLimitScript(options.redis);
    this.#overall = new RateLimitQuota('overall', 0, options.limits.overall);
    this.#devices = new RateLimitQuotaCache((deviceId) => {
      const slot = shardOf(deviceId, options.shardCount);
      return { key: redisKeys.deviceLimit(slot, deviceId), slot };
    });
    this.#addresses = new RateLimitQuotaCache((address) => {
      const slot = shardOf(address, ADDRESS_SLOTS);
      return { key: redisKeys.addressLimit(slot, address), slot: options.shardCount + slot };
    });
  }

  start(): void {
    const sweeper = setInterval(() => this.#evictFull(Date.now() * 1000), SWEEP_INTERVAL_MS);
    this.#stops.push(
      repeat(
        { pauseMs: REPORT_INTERVAL_MS, idle: { pauseMs: REPORT_ALL_INTERVAL_MS, until: this.#heavyUse } },
        () => void this.report(),
      ),
      () => clearInterval(sweeper),
    );
  }

  close(): void {
    for (const stop of this.#stops) stop();
  }

  /** Number of devices and addresses with a partly used allowance. */
  get size(): number {
    return this.#devices.size + this.#addresses.size;
  }

  /**
   * A request rejected by any policy is charged to none. An allowed verdict describes the device's allowance.
   * @param nowUs Unix microseconds
   */
  decide({ deviceId, deviceClass, address }: RateLimitSubject, nowUs: number): RateLimitVerdict {
    const device = this.#devices.find(deviceId, this.#limits.device(deviceClass));
    if (address === undefined) return this.#consume([this.#overall, device], nowUs);
    return this.#consume([this.#overall, this.#addresses.find(address, this.#limits.address), device], nowUs);
  }

  /** Applies the overall and per-address limits to a client that is not an enrolled device. */
  decideAnonymous(address: string | undefined, nowUs: number): RateLimitVerdict {
    if (address === undefined) return this.#consume([this.#overall], nowUs);
    return this.#consume([this.#overall, this.#addresses.find(address, this.#limits.address)], nowUs);
  }

  /** Reports the usage that is due to Redis. Only one report runs at a time, and a failed one is not retried. */
  async report(): Promise<void> {
    if (this.#reporting) return this.#heavyUse.note();
    const { heavy, light } = this.#takeDue(Date.now());
    if (heavy.length + light.length === 0) return;
    this.#reporting = true;
    try {
      await Promise.all([this.#sendAll(heavy), this.#sendIfShared(light)]);
    } catch (error) {
      this.#log.debug({ err: error }, 'failed to synchronise rate limits');
    } finally {
      this.#reporting = false;
    }
  }

  #takeDue(nowMs: number): Record<'heavy' | 'light', readonly RateLimitQuota[]> {
    const heavy = [...this.#urgent];
    this.#urgent.clear();
    for (const allowance of heavy) this.#unreported.delete(allowance);
    const isTimeForAll = Math.abs(nowMs - this.#reportedAllMs) >= REPORT_ALL_INTERVAL_MS - REPORT_INTERVAL_MS;
    if (!isTimeForAll) return { heavy, light: [] };
    this.#reportedAllMs = nowMs;
    const light = [...this.#unreported];
    this.#unreported.clear();
    return { heavy, light };
  }

  /** Light usage matters only to other ingest processes. Heavy usage must also outlast a restart. */
  async #sendIfShared(allowances: readonly RateLimitQuota[]): Promise<void> {
    if (allowances.length === 0) return;
    const processes = await readProcessReports(this.#redis).catch(() => []);
    const isAlone = processes.filter(({ service }) => service === 'ingest').length === 1;
    if (!isAlone) return await this.#sendAll(allowances);
    for (const allowance of allowances) allowance.forgetUnreported();
  }

  async #sendAll(allowances: readonly RateLimitQuota[]): Promise<void> {
    await Promise.all(this.#splitIntoBatches(allowances).map((batch) => this.#send(batch)));
  }

  #consume(allowances: readonly RateLimitQuota[], nowUs: number): RateLimitVerdict {
    const verdict = consumeQuotas(allowances, nowUs);
    if (verdict.allowed) {
      for (const allowance of allowances) {
        if (allowance === this.#overall) continue;
        this.#unreported.add(allowance);
        if (allowance.isHeavilyUsed(nowUs)) this.#urgent.add(allowance);
      }
      if (this.#urgent.size > 0) this.#heavyUse.note();
    }
    return verdict;
  }

  async #send(allowances: readonly RateLimitQuota[]): Promise<void> {
    const sentUs = Date.now() * 1000;
    const usage = allowances.map((allowance) => allowance.takeReport());
    const arrivals = await this.#script.run(usage);
    for (const [index, allowance] of allowances.entries()) allowance.merge(arrivals[index] ?? [], sentUs);
  }

  /** Splits allowances into batches. In a cluster, one call cannot span hash slots. */
  #splitIntoBatches(allowances: readonly RateLimitQuota[]): RateLimitQuota[][] {
    const bySlot = new Map<number, RateLimitQuota[]>();
    for (const allowance of allowances) {
      const slot = this.#redis.isCluster ? allowance.slot : 0;
      const batch = bySlot.get(slot);
      if (batch === undefined) bySlot.set(slot, [allowance]);
      else batch.push(allowance);
    }
    return [...bySlot.values()].flatMap((all) =>
      Array.from({ length: Math.ceil(all.length / MAX_KEYS_PER_REPORT) }, (_, index) =>
        all.slice(index * MAX_KEYS_PER_REPORT, (index + 1) * MAX_KEYS_PER_REPORT),
      ),
    );
  }

  #evictFull(nowUs: number): void {
    for (const cache of [this.#devices, this.#addresses]) {
      cache.evictFull(nowUs, (allowance) => this.#unreported.has(allowance));
    }
  }
}
