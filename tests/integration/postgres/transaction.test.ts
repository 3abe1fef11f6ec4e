import assert from 'node:assert/strict';
import { test } from 'node:test';
import pg, { type PoolClient } from 'pg';
import { createLogger } from '../../../platform/log/logger.ts';
import { openPostgresPool } from '../../../platform/postgres/open-postgres.ts';
import { inTransaction } from '../../../platform/postgres/transaction.ts';
import { standBefore } from '../../support/cut-off-server.ts';
import { eventually } from '../../support/eventually.ts';
import { createTestDatabase } from '../../support/postgres.ts';

const log = createLogger('test', 'silent');

async function backendOf(client: PoolClient): Promise<number> {
  const { rows } = await client.query<{ pid: number }>('SELECT pg_backend_pid() AS pid');
  return rows[0]?.pid ?? 0;
}

test('a transaction that fails leaves nothing, and its connection is used again', async () => {
  await using database = await createTestDatabase();
  const pool = openPostgresPool({ url: database.url, name: 'test', maxConnections: 1 }, log);
  await pool.query('CREATE TABLE numbers (n integer)');
  const pids: number[] = [];
  for (const wanted of ['unwanted', undefined]) {
    const attempt = inTransaction(pool, async (client) => {
      pids.push(await backendOf(client));
      await client.query('INSERT INTO numbers VALUES (1)');
      if (wanted !== undefined) throw new Error(wanted);
    });
    if (wanted === undefined) await attempt;
    else await assert.rejects(attempt, /unwanted/);
  }
  assert.deepEqual((await pool.query('SELECT count(*)::int AS count FROM numbers')).rows, [{ count: 1 }]);
  assert.equal(pids[0], pids[1]);
  await pool.end();
});

test('a connection that breaks between two statements fails the transaction and not the process', async () => {
  await using database = await createTestDatabase();
  const pool = openPostgresPool({ url: database.url, name: 'test', maxConnections: 1 }, log);
  const killer = new pg.Client({ connectionString: database.url });
  await killer.connect();
  const attempt = inTransaction(pool, async (client) => {
    let ended = false;
    client.once('end', () => {
      ended = true;
    });
    await killer.query('SELECT pg_terminate_backend($1)', [await backendOf(client)]);
    await eventually(() => assert.ok(ended, 'the connection has not ended'));
    await client.query('SELECT 1');
  });
  await assert.rejects(attempt);
  assert.deepEqual((await pool.query('SELECT 1 AS one')).rows, [{ one: 1 }]);
  await killer.end();
  await pool.end();
});

test('after a failover no connection to the old server, which is read-only, goes back to the pool', async () => {
  await using database = await createTestDatabase();
  const pool = openPostgresPool({ url: database.url, name: 'test', maxConnections: 1 }, log);
  await pool.query('CREATE TABLE numbers (n integer)');
  // What a primary that has become a replica answers to writes, and to nothing else.
  await pool.query('SET default_transaction_read_only = on');
  const insert = () => inTransaction(pool, (client) => client.query('INSERT INTO numbers VALUES (1)'));
  await assert.rejects(insert(), { code: '25006' });
  await insert();
  assert.deepEqual((await pool.query('SELECT count(*)::int AS count FROM numbers')).rows, [{ count: 1 }]);
  await pool.end();
});

test('a server that has fallen silent is waited for once', async (t) => {
  await using database = await createTestDatabase();
  const { server, url } = await standBefore(database.url);
  await using _server = server;
  const pool = openPostgresPool({ url, name: 'test', maxConnections: 1, statementTimeoutMs: 100 }, log);
  let countQueries = (): number => 0;
  const attempt = inTransaction(pool, async (client) => {
    server.cutOff = true;
    const { mock } = t.mock.method(client, 'query');
    countQueries = () => mock.callCount();
    await client.query('SELECT 1');
  });
  await assert.rejects(attempt, /read timeout/);
  assert.equal(countQueries(), 1, 'a ROLLBACK would time out as well');
  server.cutOff = false;
  assert.deepEqual((await pool.query('SELECT 1 AS one')).rows, [{ one: 1 }]);
  await pool.end();
});
