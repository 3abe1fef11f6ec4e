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

/** How an address or a network is written: without the length of one that is a single address. */
export const WRITTEN_ADDRESS = (column: string): string =>
  `CASE WHEN masklen(${column}) = CASE family(${column}) WHEN 4 THEN 32 ELSE 128 END THEN host(${column}) ELSE ${column}::text END`;

/** Whom the API refuses now, the newest first. Ingest has a list of its own: control/blocks. */
export async function listVisitorBlocks(stores: DatabaseStore, actor: Actor): Promise<Outcome<readonly ClientBlock[]>> {
  const forbidden = checkRole('admin', actor);
  return forbidden === undefined ? accept(await loadVisitorBlocks(stores.database)) : { ok: false, error: forbidden };
}

/** For whoever enforces them. */
export async function loadVisitorBlocks(database: Pick<Pool, 'query'>): Promise<readonly ClientBlock[]> {
  const { rows } = await database.query<Row>(
    `SELECT id, ${WRITTEN_ADDRESS('address')} AS address, country, who, reason, made_by, created_at, expires_at FROM api_blocks
     WHERE ended_at IS NULL AND (expires_at IS NULL OR expires_at > now()) ORDER BY created_at DESC, id`,
  );
  return rows.map(toBlock);
}

export function toBlock({ created_at: createdAt, expires_at: expiresAt, ...block }: Row): ClientBlock {
  return { ...block, created_at: createdAt.toISOString(), expires_at: expiresAt?.toISOString() ?? null };
}
