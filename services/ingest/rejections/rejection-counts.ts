import { quarterHourStartS, rejectionCountField } from '../../../contracts/redis/ingest-counts.ts';
import type { ProblemCode } from '../../../contracts/protocol/problem.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';

/** Counts rejections by problem code, for statistics. Counts from a failed write are retried with the next one. */
export class RejectionCounter {
  readonly #redis: Redis;
  /** Keyed by code and device. */
  #counts = new Map<string, { readonly code: ProblemCode; readonly device: string; count: number }>();

  constructor(redis: Redis) {
    this.#redis = redis;
  }

  /** @param device device id, or empty for the total over all senders */
  add(code: ProblemCode, device: string, count: number): void {
    const key = `${code} ${device}`;
    const existing = this.#counts.get(key);
    if (existing === undefined) this.#counts.set(key, { code, device, count });
    else existing.count += count;
  }

  async write(nowMs: number): Promise<void> {
    if (this.#counts.size === 0) return;
    const counts = this.#counts;
    this.#counts = new Map();
    const fromS = quarterHourStartS(nowMs);
    const pipeline = this.#redis.multi();
    for (const { code, device, count } of counts.values()) {
      pipeline.hincrby(redisKeys.rejectionCounts, rejectionCountField({ fromS, code, device }), count);
    }
    try {
      await pipeline.exec();
    } catch (error) {
      for (const { code, device, count } of counts.values()) this.add(code, device, count);
      throw error;
    }
  }
}
