import type { PoolClient } from 'pg';
import { accept } from '../../../core/result.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { SourceBlocks } from '../../../platform/redis/source-blocks.ts';
import { checkRole, type Actor } from '../../actor.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';

/** By an operator; times are ISO 8601, in the words of the wire. */
export interface ListedNetwork {
  readonly network: string;
  readonly reason: string | null;
  readonly created_at: string;
  /** Null for one without an end. */
  readonly expires_at: string | null;
}

/** By ingest, for failures. */
export interface ListedSource {
  readonly address: string;
  /** Of a device at an address: its id, or that of its API key. */
  readonly claimant: string | null;
  /** Which time it is. */
  readonly offence: number;
  readonly until: string;
}

/** What is refused now. @param stores without Redis, what ingest has blocked is not known */
export async function listBlocks(
  stores: DatabaseStore & { readonly redis?: Redis | undefined },
  actor: Actor,
): Promise<Outcome<{ readonly networks: readonly ListedNetwork[]; readonly sources: readonly ListedSource[] }>> {
  const forbidden = checkRole('admin', actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  const sources = stores.redis === undefined ? [] : await new SourceBlocks(stores.redis).load();
  return accept({
    networks: await listBlockedNetworks(stores.database),
    sources: sources
      .filter(({ until_ms: untilMs }) => untilMs > Date.now())
      .map(({ address, claimant, offence, until_ms: untilMs }) => {
        return { address, claimant, offence, until: new Date(untilMs).toISOString() };
      }),
  });
}

/** Also as a part of a transaction. */
export async function listBlockedNetworks(database: Pick<PoolClient, 'query'>): Promise<readonly ListedNetwork[]> {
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
