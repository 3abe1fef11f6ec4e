import { setTimeout as delay } from 'node:timers/promises';
import type { LeaseName } from '../../../contracts/redis/redis-keys.ts';
import type { HeldLeases } from './leases.ts';

/** How often a loop without a lease checks whether it has acquired one. */
const IDLE_POLL_MS = 100;

/** Returns the fencing token of each of the given shards that this worker holds. */
export function fencingTokensOfHeldShards(held: HeldLeases, shards: readonly number[]): ReadonlyMap<number, number> {
  const tokens = new Map<number, number>();
  for (const shard of shards) {
    const token = held.tokenOf(shard);
    if (token !== undefined) tokens.set(shard, token);
  }
  return tokens;
}

/** Wraps a loop pass so that it runs only on the shards this worker holds. */
export function withHeldShards(
  held: HeldLeases,
  candidates: readonly number[],
  pass: (shards: ReadonlyMap<number, number>, stop: AbortSignal) => Promise<void>,
): (stop: AbortSignal) => Promise<void> {
  return async (stop) => {
    const shards = fencingTokensOfHeldShards(held, candidates);
    await (shards.size > 0 ? pass(shards, stop) : delay(IDLE_POLL_MS));
  };
}

/** Wraps a loop pass so that it runs only while this worker holds the lease. */
export function whileLeaseHeld(
  held: HeldLeases,
  tag: LeaseName,
  pass: (token: number, stop: AbortSignal) => Promise<unknown>,
): (stop: AbortSignal) => Promise<unknown> {
  return async (stop) => {
    const token = held.tokenOf(tag);
    return await (token !== undefined ? pass(token, stop) : delay(IDLE_POLL_MS));
  };
}
