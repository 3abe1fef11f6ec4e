import type { PoolClient } from 'pg';
import type { ApiToken } from '../../../contracts/api/tokens.ts';
import { coversZonesSql, type ZoneScope } from '../../zone-scope.ts';
import { z } from 'zod';
import { successResult } from '../../../core/result.ts';
import { hasRole, type Actor } from '../../actor.ts';
import { pageOfRows, decodePageCursor, type PageQuery } from '../../cursor.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';

type TokenRow = Omit<ApiToken, 'created_at' | 'expires_at' | 'used_at'> & {
  readonly created_at: Date;
  readonly expires_at: Date | null;
  readonly used_at: Date | null;
};

/** Selects valid API tokens. $1 (id) and $2 (username) are optional filters; $3 and $4 are the pagination cursor. */
const SELECT = `
  SELECT t.id, t.name, t.scopes, a.handle AS account, t.created_at, t.expires_at, t.used_at,
    CASE WHEN t.zones IS NULL THEN NULL ELSE coalesce((
      SELECT jsonb_agg(jsonb_build_object('id', own.id, 'name', coalesce(z.name, own.id)) ORDER BY own.id)
      FROM unnest(t.zones) own (id) LEFT JOIN zones z ON z.id = own.id), '[]') END AS zones
  FROM machine_tokens t JOIN accounts a ON a.id = t.account_id
  WHERE t.revoked_at IS NULL AND (t.expires_at IS NULL OR t.expires_at > now())
    AND ($1::text IS NULL OR t.id = $1) AND ($2::text IS NULL OR a.handle = $2)
    AND ($3::text IS NULL OR (t.name, t.id) > ($3, $4::text)) AND ${coversZonesSql('$6', 'a.zones')}
  ORDER BY t.name, t.id LIMIT $5`;

export interface ApiTokenFilter {
  readonly id?: string;
  /** Username of the owner; null for all accounts. */
  readonly account: string | null;
  /** Only tokens of accounts within these zones. */
  readonly zones: ZoneScope;
  readonly after?: readonly [name: string, id: string] | undefined;
  readonly limit: number;
}

export async function queryApiTokens(
  database: Pick<PoolClient, 'query'>,
  { id, account, zones, after, limit }: ApiTokenFilter,
): Promise<readonly ApiToken[]> {
  const [name, afterId] = after ?? [null, null];
  const { rows } = await database.query<TokenRow>(SELECT, [id ?? null, account, name, afterId, limit, zones]);
  return rows.map((row) => ({
    ...row,
    created_at: row.created_at.toISOString(),
    expires_at: row.expires_at?.toISOString() ?? null,
    used_at: row.used_at?.toISOString() ?? null,
  }));
}

const cursorSchema = z.tuple([z.string(), z.string()]);

/** Lists the API tokens visible to the actor, ordered by name. */
export async function listApiTokens(
  { database }: DatabaseStore,
  actor: Actor,
  { limit, after }: PageQuery,
): Promise<Outcome<{ readonly items: ApiToken[]; readonly next: string | null }>> {
  const cursor = decodePageCursor(cursorSchema, after);
  if (!cursor.ok) return cursor;
  const rows = await queryApiTokens(database, { ...visibleTokensFilter(actor), after: cursor.value, limit: limit + 1 });
  return successResult(pageOfRows(rows, limit, { map: (token) => token, sortKey: ({ name, id }) => [name, id] }));
}

/** Admins see the tokens of accounts within their zones; everybody else sees their own. */
export const visibleTokensFilter = (actor: Actor): Pick<ApiTokenFilter, 'account' | 'zones'> =>
  hasRole(actor, 'admin')
    ? { account: null, zones: actor.zones }
    : { account: actor.name.replace(/^operator:/, ''), zones: null };
