import { execOrThrow } from './exec-or-throw.ts';
import type { Redis } from './open-redis.ts';

/** A replica that has come or gone is noticed this much later. Asking each time would add a round trip to every write. */
const REPLICAS_MAX_AGE_MS = 1000;

/** Durability that a write must reach before it is acknowledged. */
export interface DurabilityRequirement {
  /**
   * Number of replicas that must have the write. Undefined means one while the master has one, so that a failover loses
   * nothing, and a master without a replica still works.
   */
  readonly replicas: number | undefined;
  /** Whether the primary and those replicas must also have synced it to disk. */
  readonly onDisk: boolean;
  /** After this timeout the write's durability is unknown. */
  readonly timeoutMs: number;
}

/** Waits until the writes of one connection are durable. */
export class DurabilityWaiter {
  readonly #redis: Redis;
  readonly #requirement: DurabilityRequirement;
  /** By routing key, because each master of a cluster has its own replicas. `atMs` is monotonic. */
  readonly #found = new Map<string, { readonly replicas: number; readonly atMs: number }>();

  constructor(redis: Redis, requirement: DurabilityRequirement) {
    this.#redis = redis;
    this.#requirement = requirement;
  }

  /**
   * Resolves when all earlier writes are durable; rejects on timeout.
   * @param routingKey a key on the node that was written to, because WAIT and WAITAOF have no key to route by in a
   * cluster
   * @param write whether to write that key first. Needed if this connection has not written since the data in question,
   * because since Redis 7.2 WAIT covers only the connection's own last write
   */
  async wait(routingKey: string, write: boolean): Promise<void> {
    const { onDisk, timeoutMs } = this.#requirement;
    const replicas = this.#requirement.replicas ?? (await this.#findReplicas(routingKey));
    if (replicas === 0 && !onDisk) return;
    const pipeline = this.#redis.pipeline();
    if (write) pipeline.set(routingKey, '1');
    else pipeline.exists(routingKey);
    if (onDisk) pipeline.call('waitaof', 1, replicas, timeoutMs);
    else pipeline.wait(replicas, timeoutMs);
    const [, reply] = await execOrThrow(pipeline);
    const [own, others] = onDisk && Array.isArray(reply) ? reply.map(Number) : [1, Number(reply)];
    if (!(own === 1 && (others ?? NaN) >= replicas)) {
      throw new Error(`${own} servers and ${others} of ${replicas} replicas have it in time`);
    }
  }

  /**
   * Returns 1 if the key's master has a replica that has finished its first sync, and otherwise 0. A silent replica counts
   * until Redis drops it, because the master may be the one that is cut off, and about to be replaced.
   */
  async #findReplicas(routingKey: string): Promise<number> {
    const atMs = performance.now();
    const known = this.#found.get(routingKey);
    if (known !== undefined && atMs - known.atMs < REPLICAS_MAX_AGE_MS) return known.replicas;
    const [, info] = await execOrThrow(this.#redis.pipeline().exists(routingKey).info('replication'));
    const replicas = Number(String(info).includes('state=online'));
    this.#found.set(routingKey, { replicas, atMs });
    return replicas;
  }
}
