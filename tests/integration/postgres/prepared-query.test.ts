import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Pool } from 'pg';
import { MAX_PREPARED_PER_CONNECTION, queryPrepared } from '../../../platform/postgres/prepared-query.ts';
import { openDatabase } from '../../../testbed/stack/clients.ts';
import { PGBOUNCER, startPooler } from '../../support/pgbouncer.ts';
import { createTestDatabase } from '../../support/postgres.ts';

const listPrepared = async (pool: Pool) =>
  (await pool.query<{ generic: number }>('SELECT generic_plans::int AS generic FROM pg_prepared_statements')).rows;

test('a statement with optional filters keeps its plan, and a connection keeps few statements', async () => {
  await using database = await createTestDatabase();
  await using pool = openDatabase(database.url);
  const text = `SELECT $3::text || n AS word FROM generate_series(1, 50) n WHERE $1::text IS NULL OR n::text = $1 LIMIT $2`;
  for (let run = 0; run < 8; run += 1) {
    const { rows } = await queryPrepared(pool, text, [null, 1, `'$1 ${run} `]);
    assert.deepEqual(rows, [{ word: `'$1 ${run} 1` }]);
  }
  assert.deepEqual(await listPrepared(pool), [{ generic: 3 }]);
  for (let limit = 0; limit <= 50; limit += 1) {
    assert.equal((await queryPrepared(pool, text, [null, limit, ''])).rowCount, limit);
  }
  assert.equal((await listPrepared(pool)).length, MAX_PREPARED_PER_CONNECTION);
});

test('a read succeeds after a migration has changed its types, or its session has lost it', async () => {
  await using database = await createTestDatabase();
  await using pool = openDatabase(database.url);
  await pool.query(`CREATE TABLE notes AS SELECT 1 AS id, 2 AS note`);
  const read = async () => (await queryPrepared(pool, 'SELECT note FROM notes WHERE id = $1', ['1'])).rows;
  assert.deepEqual(await read(), [{ note: 2 }]);
  for (const change of [
    'ALTER TABLE notes ALTER note TYPE text',
    'ALTER TABLE notes ALTER id TYPE text',
    'DEALLOCATE ALL',
  ]) {
    await read();
    assert.equal((await listPrepared(pool)).length, 1);
    await pool.query(change);
    assert.deepEqual(await read(), [{ note: '2' }], change);
  }
  await pool.query('DROP TABLE notes');
  await assert.rejects(read(), { code: '42P01' });
});

test(
  'nothing is prepared behind a pooler',
  { skip: PGBOUNCER === undefined && 'there is no pgbouncer here' },
  async () => {
    await using database = await createTestDatabase();
    await using pooler = await startPooler(database.url);
    await using pool = openDatabase(pooler.url, { maxConnections: 8 });
    const words = Array.from({ length: 40 }, (_, index) => `word ${index}`);
    const text = 'SELECT $1::text AS word, (SELECT count(*)::int FROM pg_prepared_statements) AS prepared';
    const results = await Promise.all(words.map((word) => queryPrepared(pool, text, [word])));
    assert.deepEqual(
      results.flatMap(({ rows }) => rows),
      words.map((word) => ({ word, prepared: 0 })),
    );
  },
);
