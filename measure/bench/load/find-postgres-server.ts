import type { Pool } from 'pg';
import { readParentPid } from '../process-cost.ts';

/** Returns the postmaster's process id: the parent of this connection's backend. */
export async function findPostmasterPid(database: Pool): Promise<number> {
  const { rows } = await database.query<{ pid: number }>('SELECT pg_backend_pid() AS pid');
  return readParentPid(rows[0]?.pid ?? 0);
}
