import { execOrThrow } from './exec-or-throw.ts';
import type { Redis } from './open-redis.ts';

/** Durability that a write must reach before it is acknowledged. */
export interface DurabilityRequirement {
  /** Number of replicas that must have the write. */
  readonly replicas: number;
  /** Whether the primary and those replicas must also have synced it to disk. */
  readonly onDisk: boolean;
  /** After this timeout the write's durability is unknown. */
  readonly timeoutMs: number;
}

/**
 * Resolves when all earlier writes are durable; rejects on timeout.
 * @param routingKey a key on the node that was written to, because WAIT and WAITAOF have no key to route by in a
 * cluster
 * @param write whether to write that key first. Needed if this connection has not written since the data in question,
 * because since Redis 7.2 WAIT covers only the connection's own last write
 */
export async function waitForDurability(
  redis: Redis,
  routingKey: string,
  write: boolean,
  durability: DurabilityRequirement,
): Promise<void> {
  const { replicas, onDisk, timeoutMs } = durability;
  const pipeline = redis.pipeline();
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
