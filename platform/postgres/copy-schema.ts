import { DatabaseError, type Client } from 'pg';
import { CommandFailure } from '../lifecycle/command-failure.ts';
import { listTables, selectRows, type Queryable, type Table } from './catalog.ts';
import { readMigration, splitMigration } from './migration-files.ts';
import { chunkPartitionIndexSql } from './partitions.ts';

type Sequences = readonly { readonly name: string; readonly value: string }[];

export async function listAppliedMigrations(source: Queryable): Promise<string[]> {
  const rows = await selectRows<{ name: string }>(source, 'SELECT name FROM schema_migrations ORDER BY id');
  return rows.map(({ name }) => name);
}

/**
 * Gives the target a source's schema version and partitions: a dump of PostgreSQL 18 would not load into 15. Avoids
 * node-pg-migrate, which would commit the caller's transaction. Returns the tables that no migration creates.
 */
export async function createSchema(
  target: Queryable,
  migrations: readonly string[],
  tables: readonly Pick<Table, 'name' | 'partition' | 'options'>[],
): Promise<readonly string[]> {
  // The data copy fills `schema_migrations`.
  await target.query(
    'CREATE TABLE schema_migrations (id serial PRIMARY KEY, name varchar(255) NOT NULL, run_on timestamp NOT NULL)',
  );
  for (const name of migrations) await target.query(splitMigration(await readMigration(name)).up);
  const created = new Set((await listTables(target)).map(({ name }) => name));
  const missing = tables.filter((table) => !created.has(table.name));
  for (const { name, partition, options } of missing) {
    if (partition === null || !created.has(partition.parent)) continue;
    const storage = options === null ? '' : `WITH (${options})`;
    await target.query(`CREATE TABLE ${name} PARTITION OF ${partition.parent} ${partition.bounds} ${storage}`);
    if (partition.parent === 'chunks') await target.query(chunkPartitionIndexSql(name));
  }
  return missing.filter(({ partition }) => partition === null).map(({ name }) => name);
}

/**
 * Drops foreign keys and disables triggers, so that tables load in any order. Returns a function that restores them,
 * which validates the keys. Unlike `session_replication_role`, this needs no superuser.
 */
export async function suspendConstraints(target: Client): Promise<() => Promise<void>> {
  const statements = await selectRows<{ suspend: string; restore: string }>(
    target,
    `WITH ours AS (SELECT oid FROM pg_class WHERE relnamespace = quote_ident(current_schema())::regnamespace)
     SELECT format('ALTER TABLE %s DROP CONSTRAINT %I', conrelid::regclass, conname) AS suspend,
       format('ALTER TABLE %s ADD CONSTRAINT %I %s', conrelid::regclass, conname, pg_get_constraintdef(oid)) AS restore
     FROM pg_constraint WHERE contype = 'f' AND conparentid = 0 AND conrelid IN (TABLE ours)
     UNION ALL
     SELECT format('ALTER TABLE %s DISABLE TRIGGER %I', tgrelid::regclass, tgname),
       format('ALTER TABLE %s ENABLE TRIGGER %I', tgrelid::regclass, tgname)
     FROM pg_trigger WHERE NOT tgisinternal AND tgenabled = 'O' AND tgrelid IN (TABLE ours)`,
  );
  for (const { suspend } of statements) await target.query(suspend);
  return async () => {
    for (const { restore } of statements) await target.query(restore);
  };
}

export function listSequences(source: Queryable): Promise<Sequences> {
  return selectRows(
    source,
    `SELECT quote_ident(sequencename) AS name, last_value::text AS value FROM pg_sequences
     WHERE schemaname = current_schema() AND last_value IS NOT NULL`,
  );
}

/** Skips sequences that the target lacks. */
export async function setSequences(target: Client, sequences: Sequences): Promise<void> {
  for (const { name, value } of sequences) await target.query('SELECT setval(to_regclass($1), $2)', [name, value]);
}

export async function requirePostgis(client: Client): Promise<void> {
  try {
    await client.query('CREATE EXTENSION IF NOT EXISTS postgis');
  } catch (error) {
    if (!(error instanceof DatabaseError)) throw error;
    throw new CommandFailure(
      `the target database lacks PostGIS (${error.message}): install it, and run "CREATE EXTENSION postgis" there as a superuser`,
    );
  }
}
