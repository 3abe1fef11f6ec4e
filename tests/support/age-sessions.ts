import type { Pool } from 'pg';

/** Moves every timestamp of an account's sessions into the past. @param interval such as `16 minutes` */
export async function ageSessions(database: Pool, handle: string, interval: string): Promise<void> {
  const { rows } = await database.query<{ name: string }>(
    `SELECT column_name AS name FROM information_schema.columns WHERE table_name = 'sessions' AND udt_name = 'timestamptz'`,
  );
  const shifts = rows.map(({ name }) => `${name} = ${name} - $2::interval`).join(', ');
  await database.query(`UPDATE sessions SET ${shifts} WHERE account_id = (SELECT id FROM accounts WHERE handle = $1)`, [
    handle,
    interval,
  ]);
}
