import type { Pool } from 'pg';
import type { ClientBlock } from '../../../contracts/api/security.ts';
import { accept } from '../../../core/result.ts';
import { checkRole, type Actor } from '../../actor.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';

type Row = Omit<ClientBlock, 'created_at' | 'expires_at'> & {
  readonly created_at: Date;
  readonly expires_at: Date | null;
};

/** SQL expression that formats an address or network, omitting the prefix length of a single address. */
export const formatAddressSql = (column: string): string =>
  `CASE WHEN masklen(${column}) = CASE family(${column}) WHEN 4 THEN 32 ELSE 128 END THEN host(${column}) ELSE ${column}::text END`;

/** Lists the active API blocks, newest first. Ingest has a separate list; see control/security/blocks. */
export async function listClientBlocks(stores: DatabaseStore, actor: Actor): Promise<Outcome<readonly ClientBlock[]>> {
  const forbidden = checkRole('admin', actor);
  return forbidden === undefined ? accept(await loadClientBlocks(stores.database)) : { ok: false, error: forbidden };
}

/** Loads the active API blocks without a role check, for enforcement. */
export async function loadClientBlocks(database: Pick<Pool, 'query'>): Promise<readonly ClientBlock[]> {
  const { rows } = await database.query<Row>(
    `SELECT id, ${formatAddressSql('address')} AS address, country, who, reason, made_by, created_at, expires_at FROM api_blocks
     WHERE ended_at IS NULL AND (expires_at IS NULL OR expires_at > now()) ORDER BY created_at DESC, id`,
  );
  return rows.map(toClientBlock);
}

export function toClientBlock({ created_at: createdAt, expires_at: expiresAt, ...block }: Row): ClientBlock {
  return { ...block, created_at: createdAt.toISOString(), expires_at: expiresAt?.toISOString() ?? null };
}
