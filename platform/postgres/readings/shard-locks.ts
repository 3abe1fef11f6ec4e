import type { PoolClient } from 'pg';
import { shardOf } from '../../../contracts/redis/shard.ts';

/** First key of the shards' advisory locks: "shrd" in ASCII. */
const SHARD_LOCKS = 0x73687264;
/** Ends the transaction of a frozen or disconnected worker before the next owner's statement times out on its locks. */
const IDLE_IN_TRANSACTION_TIMEOUT = '15s';

/** Keeps other writers of these devices' readings out until the transaction ends. Sorts, so that none can deadlock. */
export async function lockShardsOf(client: PoolClient, devices: Iterable<string>, shardCount: number): Promise<void> {
  const shards = new Set<number>();
  for (const device of devices) shards.add(shardOf(device, shardCount));
  await client.query(
    `SELECT set_config('idle_in_transaction_session_timeout', $3, true), pg_advisory_xact_lock($1, shard)
     FROM unnest($2::integer[]) AS shard`,
    [SHARD_LOCKS, [...shards].sort((a, b) => a - b), IDLE_IN_TRANSACTION_TIMEOUT],
  );
}
