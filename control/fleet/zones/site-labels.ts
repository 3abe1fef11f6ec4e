/** Tells a site's name from a mere label, which puts a device in no site. */
import type { PoolClient } from 'pg';
import type { NamedRef } from '../../../contracts/api/common.ts';
import { closestWord } from '../../../core/text/closest-word.ts';
import type { Actor } from '../../actor.ts';

export async function loadSites(
  client: Pick<PoolClient, 'query'>,
  zones: Actor['zones'],
): Promise<readonly NamedRef[]> {
  const { rows } = await client.query<NamedRef>(
    'SELECT id, name FROM zones WHERE is_site AND ($1::text[] IS NULL OR id = ANY($1)) ORDER BY id',
    [zones],
  );
  return rows;
}

/** Undefined for a site's name, and while there are no sites. */
export function describeMereLabel(text: string, sites: readonly NamedRef[], language = 'en'): string | undefined {
  const names = sites.map(({ name }) => name);
  if (names.length === 0 || names.includes(text)) return undefined;
  const closest = closestWord(text, names);
  if (language === 'es') {
    const hint = closest === undefined ? '' : `. ¿Quería decir «${closest}»?`;
    return `«${text}» es solo una etiqueta, así que no se aplican los límites de ningún sitio${hint}`;
  }
  const hint = closest === undefined ? '' : `. Did you mean "${closest}"?`;
  return `"${text}" is only a label, so no site's limits apply${hint}`;
}
