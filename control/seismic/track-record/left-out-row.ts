/**
 * What was left out of the catalogue's copy is in `track_record_settings.left_out`, and in one uncounted row of
 * `track_record`, dated after every entry. If that row exists, it counts, because earlier releases update nothing else.
 *
 * Remove in 0.9.0 the INSERT of the row, but keep its DELETE: 0.7.0 and 0.6.0 read only the row.
 */
import type { Pool } from 'pg';
import type { UnusableEntry } from '../../../core/seismic-formats/unusable-entry.ts';

type Database = Pick<Pool, 'query'>;

export interface LeftOut {
  readonly entries: readonly UnusableEntry[];
  /** Whether the last read ended in the middle of a reply. */
  readonly isCutOff: boolean;
  /** Equals `read_at`, unless release 0.5 has read the catalogue since. It drops entries, so the copy then has gaps. */
  readonly readMs: number | null;
}

export const LEFT_OUT_AT_SQL = `timestamptz '9999-01-01T00:00Z'`;

/** Selects `left_out` for the catalogue that is followed, with that catalogue's name as `source`. */
export const SELECT_LEFT_OUT_SQL = `
  SELECT coalesce(entry, left_out) || jsonb_build_object('source', catalogue->'name') AS left_out FROM track_record_settings
  LEFT JOIN track_record ON at = ${LEFT_OUT_AT_SQL} AND entry->'url' = catalogue->'url' LIMIT 1`;

export async function loadLeftOut(database: Database): Promise<LeftOut> {
  const { rows } = await database.query<{ left_out: LeftOut | null }>(SELECT_LEFT_OUT_SQL);
  return rows[0]?.left_out ?? { entries: [], isCutOff: false, readMs: null };
}

/** @param session a transaction */
export async function storeLeftOut(session: Database, url: string, leftOut: LeftOut): Promise<void> {
  await session.query('UPDATE track_record_settings SET left_out = $1', [leftOut]);
  await session.query(`DELETE FROM track_record WHERE at = ${LEFT_OUT_AT_SQL}`);
  await session.query(`INSERT INTO track_record VALUES (${LEFT_OUT_AT_SQL}, NULL, $1, false, false)`, [
    JSON.stringify({ ...leftOut, url }),
  ]);
}
