import { redisKeys } from '../../../../contracts/redis/redis-keys.ts';
import { Allowance, consumeAllowances } from '../../../../core/limits/allowance.ts';
import type { LimitPolicy } from '../../../../core/limits/gcra.ts';
import { rateLimitStatusOf, type RateLimitStatus } from '../../../../core/limits/rate-limit-status.ts';
import type { LimitScript } from '../../../../platform/redis/limit-script.ts';
import { evictOldest } from '../../../../core/memory/evict-oldest.ts';

export interface VisitorRates {
  /** Requests a minute from an address of whoever has not signed in. */
  readonly strangers: number;
  /** The same of an account or a token. */
  readonly people: number;
}

export interface LimitedVisit {
  readonly isAllowed: boolean;
  readonly status: RateLimitStatus;
}

const BURST_S = 5;
const SUSTAINED_S = 60;
/** Of a minute's quota, within a burst: pages load all that they show at once. */
const BURST_PART = 1 / 4;
/** Of the same, for what takes long. */
const HEAVY_PART = 1 / 50;
const MOST_KNOWN = 50_000;
const SHARED_AT_ONCE = 256;

/** What is worth many others: files of everything, and what runs for minutes. */
const HEAVY = /\/(export|imports|backtests?)$/;

/**
 * How often people and strangers may ask: in a burst, over a minute, and of some routes. What one is told is the scarcest of these.
 * Each process decides in memory, and tells the others through Redis what it has let through: see
 * docs/adr/0006-limits-decided-in-memory.md.
 */
export class VisitorLimits {
  readonly #policies: Readonly<Record<keyof VisitorRates, readonly LimitPolicy[]>>;
  readonly #heavy: readonly LimitPolicy[];
  readonly #known = new Map<string, Allowance>();
  readonly #unshared = new Set<Allowance>();

  constructor({ strangers, people }: VisitorRates) {
    this.#policies = { strangers: policiesOf(strangers), people: policiesOf(people) };
    this.#heavy = [{ name: 'heavy', quota: Math.max(1, Math.floor(people * HEAVY_PART)), windowS: SUSTAINED_S }];
  }

  /** @param key an address, or an account or a token @param route the pattern, where there is one */
  ask(role: keyof VisitorRates, key: string, route: string | undefined, nowMs: number): LimitedVisit {
    const nowUs = nowMs * 1000;
    const own = this.#find(key, this.#policies[role], nowUs);
    const all = HEAVY.test(route ?? '') ? [own, this.#find(`heavy ${key}`, this.#heavy, nowUs)] : [own];
    const verdict = consumeAllowances(all, nowUs);
    if (verdict.allowed) {
      for (const allowance of all) this.#unshared.add(allowance);
      return { isAllowed: true, status: rateLimitStatusOf(verdict) };
    }
    const resetS = Math.max(1, Math.ceil(verdict.waitUs / 1e6));
    return { isAllowed: false, status: { policy: verdict.refusedBy, remaining: 0, resetS } };
  }

  /** What fails is told to nobody: each process limits by what it has seen itself then. */
  async share(script: Pick<LimitScript, 'run'>): Promise<void> {
    const allowances = [...this.#unshared];
    this.#unshared.clear();
    for (let from = 0; from < allowances.length; from += SHARED_AT_ONCE) {
      const part = allowances.slice(from, from + SHARED_AT_ONCE);
      const sentUs = Date.now() * 1000;
      const arrivals = await script.run(part.map((allowance) => allowance.takeReport()));
      for (const [index, allowance] of part.entries()) allowance.merge(arrivals[index] ?? [], sentUs);
    }
  }

  #find(key: string, policies: readonly LimitPolicy[], nowUs: number): Allowance {
    const known = this.#known.get(key);
    if (known !== undefined) return known;
    if (this.#known.size >= MOST_KNOWN) this.#forget(nowUs);
    const allowance = new Allowance(redisKeys.clientLimit(key), 0, policies);
    this.#known.set(key, allowance);
    return allowance;
  }

  /** Those who have all of theirs lose nothing by it; where nobody has, the oldest are forgotten. */
  #forget(nowUs: number): void {
    for (const [key, allowance] of this.#known) if (allowance.isFull(nowUs)) this.#known.delete(key);
    evictOldest(this.#known, MOST_KNOWN);
  }
}

const policiesOf = (perMinute: number): readonly LimitPolicy[] => [
  { name: 'burst', quota: Math.max(1, Math.ceil(perMinute * BURST_PART)), windowS: BURST_S },
  { name: 'sustained', quota: perMinute, windowS: SUSTAINED_S },
];
