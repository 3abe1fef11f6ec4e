import type { Queryable } from '../platform/postgres/readings/series-query.ts';

/** The installation's time zone. */
export async function loadTimeZone(database: Queryable): Promise<string> {
  const { rows } = await database.query<{ zone: string | null }>(
    `SELECT settings->>'time_zone' AS zone FROM public_page`,
  );
  return rows[0]?.zone ?? 'UTC';
}
