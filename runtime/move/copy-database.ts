import { pipeline } from 'node:stream/promises';
import type { PGlite } from '@electric-sql/pglite';
import type { Client } from 'pg';
import { from } from 'pg-copy-streams';
import { openProgressBar } from '../../cli/output/progress.ts';
import { CommandFailure } from '../process/failure.ts';
import { countRows, listTables, selectRows, type Table } from './catalog.ts';
import { createSchema } from './create-schema.ts';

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
