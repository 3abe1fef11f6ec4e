import { readFile } from 'node:fs/promises';
import pg from 'pg';
import { migrate } from '../../platform/postgres/migrate.ts';
import type { TemporaryPostgres } from '../postgres/private-cluster.ts';

const TEMPLATE = 'telltale_template';

async function query(url: string, sql: string): Promise<void> {
  const client = new pg.Client({ connectionString: url });
  await client.connect();
  try {
    await client.query(sql);
  } finally {
    await client.end();
  }
}

/** Creates the template for test databases and returns its name. Copying it is five times faster than migrating. */
export async function createTemplateDatabase(cluster: TemporaryPostgres): Promise<string> {
  await query(cluster.url('postgres'), `CREATE DATABASE ${TEMPLATE}`);
  await migrate(cluster.url(TEMPLATE), () => undefined);
  await query(cluster.url(TEMPLATE), await readFile(new URL('kept-database.sql', import.meta.url), 'utf8'));
  await query(cluster.url('postgres'), `ALTER DATABASE ${TEMPLATE} IS_TEMPLATE true`);
  return TEMPLATE;
}
