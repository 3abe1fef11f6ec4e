import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { test } from 'node:test';
import pg from 'pg';
import { migrate } from '../../../platform/postgres/migrate.ts';
import { migrationsDirectory } from '../../../platform/postgres/migration-files.ts';
import { eventually } from '../../support/eventually.ts';
import { createEmptyDatabase } from '../../support/postgres.ts';

async function connect(url: string): Promise<pg.Client & AsyncDisposable> {
  const client = new pg.Client({ connectionString: url });
  await client.connect();
  return Object.assign(client, { [Symbol.asyncDispose]: () => client.end() });
}

/** Each migration does this last, in its transaction. */
const atEachMigration = (statement: string): string => `
  CREATE TABLE schema_migrations (id serial PRIMARY KEY, name varchar(255) NOT NULL, run_on timestamp NOT NULL);
  CREATE FUNCTION at_each_migration() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN ${statement}; RETURN NEW; END $$;
  CREATE TRIGGER at_each BEFORE INSERT ON schema_migrations FOR EACH ROW EXECUTE FUNCTION at_each_migration()`;

test('a migration that gives way to a service in a deadlock is made again', async () => {
  await using empty = await createEmptyDatabase();
  await using service = await connect(empty.url);
  await using gate = await connect(empty.url);
  const untilAwaited = (table: string) =>
    eventually(async () => {
      const waiting = await gate.query('SELECT FROM pg_locks WHERE relation = $1::regclass AND NOT granted', [table]);
      assert.equal(waiting.rowCount, 1);
    });
  await gate.query('CREATE TABLE one (); CREATE TABLE gate (); CREATE TABLE other ()');
  await gate.query(atEachMigration('LOCK one, gate, other'));
  // PostgreSQL ends whoever finds the deadlock: the gate makes the migration the last to wait.
  await gate.query('BEGIN; LOCK gate');
  await service.query(`SET deadlock_timeout = '1h'; BEGIN; LOCK other`);
  const said: string[] = [];
  const migrating = migrate(empty.url, (line) => said.push(line));
  await untilAwaited('gate');
  const serving = service.query('LOCK one; COMMIT');
  await untilAwaited('one');
  await Promise.all([gate.query('COMMIT'), serving, migrating]);

  assert.equal(said.filter((line) => line.includes('retrying')).length, 1);
  const { rows } = await gate.query<{ name: string }>('SELECT name FROM schema_migrations ORDER BY id');
  assert.deepEqual(
    rows.map(({ name }) => `${name}.sql`),
    readdirSync(migrationsDirectory()).sort(),
  );
});

test('a migration that fails for another reason is not', async () => {
  await using empty = await createEmptyDatabase();
  await using client = await connect(empty.url);
  await client.query(atEachMigration('RAISE disk_full'));
  const said: string[] = [];
  await assert.rejects(
    migrate(empty.url, (line) => said.push(line)),
    /disk_full/,
  );
  assert.equal(said.filter((line) => line.includes('retrying')).length, 0);
});

test('concurrent migrations take turns, and all succeed', async () => {
  await using empty = await createEmptyDatabase();
  await using gate = await connect(empty.url);
  await gate.query(`CREATE TABLE gate (); ${atEachMigration('LOCK gate')}`);
  await gate.query('BEGIN; LOCK gate');
  const openGate = eventually(async () => {
    const waiting = await gate.query(
      'SELECT FROM pg_locks JOIN pg_database d ON d.oid = database WHERE datname = current_database() AND NOT granted',
    );
    assert.equal(waiting.rowCount, 3);
  }).finally(() => gate.query('COMMIT'));
  await Promise.all([openGate, ...[1, 2, 3].map(() => migrate(empty.url, () => undefined))]);
  const applied = await gate.query('SELECT FROM schema_migrations');
  assert.equal(applied.rowCount, readdirSync(migrationsDirectory()).length);
});
