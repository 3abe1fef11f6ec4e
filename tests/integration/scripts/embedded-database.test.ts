import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { PGLiteSocketServer } from '@electric-sql/pglite-socket';
import pg from 'pg';
import { findDamage } from '../../../platform/postgres/find-damage.ts';
import { openPgliteFolder, type EmbeddedDatabase } from '../../../runtime/database/embedded-database.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';

/** Its Bind arrives in many chunks, between which the other connections have their turn. */
const LARGE = 100_000;
const ROUNDS = 2;

let parent: string;
let folder: string;
let db: EmbeddedDatabase;
let server: PGLiteSocketServer;
let url: string;

async function serve(): Promise<void> {
  db = await openPgliteFolder(folder);
  const port = await findFreePort();
  server = new PGLiteSocketServer({ db, host: '127.0.0.1', port, maxConnections: 20 });
  await server.start();
  url = `postgres://postgres@127.0.0.1:${port}/postgres`;
}

async function stop(): Promise<void> {
  await server.stop();
  await db.close();
}

before(async () => {
  parent = await mkdtemp(join(tmpdir(), 'telltale-embedded-'));
  folder = join(parent, 'pglite');
  // As a first start leaves it that was killed.
  await mkdir(join(folder, 'base/5'), { recursive: true });
  await writeFile(join(folder, 'base/5/1255'), 'begun');
  await mkdir(`${folder}-postgis/draft/lib/postgresql`, { recursive: true });
  await writeFile(`${folder}-postgis/draft/lib/postgresql/postgis-3.so`, 'begun');
  await serve();
});

after(async () => {
  await stop();
  await rm(parent, { recursive: true });
});

async function withClient<T>(use: (client: pg.Client) => Promise<T>): Promise<T> {
  const client = new pg.Client({ connectionString: url });
  await client.connect();
  try {
    return await use(client);
  } finally {
    await client.end();
  }
}

async function sumLarge(client: pg.Client, factor: number): Promise<void> {
  const values = Array.from({ length: LARGE }, (_, index) => 1_000_000 + index);
  const expected = values.reduce((sum, value) => sum + value, 0) * factor;
  for (let round = 0; round < ROUNDS; round += 1) {
    const sql = `SELECT sum(value * ${factor})::text AS answer FROM unnest($1::bigint[]) AS value`;
    const { rows } = await client.query<{ answer: string }>(sql, [values]);
    assert.equal(rows[0]?.answer, String(expected));
  }
}

async function askSmall(client: pg.Client): Promise<void> {
  for (let round = 0; round < ROUNDS * 40; round += 1) {
    const { rows } = await client.query<{ answer: number }>('SELECT cardinality($1::bigint[]) AS answer', [[round]]);
    assert.equal(rows[0]?.answer, 1);
    await client.query('SELECT 1');
  }
}

test('a statement that fails has one end, so that later ones get their own replies', () =>
  withClient(async (client) => {
    let ends = 0;
    client.connection.on('readyForQuery', () => (ends += 1));
    await assert.rejects(client.query('SELECT 1 / $1::int', [0]), /division by zero/);
    await assert.rejects(client.query('SELEC $1', [0]), /syntax error/);
    assert.deepEqual((await client.query('SELECT $1::int AS answer', [7])).rows, [{ answer: 7 }]);
    assert.equal(ends, 3);
  }));

test('each connection gets the answer to its own query, however its messages are cut up', async () => {
  await Promise.all([
    withClient((client) => sumLarge(client, 1)),
    withClient((client) => sumLarge(client, 3)),
    withClient(askSmall),
    withClient(askSmall),
  ]);
});

test('a connection that dies in a transaction leaves the others unharmed', async () => {
  await withClient((client) => client.query('CREATE TABLE kept (value int)'));
  await withClient(async (client) => {
    client.on('error', () => undefined);
    await client.query('BEGIN');
    await client.query('INSERT INTO kept VALUES ($1)', [1]);
    client.connection.stream.destroy();
  }).catch(() => undefined);
  const { rows } = await withClient((client) => client.query<{ count: string }>('SELECT count(*) FROM kept'));
  assert.equal(rows[0]?.count, '0');
});

test('a new one has the PostGIS that is installed here', async () => {
  const { rows } = await withClient((client) =>
    client.query<{ installed: string; packaged: string; metres: number }>(`
      SELECT extversion AS installed, default_version AS packaged,
             round(ST_Distance('POINT(0 0)'::geography, 'POINT(0 1)'::geography)) AS metres
      FROM pg_extension JOIN pg_available_extensions ON name = extname WHERE extname = 'postgis'`),
  );
  const [found] = rows;
  assert.equal(
    found?.installed,
    found?.packaged,
    '"npm run database:dump" writes runtime/database/empty-database.tar.br',
  );
  assert.equal(found?.metres, 110_574);
});

test('PostGIS finds its projections and its optional extensions', async () => {
  const { rows } = await withClient((client) =>
    client.query(`
      SELECT round(ST_X(ST_Transform('SRID=4326;POINT(1 0)'::geometry, 3857))) AS metres
      FROM pg_available_extensions WHERE name = 'postgis_raster'`),
  );
  assert.deepEqual(rows, [{ metres: 111_319 }]);
});

test('what was stored is there after the next start', async () => {
  const place = 'POINT(-99.1 19.4)';
  await withClient((client) => client.query('CREATE TABLE places AS SELECT $1::geography AS place', [place]));
  await stop();
  await serve();
  const { rows } = await withClient((client) => client.query('SELECT ST_AsText(place) AS place FROM places'));
  assert.deepEqual(rows, [{ place }]);
});

test('a database whose commits do not wait for the disk is not opened', async () => {
  await withClient((client) => client.query('ALTER SYSTEM SET synchronous_commit = off'));
  await stop();
  await assert.rejects(openPgliteFolder(folder), /did not reach fsync, so a power cut would lose data/);
  await writeFile(join(folder, 'postgresql.auto.conf'), '');
  await serve();
});

test('a table that a cut has emptied is found through its index, and a sound database has no damage', async () => {
  const path = await withClient(async (client) => {
    await client.query('CREATE TABLE cut (id int PRIMARY KEY); INSERT INTO cut SELECT generate_series(1, 100)');
    assert.deepEqual(await findDamage(client), []);
    return (await client.query<{ path: string }>(`SELECT pg_relation_filepath('cut') AS path`)).rows[0]?.path ?? '';
  });
  await stop();
  await writeFile(join(folder, path), '');
  await serve();
  assert.deepEqual(
    (await withClient(findDamage)).map(({ name, isIndex }) => [name, isIndex]),
    [['cut', false]],
  );
});
