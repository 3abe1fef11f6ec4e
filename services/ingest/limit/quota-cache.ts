import type { RateLimitPolicy } from '../../../core/limits/gcra.ts';
import { RateLimitQuota } from '../../../core/limits/rate-limit-quota.ts';
import { evictOldest } from '../../../core/memory/evict-oldest.ts';

/** Memory bound, about 200 bytes each. An evicted allowance starts full again until the next sync with Redis. */
const MAX_ALLOWANCES = 100_000;

/** Location of an allowance in Redis. */
export interface QuotaRedisLocation {
  readonly key: string;
  /** Keys with the same slot number share a cluster hash tag. */
  readonly slot: number;
}

/** Partly used rate-limit allowances by device id or address. Each Redis key name is built only once. */
export class RateLimitQuotaCache {
  readonly #locate: (id: string) => QuotaRedisLocation;
  readonly #allowances = new Map<string, RateLimitQuota>();

  constructor(locate: (id: string) => QuotaRedisLocation) {
    this.#locate = locate;
  }

  get size(): number {
    return this.#allowances.size;
  }

  find(id: string, policies: readonly RateLimitPolicy[]): RateLimitQuota {
    const cached = this.#allowances.get(id);
    if (cached?.policies === policies) return cached;
    evictOldest(this.#allowances, MAX_ALLOWANCES);
    const { key, slot } = this.#locate(id);
    const allowance = new RateLimitQuota(key, slot, policies);
    this.#allowances.set(id, allowance);
    return allowance;
  }

  /** Evicts the allowances that have fully refilled, except those for which `isNeeded` is true. */
  evictFull(nowUs: number, isNeeded: (allowance: RateLimitQuota) => boolean): void {
    for (const [id, allowance] of this.#allowances) {
      if (allowance.isFull(nowUs) && !isNeeded(allowance)) this.#allowances.delete(id);
    }
  }
}
