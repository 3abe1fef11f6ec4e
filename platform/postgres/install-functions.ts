import { createHash } from 'node:crypto';
import type pg from 'pg';

/**
 * Creates or replaces the SQL functions for calibrated values. A comment records the file's hash, so that a role that
 * does not own them can still start on a database that is up to date.
 */
export async function installFunctions(client: pg.Client, sql: string): Promise<void> {
  const hash = createHash('sha256').update(sql).digest('hex');
  const installed = await client.query(
    `SELECT FROM pg_proc WHERE proname = 'calibrated_series' AND pg_function_is_visible(oid)
       AND obj_description(oid, 'pg_proc') = $1`,
    [hash],
  );
  if (installed.rowCount === 0) await client.query(`${sql}; COMMENT ON FUNCTION calibrated_series IS '${hash}'`);
}
