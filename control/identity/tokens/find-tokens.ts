import { z } from 'zod';
import type { Token } from '../../../contracts/api/tokens.ts';
import { accept } from '../../../core/result.ts';
import { mayDo, type Actor } from '../../actor.ts';
import { pageOfRows, parsePlace, type PageChoice } from '../../cursor.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { selectTokens, type TokenChoice } from './stored-token.ts';

const placeSchema = z.tuple([z.string(), z.string()]);

/** Ordered by name. */
export async function listTokens(
  { database }: DatabaseStore,
  actor: Actor,
  { limit, after }: PageChoice,
): Promise<Outcome<{ readonly items: Token[]; readonly next: string | null }>> {
  const place = parsePlace(placeSchema, after);
  if (!place.ok) return place;
  const rows = await selectTokens(database, { ...tokensSeenBy(actor), after: place.value, limit: limit + 1 });
  return accept(pageOfRows(rows, limit, { map: (token) => token, place: ({ name, id }) => [name, id] }));
}

/** Admins see the tokens of accounts within their zones; everybody else sees their own. */
export const tokensSeenBy = (actor: Actor): Pick<TokenChoice, 'account' | 'zones'> =>
  mayDo(actor, 'admin')
    ? { account: null, zones: actor.zones }
    : { account: actor.name.replace(/^operator:/, ''), zones: null };
