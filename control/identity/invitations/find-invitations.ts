import type { PoolClient } from 'pg';
import type { Invitation } from '../../../contracts/api/sessions.ts';
import { accept } from '../../../core/result.ts';
import { checkRole, type Actor } from '../../actor.ts';
import { idCursorSchema, pageOfRows, decodePageCursor, type PageQuery } from '../../cursor.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { coversZonesSql } from '../../zone-scope.ts';

type InvitationRow = Omit<Invitation, 'created_at' | 'expires_at'> & {
  readonly created_at: Date;
  readonly expires_at: Date;
};

export async function selectInvitations(
  database: Pick<PoolClient, 'query'>,
  { zones }: Actor,
  { id, after, limit }: { readonly id?: string; readonly after?: string | undefined; readonly limit: number },
): Promise<readonly Invitation[]> {
  const { rows } = await database.query<InvitationRow>(
    `SELECT i.id, i.role, i.created_by AS by, i.created_at, i.expires_at,
       CASE WHEN i.zones IS NULL THEN NULL ELSE coalesce((
         SELECT jsonb_agg(jsonb_build_object('id', own.id, 'name', coalesce(z.name, own.id)) ORDER BY own.id)
         FROM unnest(i.zones) own (id) LEFT JOIN zones z ON z.id = own.id), '[]') END AS zones
     FROM invitations i
     WHERE i.expires_at > now() AND ($1::text IS NULL OR i.id = $1) AND ($2::text IS NULL OR i.id > $2)
       AND ${coversZonesSql('$4', 'i.zones')} ORDER BY i.id LIMIT $3`,
    [id ?? null, after ?? null, limit, zones],
  );
  return rows.map((row) => ({
    ...row,
    created_at: row.created_at.toISOString(),
    expires_at: row.expires_at.toISOString(),
  }));
}

/** Lists the invitations that are unused and not expired. */
export async function listInvitations(
  { database }: DatabaseStore,
  actor: Actor,
  { limit, after }: PageQuery,
): Promise<Outcome<{ readonly items: Invitation[]; readonly next: string | null }>> {
  const forbidden = checkRole('admin', actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  const cursor = decodePageCursor(idCursorSchema, after);
  if (!cursor.ok) return cursor;
  const rows = await selectInvitations(database, actor, { after: cursor.value?.[0], limit: limit + 1 });
  return accept(pageOfRows(rows, limit, { map: (row) => row, sortKey: ({ id }) => [id] }));
}
