import { z } from 'zod';
import type { Token } from '../../../contracts/api/tokens.ts';
import { accept } from '../../../core/result.ts';
import { hasRole, type Actor } from '../../actor.ts';
import { pageOfRows, decodePageCursor, type PageQuery } from '../../cursor.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { selectTokens, type TokenChoice } from './stored-token.ts';

const placeSchema = z.tuple([z.string(), z.string()]);

/** Ordered by name. */
export async function listTokens(
  { database }: DatabaseStore,
  actor: Actor,
  { limit, after }: PageQuery,
): Promise<Outcome<{ readonly items: Token[]; readonly next: string | null }>> {
  const place = decodePageCursor(placeSchema, after);
  if (!place.ok) return place;
  const rows = await selectTokens(database, { ...tokensSeenBy(actor), after: place.value, limit: limit + 1 });
  return accept(pageOfRows(rows, limit, { map: (token) => token, sortKey: ({ name, id }) => [name, id] }));
}

/** Admins see the tokens of accounts within their zones; everybody else sees their own. */
export const tokensSeenBy = (actor: Actor): Pick<TokenChoice, 'account' | 'zones'> =>
  hasRole(actor, 'admin')
    ? { account: null, zones: actor.zones }
    : { account: actor.name.replace(/^operator:/, ''), zones: null };
