import type pg from 'pg';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import { listTables, selectRows, type Table } from '../../../platform/postgres/catalog.ts';
import {
  createSchema,
  listAppliedMigrations,
  listSequences,
  requirePostgis,
  setSequences,
  suspendConstraints,
} from '../../../platform/postgres/copy-schema.ts';
import { findUnknownMigration, readMigration } from '../../../platform/postgres/migration-files.ts';
import { printWarnings } from '../../output/print.ts';
import { BATCH_BYTES, type BackupRecord, type RecordOf } from './records.ts';
import { PrimaryClient } from '../../../platform/postgres/primary-client.ts';

const CONNECT_TIMEOUT_MS = 60_000;
/** Rows travel as text, so both sides must format values alike. The embedded database has no COPY on its socket. */
const SETTINGS = `SET LOCAL statement_timeout = 0; SET LOCAL idle_in_transaction_session_timeout = 0;
  SET LOCAL datestyle = ISO; SET LOCAL intervalstyle = postgres; SET LOCAL extra_float_digits = 3`;
const MAX_FETCH = 5000;

export async function connectToDatabase(url: string): Promise<pg.Client & AsyncDisposable> {
  const client = new PrimaryClient({
    connectionString: url,
    connectionTimeoutMillis: CONNECT_TIMEOUT_MS,
    keepAlive: true,
  });
  await client.connect();
  return Object.assign(client, { [Symbol.asyncDispose]: () => client.end() });
}

export async function isUnmigrated(url: string): Promise<boolean> {
  await using database = await connectToDatabase(url);
  const { rowCount } = await database.query(`SELECT WHERE to_regclass('schema_migrations') IS NULL`);
  return rowCount === 1 || (await listAppliedMigrations(database)).length === 0;
}

/** Returns a test of whether one of the database's migrations created a table or function. */
async function loadOwnNames(database: pg.Client): Promise<(name: string) => boolean> {
  const migrations = await listAppliedMigrations(database);
  const unknown = findUnknownMigration(migrations);
  if (unknown !== undefined)
    throw new CommandFailure(`a newer Telltale has migrated the database (${unknown}): use that version`);
  const sql = (await Promise.all(migrations.map(readMigration))).join('\n');
  const created = sql.matchAll(/(?:CREATE (?:OR REPLACE )?(?:TABLE|FUNCTION)|RENAME TO) (\w+)/g);
  const names = new Set(['schema_migrations', ...Array.from(created, ([, name]) => name)]);
  return (name) => names.has(name);
}

const rootOf = ({ name, partition }: Table): string => partition?.parent ?? name;

/** Reads Telltale's tables from one snapshot. */
export async function* dumpDatabase(url: string): AsyncGenerator<BackupRecord> {
  await using database = await connectToDatabase(url);
  await database.query(`BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; ${SETTINGS}`);
  // Waits for a running migration before the first query takes the snapshot, or rows would have columns that it lacks.
  await database.query('LOCK TABLE schema_migrations IN ACCESS SHARE MODE');
  const [isOwn, all] = [await loadOwnNames(database), await listTables(database)];
  const foreign = new Set(all.map(rootOf).filter((name) => !isOwn(name)));
  printWarnings([...foreign].map((name) => `the table ${name} is left out, because Telltale did not create it`));
  const tables = all.filter((table) => isOwn(rootOf(table)));
  // Keeps retention from dropping a partition before it is read.
  await database.query(`LOCK TABLE ${tables.map(({ name }) => name).join(', ')} IN ACCESS SHARE MODE`);
  yield { type: 'schema', migrations: await listAppliedMigrations(database), tables };
  for (const { name, isPartitioned } of tables) if (!isPartitioned) yield* dumpTable(database, name);
  const sequences = await listSequences(database);
  await database.query('COMMIT');
  yield { type: 'end', sequences };
}

async function* dumpTable(database: pg.Client, table: string): AsyncGenerator<BackupRecord> {
  await database.query(`DECLARE backup NO SCROLL CURSOR FOR SELECT ROW(t.*)::text AS row FROM ${table} t`);
  for (let count = 16; ;) {
    const rows = (await selectRows<{ row: string }>(database, `FETCH ${count} FROM backup`)).map(({ row }) => row);
    if (rows.length > 0) yield { type: 'rows', table, rows };
    if (rows.length < count) break;
    const bytes = rows.reduce((sum, row) => sum + row.length, 0);
    count = Math.min(MAX_FETCH, count * 4, Math.ceil((count * BATCH_BYTES) / bytes));
  }
  await database.query('CLOSE backup');
}

export async function hasTelltaleTables(database: pg.Client): Promise<boolean> {
  return (await listTables(database)).some(({ name }) => name === 'schema_migrations');
}

/** Replaces Telltale's tables, in a transaction that the caller commits. */
export async function loadDatabase(
  database: pg.Client,
  schema: RecordOf<'schema'>,
  records: AsyncIterable<BackupRecord>,
): Promise<void> {
  await database.query(`BEGIN; ${SETTINGS}`);
  await requirePostgis(database);
  if (await hasTelltaleTables(database)) await dropSchema(database);
  await createSchema(database, schema.migrations, schema.tables);
  const created = new Map((await listTables(database)).map(({ name, columns }) => [name, columns]));
  const changed = schema.tables.find(({ name, columns }) => created.get(name) !== columns);
  if (changed !== undefined)
    throw new CommandFailure(`the backup's table ${changed.name} does not have the columns that Telltale creates`);
  const restoreConstraints = await suspendConstraints(database);
  const names = schema.tables.map(({ name }) => name).join(', ');
  // Removes rows that migrations have seeded.
  await database.query(`TRUNCATE ${names}`);
  for await (const record of records) {
    if (record.type === 'end') await setSequences(database, record.sequences);
    if (record.type !== 'rows') continue;
    const { table, rows } = record;
    await database.query(`INSERT INTO ${table} OVERRIDING SYSTEM VALUE SELECT * FROM unnest($1::text[]::${table}[])`, [
      rows,
    ]);
  }
  await restoreConstraints();
  await database.query(`ANALYZE ${names}`);
}

/** Drops objects one by one: only a superuser could install PostGIS again after a DROP SCHEMA. */
async function dropSchema(database: pg.Client): Promise<void> {
  const isOwn = await loadOwnNames(database);
  const tables = (await listTables(database)).map(({ name }) => name).filter(isOwn);
  await database.query(`DROP TABLE ${tables.join(', ')} CASCADE`);
  const functions = await selectRows<{ name: string; signature: string }>(
    database,
    `SELECT proname AS name, oid::regprocedure::text AS signature FROM pg_proc
     WHERE pronamespace = quote_ident(current_schema())::regnamespace`,
  );
  for (const { name, signature } of functions)
    if (isOwn(name)) await database.query(`DROP FUNCTION IF EXISTS ${signature} CASCADE`);
}
