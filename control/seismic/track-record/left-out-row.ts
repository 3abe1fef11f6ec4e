/**
 * What was left out of the catalogue's copy is one uncounted row of `track_record`, dated after every entry.
 *
 * Remove in 0.9.0, once 0.8.0 also stores it in a column and reads it there: the releases before it read only this row.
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
  SELECT entry || jsonb_build_object('source', catalogue->'name') AS left_out FROM track_record, track_record_settings
  WHERE at = ${LEFT_OUT_AT_SQL} AND entry->'url' = catalogue->'url' LIMIT 1`;

export async function loadLeftOut(database: Database): Promise<LeftOut> {
  const { rows } = await database.query<{ left_out: LeftOut }>(SELECT_LEFT_OUT_SQL);
  return rows[0]?.left_out ?? { entries: [], isCutOff: false, readMs: null };
}

/** @param session a transaction */
export async function storeLeftOut(session: Database, url: string, leftOut: LeftOut): Promise<void> {
  await session.query(`DELETE FROM track_record WHERE at = ${LEFT_OUT_AT_SQL}`);
  await session.query(`INSERT INTO track_record VALUES (${LEFT_OUT_AT_SQL}, NULL, $1, false, false)`, [
    JSON.stringify({ ...leftOut, url }),
  ]);
}
