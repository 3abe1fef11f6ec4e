import type { Queryable } from '../platform/postgres/readings/series-query.ts';

/** The installation's time zone. */
export async function loadTimeZone(database: Queryable): Promise<string> {
  const { rows } = await database.query<{ zone: string | null }>(
    `SELECT settings->>'time_zone' AS zone FROM public_page`,
  );
  return rows[0]?.zone ?? 'UTC';
}

/** The installation's language, for messages whose recipient has none. */
export async function loadLanguage(database: Queryable): Promise<'en' | 'es'> {
  const { rows } = await database.query<{ language: 'en' | 'es' | null }>(
    `SELECT settings->>'language' AS language FROM public_page`,
  );
  return rows[0]?.language ?? 'en';
}
