import pg from 'pg';

/** Readiness check for a PostgreSQL server. Rejects while it does not accept connections. */
export async function canConnect(url: string): Promise<boolean> {
  const client = new pg.Client({ connectionString: url });
  await client.connect();
  await client.end();
  return true;
}
