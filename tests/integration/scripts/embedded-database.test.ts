import assert from 'node:assert/strict';
import { createHook } from 'node:async_hooks';
import { once } from 'node:events';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { after, before, test } from 'node:test';
import type { PGlite } from '@electric-sql/pglite';
import pg from 'pg';
import { from as copyFrom } from 'pg-copy-streams';
import { dozeBetweenCommits, isDozing, stayAwake, UNTIL_COMMIT } from '../../../platform/lifecycle/solo.ts';
import { repeat } from '../../../platform/lifecycle/ticks.ts';
import { findDamage } from '../../../platform/postgres/find-damage.ts';
import { serveDatabase, type DatabaseListener } from '../../../runtime/database/database-listener.ts';
import { openPgliteFolder } from '../../../runtime/database/embedded-database.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { eventually } from '../../support/eventually.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { FLUSH, frontendMessage, simpleQuery, STARTUP, statement, SYNC } from '../../support/postgres-messages.ts';

/** Its Bind arrives in many chunks, between which the other connections have their turn. */
const LARGE = 100_000;
const ROUNDS = 2;

let parent: string;
let folder: string;
let db: PGlite;
let server: DatabaseListener;
let port: number;
let url: string;

async function serve(): Promise<void> {
  db = await openPgliteFolder(folder);
  port = await findFreePort();
  server = await serveDatabase(db, port, assert.ifError);
  url = `postgres://postgres@127.0.0.1:${port}/postgres`;
}

async function stop(): Promise<void> {
  await server.close();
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

/** Sends the bytes on a new connection, and waits until the reply matches. */
async function sendRaw(messages: readonly Buffer[], reply: RegExp): Promise<Socket> {
  const socket = connect(port, '127.0.0.1').on('error', () => undefined);
  let received = '';
  socket.on('data', (chunk: Buffer) => (received += chunk.toString('latin1')));
  socket.write(Buffer.concat(messages));
  await eventually(() => assert.match(received, reply));
  return socket;
}

const GREETED = /server_version.*Z.{4}I/s;
const INSERT = statement('INSERT INTO kept VALUES ($1)', '1');
const FAILING = statement('SELECT 1 / $1::int', '0');

async function assertNothingKept(): Promise<void> {
  const sql = 'SELECT count(*)::int AS count, pg_current_xact_id_if_assigned() AS xid FROM kept WHERE value > $1';
  assert.deepEqual((await withClient((client) => client.query(sql, [0]))).rows, [{ count: 0, xid: null }]);
}

for (const [when, messages, reply] of [
  ['before the Sync of a statement that has run', [INSERT, FLUSH], /INSERT 0 1/],
  ['before the Sync of a statement that has failed', [FAILING, FLUSH], /division by zero/],
  ['before a Sync in a failed transaction', [simpleQuery('BEGIN'), INSERT, FAILING, FLUSH], /division by zero/],
  ['after a query that PostgreSQL has skipped', [FAILING, simpleQuery('SELECT 1')], /division by zero/],
  ['within a message of a transaction', [simpleQuery('BEGIN'), INSERT, SYNC, INSERT.subarray(0, 9)], /INSERT 0 1/],
] as const) {
  test(`a connection that is reset ${when} is rolled back, and the next client gets its own reply`, async () => {
    const socket = await sendRaw([STARTUP, ...messages], reply);
    const next = assertNothingKept();
    socket.resetAndDestroy();
    await next;
  });
}

test('a client that stalls before its Sync holds up nobody', async () => {
  const socket = await sendRaw([STARTUP, INSERT, SYNC.subarray(0, 2)], GREETED);
  await assertNothingKept();
  socket.destroy();
});

test('a client that stalls in a transaction is disconnected after a minute, as is one that never logs in', async () => {
  using clock = new ManualClock('setTimeout');
  const sslRequest = Buffer.from('0000000804d2162f', 'hex');
  const stalled = [
    await sendRaw([sslRequest], /^N$/),
    await sendRaw([STARTUP, simpleQuery('BEGIN'), INSERT, SYNC], /INSERT/),
  ];
  const idle = await sendRaw([STARTUP], GREETED);
  clock.advance(60_000);
  await Promise.all(stalled.map((socket) => once(socket, 'close')));
  await assertNothingKept();
  assert.equal(idle.closed, false);
  idle.destroy();
});

test('bytes that are not the protocol end only their own connection', async () => {
  for (const messages of [
    [Buffer.from('GET / HTTP/1.1\r\n\r\n')],
    [simpleQuery('SELECT 1')],
    [STARTUP, STARTUP],
    [STARTUP, simpleQuery('BEGIN'), INSERT, SYNC, frontendMessage('?')],
    [STARTUP, Buffer.from('Q\xff\xff\xff\xfe', 'latin1')],
    [STARTUP, Buffer.from('Q\0\0\0\0')],
    [STARTUP, frontendMessage('S', 'x'.repeat(10_000))],
  ]) {
    const socket = await sendRaw(messages, /FATAL.*08P01/s);
    await eventually(() => assert.equal(socket.closed, true));
    await assertNothingKept();
  }
});

test('COPY FROM STDIN fails like any other statement', () =>
  withClient(async (client) => {
    await assert.rejects(pipeline(['1\n'], client.query(copyFrom('COPY kept FROM STDIN'))), /does not support/);
    assert.deepEqual((await client.query('SELECT count(*)::int FROM kept')).rows, [{ count: 0 }]);
  }));

test('a client beyond the limit is told so, and connections that are reset free their slots', async () => {
  for (let round = 0; round < 2; round += 1) {
    const sockets = await Promise.all(Array.from({ length: 100 }, () => sendRaw([STARTUP], GREETED)));
    await assert.rejects(assertNothingKept(), { code: '53300' });
    for (const socket of [await sendRaw([STARTUP], /too many/), ...sockets]) socket.resetAndDestroy();
    await eventually(assertNothingKept);
  }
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

test('polls doze while the embedded database is only read, and a commit wakes them', async (context) => {
  // Without a folder to watch, the process stays awake, as later files need it.
  const stopDozing = () => dozeBetweenCommits(join(parent, 'missing'));
  context.after(stopDozing);
  stopDozing();
  assert.equal(isDozing(), false, 'without a watch, polls go on');
  const watchers = new Set<number>();
  const hook = createHook({
    init: (id, type) => {
      if (type === 'FSEVENTWRAP') watchers.add(id);
    },
    destroy: (id) => void watchers.delete(id),
  }).enable();
  context.after(() => hook.disable());
  // The supervisor calls it again after a restart. A watch that stayed open would start another one with every commit.
  dozeBetweenCommits(folder);
  dozeBetweenCommits(folder);
  const untilDozing = () =>
    eventually(async () => {
      await db.query('SELECT count(*) FROM pg_class');
      assert.ok(isDozing(), 'it is awake');
    });
  await untilDozing();

  let polls = 0;
  // No deadline of a test is long enough for this pause.
  const stop = repeat({ pauseMs: 10, idle: { ...UNTIL_COMMIT, pauseMs: 3_600_000 } }, () => (polls += 1));
  context.after(stop);
  await db.exec('CREATE TABLE revoked_keys ()');
  await eventually(() => assert.ok(polls > 0, 'the poll sleeps on'));

  await untilDozing();
  assert.equal(watchers.size, 1);
  stayAwake();
  assert.equal(isDozing(), false);
});

test('a database whose commits do not wait for the disk is not opened', async () => {
  await withClient((client) => client.query('ALTER SYSTEM SET synchronous_commit = off'));
  await stop();
  await assert.rejects(openPgliteFolder(folder), /did not reach fsync, so a power cut would lose data/);
  await writeFile(join(folder, 'postgresql.auto.conf'), '');
  await serve();
});

test('what was stored is there after the next start, and a table that a cut has emptied is found through its index', async () => {
  const place = 'POINT(-99.1 19.4)';
  await withClient((client) => client.query('CREATE TABLE places AS SELECT $1::geography AS place', [place]));
  const path = await withClient(async (client) => {
    await client.query('CREATE TABLE cut (id int PRIMARY KEY); INSERT INTO cut SELECT generate_series(1, 100)');
    assert.deepEqual(await findDamage(client), []);
    return (await client.query<{ path: string }>(`SELECT pg_relation_filepath('cut') AS path`)).rows[0]?.path ?? '';
  });
  await stop();
  await writeFile(join(folder, path), '');
  await serve();
  const { rows } = await withClient((client) => client.query('SELECT ST_AsText(place) AS place FROM places'));
  assert.deepEqual(rows, [{ place }]);
  assert.deepEqual(
    (await withClient(findDamage)).map(({ name, isIndex }) => [name, isIndex]),
    [['cut', false]],
  );
});
