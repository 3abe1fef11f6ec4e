import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { parseIpBlockRecord } from '../../../contracts/redis/registry.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { parseIpAddress, parseCidr, isInNetworks } from '../../../platform/http/client-address.ts';

type Network = NonNullable<ReturnType<typeof parseCidr>>;

interface NetworkBlock {
  readonly network: Network;
  /** Expiry in Unix milliseconds; Infinity if permanent. */
  readonly untilMs: number;
}

const MAX_CACHED_SOURCES = 50_000;
const NOT_BLOCKED = 0;

/** Networks blocked by operators, read from the registry projection. */
export class NetworkBlocklist {
  readonly #redis: Redis;
  #blocks: readonly NetworkBlock[] = [];
  /** Cache of block expiry by source, to avoid matching every message against every network. */
  readonly #untilMs = new Map<string, number>();
  #stale = true;

  constructor(redis: Redis) {
    this.#redis = redis;
  }

  get size(): number {
    return this.#blocks.length;
  }

  /** Marks the list for reloading. The old list applies until then. */
  invalidate(): void {
    this.#stale = true;
  }

  /** Reloads the list if stale. If Redis fails, rejects and retains the old list. */
  async refresh(): Promise<void> {
    if (!this.#stale) return;
    this.#stale = false;
    try {
      const records = await this.#redis.hgetall(redisKeys.ipBlocks);
      this.#blocks = Object.entries(records).flatMap(([text, json]) => {
        const network = parseCidr(text);
        const untilMs = parseIpBlockRecord(json).expires_at_ms ?? Infinity;
        return network === undefined ? [] : [{ network, untilMs }];
      });
      this.#untilMs.clear();
    } catch (error) {
      this.#stale = true;
      throw error;
    }
  }

  /** Block expiry in Unix milliseconds (Infinity if permanent); undefined if the source is not blocked. */
  blockedUntil(source: string, nowMs: number): number | undefined {
    if (this.#blocks.length === 0) return undefined;
    const untilMs = this.#untilMs.get(source) ?? this.#find(source);
    return nowMs < untilMs ? untilMs : undefined;
  }

  #find(source: string): number {
    const [text = ''] = source.split('/');
    const address = parseIpAddress(text);
    const matching = this.#blocks.filter(({ network }) => address !== undefined && isInNetworks(address, [network]));
    const untilMs = Math.max(NOT_BLOCKED, ...matching.map((block) => block.untilMs));
    if (this.#untilMs.size >= MAX_CACHED_SOURCES) this.#untilMs.clear();
    this.#untilMs.set(source, untilMs);
    return untilMs;
  }
}
