import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import type { PGlite } from '@electric-sql/pglite';
import type { Client } from 'pg';
import { from } from 'pg-copy-streams';
import { openProgressBar } from '../../cli/output/progress.ts';
import { migrationsDirectory } from '../../platform/postgres/migrate.ts';
import { chunkPartitionIndexSql } from '../../platform/postgres/partitions.ts';
import { CommandFailure } from '../process/failure.ts';
import { countRows, listTables, selectRows, type Table, type Queryable } from './catalog.ts';

/** PGlite returns the output of a COPY in one piece, so tables are read in page ranges of about this size. */
const BATCH_BYTES = 2 * 2 ** 20;

/** Copies schema, rows and sequences inside the target's open transaction. Returns verified row counts by table. */
export async function copyDatabase(source: PGlite, target: Client): Promise<Readonly<Record<string, number>>> {
  const all = await listTables(source);
  await createSchema(source, target, all);
  const restoreConstraints = await suspendConstraints(target);
  const tables = all.filter(({ isPartitioned }) => !isPartitioned);
  const batches = tables.flatMap(listBatches).length;
  using progress = openProgressBar('batches', batches);
  const counts: Record<string, number> = {};
  for (const table of tables) {
    // Removes rows that migrations have seeded.
    await target.query(`TRUNCATE ${table.name}`);
    await pipeline(
      async function* () {
        for (const batch of listBatches(table)) {
          const { blob } = await source.query(`COPY (${batch}) TO '/dev/blob'`);
          if (blob !== undefined) yield Buffer.from(await blob.arrayBuffer());
          await progress.advance();
        }
      },
      target.query(from(`COPY ${table.name} (${table.columns}) FROM STDIN`)),
    );
    const name = table.partition?.parent ?? table.name;
    counts[name] = (counts[name] ?? 0) + (await verifyCount(source, target, table));
  }
  await restoreConstraints();
  await copySequences(source, target);
  await target.query(`ANALYZE ${Object.keys(counts).join(', ')}`);
  return counts;
}

function listBatches({ name, columns, pages, bytes }: Table): readonly string[] {
  if (pages === 0) return [];
  const step = Math.ceil((pages * BATCH_BYTES) / bytes);
  return Array.from(
    { length: Math.ceil(pages / step) },
    (_, at) => `SELECT ${columns} FROM ${name} WHERE ctid >= '(${at * step},0)' AND ctid < '(${(at + 1) * step},0)'`,
  );
}

async function verifyCount(source: PGlite, target: Client, table: Table): Promise<number> {
  const [copied, expected] = await Promise.all([countRows(target, table), countRows(source, table)]);
  if (copied !== expected) throw new CommandFailure(`${table.name} has ${expected} rows, but its copy has ${copied}`);
  return copied;
}

/**
 * Drops foreign keys and disables triggers, so that tables load in any order. Returns a function that restores them,
 * which validates the keys. Unlike `session_replication_role`, this needs no superuser.
 */
async function suspendConstraints(target: Client): Promise<() => Promise<void>> {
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

async function copySequences(source: PGlite, target: Client): Promise<void> {
  const sequences = await selectRows<{ name: string; value: string }>(
    source,
    `SELECT quote_ident(sequencename) AS name, last_value::text AS value FROM pg_sequences
     WHERE schemaname = current_schema() AND last_value IS NOT NULL`,
  );
  for (const { name, value } of sequences) await target.query('SELECT setval($1, $2)', [name, value]);
}

/** Gives the target the source's schema version and partitions. A dump of PostgreSQL 18 would not load into 15. */
async function createSchema(source: Queryable, target: Queryable, tables: readonly Table[]): Promise<void> {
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
    if (partition.parent === 'chunks') await target.query(chunkPartitionIndexSql(name));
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
