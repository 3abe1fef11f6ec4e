import { redisKeys } from '../../../../contracts/redis/redis-keys.ts';
import { RateLimitQuota, consumeQuotas } from '../../../../core/limits/rate-limit-quota.ts';
import type { RateLimitPolicy } from '../../../../core/limits/gcra.ts';
import { rateLimitStatusOf, type RateLimitStatus } from '../../../../core/limits/rate-limit-status.ts';
import type { Role } from '../../../../core/roles.ts';
import type { RateLimitScript } from '../../../../platform/redis/limit-script.ts';
import { evictOldest } from '../../../../core/memory/evict-oldest.ts';

export interface ApiRateLimits {
  /** Unauthenticated requests per minute and address. */
  readonly anonymous: number;
  /** Requests per minute per account or API token. */
  readonly authenticated: number;
}

/** Requests per minute per account or API token, in place of `authenticated`. */
type RoleLimits = Readonly<Partial<Record<Role, number>>>;

export interface RateLimitDecision {
  readonly isAllowed: boolean;
  readonly status: RateLimitStatus;
}

const BURST_S = 5;
const SUSTAINED_S = 60;
/** Share of the per-minute quota allowed in a burst, since pages load all their data at once. */
const BURST_SHARE = 1 / 4;
/** Share of the per-minute quota allowed for expensive routes. */
const HEAVY_SHARE = 1 / 50;
const MAX_CLIENTS = 50_000;
const SYNC_BATCH_SIZE = 256;

/** Expensive routes: exports, imports and backtests. */
const HEAVY_ROUTES = /\/(export|imports|backtests?)$/;

/**
 * Rate limits for bursts, sustained traffic and expensive routes; clients see the tightest one. Each process decides in
 * memory and syncs its counts through Redis; see docs/adr/0006-limits-decided-in-memory.md.
 */
export class ApiRateLimiter {
  readonly #policies: Readonly<Record<keyof ApiRateLimits, readonly RateLimitPolicy[]>>;
  readonly #heavy: readonly RateLimitPolicy[];
  readonly #roles: RoleLimits;
  readonly #allowances = new Map<string, RateLimitQuota>();
  readonly #unshared = new Set<RateLimitQuota>();

  constructor({ anonymous, authenticated }: ApiRateLimits, roles: RoleLimits = {}) {
    this.#roles = roles;
    this.#policies = { anonymous: policiesOf(anonymous), authenticated: policiesOf(authenticated) };
    this.#heavy = [
      { name: 'heavy', quota: Math.max(1, Math.floor(authenticated * HEAVY_SHARE)), windowS: SUSTAINED_S },
    ];
  }

  /**
   * Counts a request against its limits.
   * @param key an address, account or token
   * @param route the route pattern, if one matched
   * @param role the caller's role, if its limit may apply to this request; that policy is named after the role
   */
  consume(
    kind: keyof ApiRateLimits,
    key: string,
    route: string | undefined,
    nowMs: number,
    role?: Role,
  ): RateLimitDecision {
    const nowUs = nowMs * 1000;
    const quota = role && this.#roles[role];
    // A separate allowance leaves the general one to the requests that are exempt from the role's limit.
    const own =
      role === undefined || quota === undefined
        ? this.#find(key, this.#policies[kind], nowUs)
        : this.#find(`${role} ${key}`, [{ name: role, quota, windowS: SUSTAINED_S }], nowUs);
    const all = HEAVY_ROUTES.test(route ?? '') ? [own, this.#find(`heavy ${key}`, this.#heavy, nowUs)] : [own];
    const verdict = consumeQuotas(all, nowUs);
    if (verdict.allowed) {
      for (const allowance of all) this.#unshared.add(allowance);
      return { isAllowed: true, status: rateLimitStatusOf(verdict) };
    }
    const resetS = Math.max(1, Math.ceil(verdict.waitUs / 1e6));
    return { isAllowed: false, status: { policy: verdict.refusedBy, remaining: 0, resetS } };
  }

  /** Syncs counts through Redis. If that fails, each process limits by its own counts. */
  async share(script: Pick<RateLimitScript, 'run'>): Promise<void> {
    const allowances = [...this.#unshared];
    this.#unshared.clear();
    for (let from = 0; from < allowances.length; from += SYNC_BATCH_SIZE) {
      const part = allowances.slice(from, from + SYNC_BATCH_SIZE);
      const sentUs = Date.now() * 1000;
      const arrivals = await script.run(part.map((allowance) => allowance.takeReport()));
      for (const [index, allowance] of part.entries()) allowance.merge(arrivals[index] ?? [], sentUs);
    }
  }

  #find(key: string, policies: readonly RateLimitPolicy[], nowUs: number): RateLimitQuota {
    const known = this.#allowances.get(key);
    if (known !== undefined) return known;
    if (this.#allowances.size >= MAX_CLIENTS) this.#evict(nowUs);
    const allowance = new RateLimitQuota(redisKeys.clientLimit(key), 0, policies);
    this.#allowances.set(key, allowance);
    return allowance;
  }

  /** Evicts unused allowances first, which loses nothing, then the oldest. */
  #evict(nowUs: number): void {
    for (const [key, allowance] of this.#allowances) if (allowance.isFull(nowUs)) this.#allowances.delete(key);
    evictOldest(this.#allowances, MAX_CLIENTS);
  }
}

const policiesOf = (perMinute: number): readonly RateLimitPolicy[] => [
  { name: 'burst', quota: Math.max(1, Math.ceil(perMinute * BURST_SHARE)), windowS: BURST_S },
  { name: 'sustained', quota: perMinute, windowS: SUSTAINED_S },
];
