import { z } from 'zod';
import type { Token } from '../../../contracts/api/tokens.ts';
import { accept } from '../../../core/result.ts';
import { hasRole, type Actor } from '../../actor.ts';
import { pageOfRows, decodePageCursor, type PageQuery } from '../../cursor.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { selectTokens, type TokenFilter } from './stored-token.ts';

const cursorSchema = z.tuple([z.string(), z.string()]);

/** Lists the API tokens visible to the actor, ordered by name. */
export async function listTokens(
  { database }: DatabaseStore,
  actor: Actor,
  { limit, after }: PageQuery,
): Promise<Outcome<{ readonly items: Token[]; readonly next: string | null }>> {
  const cursor = decodePageCursor(cursorSchema, after);
  if (!cursor.ok) return cursor;
  const rows = await selectTokens(database, { ...visibleTokensFilter(actor), after: cursor.value, limit: limit + 1 });
  return accept(pageOfRows(rows, limit, { map: (token) => token, sortKey: ({ name, id }) => [name, id] }));
}

/** Admins see the tokens of accounts within their zones; everybody else sees their own. */
export const visibleTokensFilter = (actor: Actor): Pick<TokenFilter, 'account' | 'zones'> =>
  hasRole(actor, 'admin')
    ? { account: null, zones: actor.zones }
    : { account: actor.name.replace(/^operator:/, ''), zones: null };
