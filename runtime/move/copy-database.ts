import { pipeline } from 'node:stream/promises';
import type { PGlite } from '@electric-sql/pglite';
import type { Client } from 'pg';
import { from } from 'pg-copy-streams';
import { openProgressBar } from '../../cli/output/progress.ts';
import {
  createSchema,
  listAppliedMigrations,
  listSequences,
  setSequences,
  suspendConstraints,
} from '../../platform/postgres/copy-schema.ts';
import { findUnknownMigration } from '../../platform/postgres/migration-files.ts';
import { CommandFailure } from '../process/failure.ts';
import { countRows, listTables, type Table } from '../../platform/postgres/catalog.ts';

/** PGlite returns the output of a COPY in one piece, so tables are read in page ranges of about this size. */
const BATCH_BYTES = 2 * 2 ** 20;

/** Copies schema, rows and sequences inside the target's open transaction. Returns verified row counts by table. */
export async function copyDatabase(source: PGlite, target: Client): Promise<Readonly<Record<string, number>>> {
  const all = await listTables(source);
  const migrations = await listAppliedMigrations(source);
  const unknown = findUnknownMigration(migrations);
  if (unknown !== undefined) {
    throw new CommandFailure(
      `a newer Telltale has migrated the embedded database (${unknown}): move it with that version`,
    );
  }
  const [foreign] = await createSchema(target, migrations, all);
  if (foreign !== undefined) {
    throw new CommandFailure(
      `the embedded database has a table ${foreign} that Telltale did not create: export and drop it first`,
    );
  }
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
  await setSequences(target, await listSequences(source));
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
