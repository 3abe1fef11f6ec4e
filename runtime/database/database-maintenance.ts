import type { Pool } from 'pg';

/** Bounds both the write-ahead log on disk and the time to replay it after a crash. */
const CHECKPOINT_AFTER_BYTES = 16 * 2 ** 20;

/** Less than the 500 changes that make a table due. */
const IDLE_BYTES = 16_384;

/** Autovacuum's criteria, with higher thresholds because each command blocks all clients. */
const DUE_TABLES = `
  SELECT * FROM (
    SELECT s.relid::regclass::text AS name,
           s.n_dead_tup > 500 + 0.2 * greatest(c.reltuples, 0) AS vacuum,
           s.n_mod_since_analyze > 500 + 0.5 * greatest(c.reltuples, 0) AND c.relkind = 'r' AND c.relname <> 'pg_statistic' AS analyze
    FROM pg_stat_all_tables s JOIN pg_class c ON c.oid = s.relid
    WHERE c.relkind IN ('r', 't') AND 'autovacuum_enabled=false' <> ALL(coalesce(c.reloptions, '{}'))) tables
  WHERE tables.vacuum OR tables.analyze`;

/**
 * Does the work of PostgreSQL's checkpointer and autovacuum, which single-process PGlite lacks. Uses an ordinary
 * connection, so that no command lands inside another client's transaction.
 * @param doneAt the position in the write-ahead log that the previous run returned
 */
export async function runPgliteMaintenance(database: Pool, signal: AbortSignal, doneAt = -Infinity): Promise<number> {
  const { rows } = await database.query<{ at: number }>(`SELECT (pg_current_wal_insert_lsn() - '0/0')::float8 AS at`);
  const at = rows[0]?.at ?? 0;
  if (at - doneAt < IDLE_BYTES) return doneAt;
  const due = await database.query<{ name: string; vacuum: boolean; analyze: boolean }>(DUE_TABLES);
  for (const { name, vacuum, analyze } of due.rows) {
    if (signal.aborted) return doneAt;
    if (vacuum) await database.query(`VACUUM ${name}`);
    if (analyze) await database.query(`ANALYZE ${name}`);
  }
  const { rowCount } = await database.query(
    'SELECT FROM pg_control_checkpoint() WHERE pg_current_wal_insert_lsn() - redo_lsn > $1',
    [CHECKPOINT_AFTER_BYTES],
  );
  if (rowCount !== 0) await database.query('CHECKPOINT');
  return at;
}
