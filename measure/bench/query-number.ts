import type { Client, Pool } from 'pg';

/** Runs a query that selects one number, such as a count. */
export async function queryNumber(database: Pool | Client, text: string, values: unknown[] = []): Promise<number> {
  const { rows } = await database.query<Record<string, unknown>>(text, values);
  return Number(Object.values(rows[0] ?? {})[0]);
}
