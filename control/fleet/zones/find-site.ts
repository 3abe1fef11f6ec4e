import type { PoolClient } from 'pg';
import type { NamedRef } from '../../../contracts/api/common.ts';
import { successResult } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { fieldErrorOutcome, type Outcome } from '../../outcome.ts';

/**
 * Finds one of the actor's sites by its id.
 * @param field the input field that named it, for the error
 */
export async function findSite(
  client: Pick<PoolClient, 'query'>,
  { zones }: Pick<Actor, 'zones'>,
  id: string,
  field = 'site',
): Promise<Outcome<NamedRef>> {
  const { rows } = await client.query<NamedRef>(
    `SELECT id, name FROM zones WHERE is_site AND (id = $1 OR lower(name) = lower($1)) AND ($2::text[] IS NULL OR id = ANY($2))
     ORDER BY id = $1 DESC`,
    [id, zones],
  );
  const [site] = rows;
  if (site?.id === id) return successResult(site);
  if (site !== undefined) return fieldErrorOutcome(field, `must be the id of a site, not its name: write ${site.id}`);
  return fieldErrorOutcome(field, `must be the id of a site, and there is no site ${id}: see "telltale sites list"`);
}
