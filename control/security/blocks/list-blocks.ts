import type { PoolClient } from 'pg';
import { successResult } from '../../../core/result.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { SourceBlockStore } from '../../../platform/redis/source-blocks.ts';
import { checkRole, type Actor } from '../../actor.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';

/** A network blocked by an operator. The field names are public; times are ISO 8601. */
export interface NetworkBlock {
  readonly network: string;
  readonly reason: string | null;
  readonly created_at: string;
  /** Null for an indefinite block. */
  readonly expires_at: string | null;
}

/** A source that ingest blocked automatically after repeated failures. */
export interface AutomaticBlock {
  readonly address: string;
  /** The device id or API key id, if the block applies to only one device at the address. */
  readonly claimant: string | null;
  /** How many times this source has been blocked. */
  readonly offence: number;
  readonly until: string;
}

/**
 * Lists the active ingest blocks.
 * @param stores without Redis, automatic blocks are omitted
 */
export async function listIngestBlocks(
  stores: DatabaseStore & { readonly redis?: Redis | undefined },
  actor: Actor,
): Promise<Outcome<{ readonly networks: readonly NetworkBlock[]; readonly sources: readonly AutomaticBlock[] }>> {
  const forbidden = checkRole('admin', actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  const sources = stores.redis === undefined ? [] : await new SourceBlockStore(stores.redis).load();
  return successResult({
    networks: await listBlockedNetworks(stores.database),
    sources: sources
      .filter(({ until_ms: untilMs }) => untilMs > Date.now())
      .map(({ address, claimant, offence, until_ms: untilMs }) => {
        return { address, claimant, offence, until: new Date(untilMs).toISOString() };
      }),
  });
}

/** Lists the networks blocked by operators. Accepts a pool or a transaction. */
export async function listBlockedNetworks(database: Pick<PoolClient, 'query'>): Promise<readonly NetworkBlock[]> {
  const { rows } = await database.query<{
    network: string;
    reason: string | null;
    created: Date;
    expires: Date | null;
  }>(
    `SELECT network::text AS network, reason, created_at AS created, expires_at AS expires FROM ip_blocks
     WHERE ended_at IS NULL AND (expires_at IS NULL OR expires_at > now()) ORDER BY network`,
  );
  return rows.map(({ network, reason, created, expires }) => {
    return { network, reason, created_at: created.toISOString(), expires_at: expires?.toISOString() ?? null };
  });
}
