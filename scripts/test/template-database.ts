import { readFile } from 'node:fs/promises';
import { openDatabase } from '../../testbed/stack/clients.ts';
import type { PostgresServer } from '../../testbed/stack/postgres-server.ts';

const TEMPLATE = 'telltale_template';

/** Creates the template for test databases and returns its name. Copying it is five times faster than migrating. */
export async function createTemplateDatabase(cluster: PostgresServer): Promise<string> {
  await using database = openDatabase(await cluster.createDatabase(TEMPLATE));
  await database.query(await readFile(new URL('kept-database.sql', import.meta.url), 'utf8'));
  await cluster.administer(`ALTER DATABASE ${TEMPLATE} IS_TEMPLATE true`);
  return TEMPLATE;
}
