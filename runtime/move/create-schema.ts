import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { migrationsDirectory } from '../../platform/postgres/migrate.ts';
import { indexChunkPartition } from '../../platform/postgres/partitions.ts';
import { CommandFailure } from '../process/failure.ts';
import { listTables, selectRows, type Queryable, type Table } from './catalog.ts';

/** Gives the target the source's schema version and partitions. A dump of PostgreSQL 18 would not load into 15. */
export async function createSchema(source: Queryable, target: Queryable, tables: readonly Table[]): Promise<void> {
  await replayMigrations(source, target);
  const created = new Set((await listTables(target)).map(({ name }) => name));
  for (const { name, partition, options } of tables.filter((table) => !created.has(table.name))) {
    if (partition === null) {
      throw new CommandFailure(
        `the embedded database has a table ${name} that Telltale did not create: export and drop it first`,
      );
    }
    const storage = options === null ? '' : `WITH (${options})`;
    await target.query(`CREATE TABLE ${name} PARTITION OF ${partition.parent} ${partition.bounds} ${storage}`);
    if (partition.parent === 'chunks') await target.query(indexChunkPartition(name));
  }
}

/** Avoids node-pg-migrate, which would commit the caller's transaction. The data copy fills `schema_migrations`. */
async function replayMigrations(source: Queryable, target: Queryable): Promise<void> {
  await target.query(
    'CREATE TABLE schema_migrations (id serial PRIMARY KEY, name varchar(255) NOT NULL, run_on timestamp NOT NULL)',
  );
  for (const { name } of await selectRows<{ name: string }>(source, 'SELECT name FROM schema_migrations ORDER BY id')) {
    const path = join(migrationsDirectory(), `${name}.sql`);
    if (!existsSync(path)) {
      throw new CommandFailure(
        `a newer Telltale has migrated the embedded database (${name}): move it with that version`,
      );
    }
    const [up = ''] = (await readFile(path, 'utf8')).split(/^\s*--[\s-]*down\s+migration/im);
    await target.query(up);
  }
}
