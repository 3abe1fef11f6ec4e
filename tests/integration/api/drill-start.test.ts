import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { eventually } from '../../support/eventually.ts';
import { openApi, type RunningApi } from '../../support/running-api.ts';
import { realDeadlines } from '../../support/deadlines.ts';

let api: RunningApi;
let token: string;
before(async () => {
  // A test waits for a command's timeout, which is fixed when its connection opens.
  using _deadlines = realDeadlines();
  api = await openApi();
  token = await api.signInAs({ handle: 'ana', role: 'admin' });
  await sql(`INSERT INTO devices (id, registry_version, position) VALUES ('station', 1, 'POINT(9 45)')`);
  const channel = {
    kind: 'email',
    name: 'Mail',
    host: '127.0.0.1',
    port: 25,
    security: 'none',
    from: 'telltale@example.org',
  };
  const added = await api.ask('POST', '/v1/channels', { token, body: channel });
  assert.equal(added.status, 201, JSON.stringify(added.body));
});
after(async () => await api[Symbol.asyncDispose]());

const sql = (text: string) => api.stores.database.query(text);
const startPublic = () => api.ask('POST', '/v1/drills/public', { token, body: { at_night: true } });
const countTransitions = () => api.stores.redis.xlen(redisKeys.alerts);
const countDrills = async () => (await sql('SELECT FROM drills')).rowCount;
const startForStaff = (headers = {}) => {
  const body = { name: 'Drill', to: { people: ['ana'] }, channels: ['mail'], time_zone: 'UTC', at_night: true };
  return api.ask('POST', '/v1/drills', { token, body, headers });
};

test('a public drill does not go out if the database fails to commit its start', async () => {
  await sql(`CREATE FUNCTION fail() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE disk_full; END';
    CREATE CONSTRAINT TRIGGER fail AFTER INSERT ON audit_entries INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION fail()`);
  const { status } = await startPublic().finally(() => sql('DROP FUNCTION fail CASCADE'));
  assert.ok(status >= 500);
  assert.equal(await countTransitions(), 0);
});

test('a public drill does not go out when Redis recovers after its start has timed out', async () => {
  using _deadlines = realDeadlines();
  const { redis } = api.stores;
  await using blocker = await holdLock('audit_entries');
  const starting = startPublic();
  await blocker.untilWaitedFor();
  await redis.call('CLIENT', 'PAUSE', 60_000, 'WRITE');
  await blocker.release();
  const { status } = await starting.finally(() => redis.call('CLIENT', 'UNPAUSE'));
  assert.equal(status, 503);
  // This request follows the delayed command on the API's connection.
  assert.deepEqual((await api.ask('GET', '/v1/drills/public', { token })).body['items'], []);
  assert.equal(await countTransitions(), 0);
  const { rows } = await sql(`SELECT action FROM audit_entries WHERE action LIKE 'drill.%' ORDER BY seq DESC LIMIT 1`);
  assert.deepEqual(rows, [{ action: 'drill.end' }]);
  const { body } = await startPublic();
  assert.equal((await sql(`SELECT FROM audit_entries WHERE subject = 'alert:${String(body['id'])}'`)).rowCount, 1);
});

test('a drill for staff is not scheduled if its report cannot be read', async () => {
  await sql('ALTER TABLE drill_people RENAME answered_at TO hidden');
  const { status } = await startForStaff().finally(() => sql('ALTER TABLE drill_people RENAME hidden TO answered_at'));
  assert.equal(status, 500);
  assert.equal(await countDrills(), 0);
});

test('a drill is reported as started even if its response cannot be saved for a retry', async () => {
  const { redis } = api.stores;
  await using blocker = await holdLock('drills');
  const starting = startForStaff({ 'idempotency-key': 'once' });
  await blocker.untilWaitedFor();
  await redis.acl('SETUSER', 'default', '-set');
  await blocker.release();
  assert.equal((await starting.finally(() => redis.acl('SETUSER', 'default', '+@all'))).status, 201);
});

async function holdLock(table: string) {
  const client = await api.stores.database.connect();
  await client.query(`BEGIN; LOCK TABLE ${table} IN SHARE MODE`);
  const waiting = `SELECT FROM pg_locks WHERE relation = '${table}'::regclass AND NOT granted`;
  return {
    untilWaitedFor: () => eventually(async () => assert.ok((await client.query(waiting)).rowCount, 'nothing waits')),
    release: () => client.query('ROLLBACK'),
    [Symbol.asyncDispose]: () => Promise.resolve(client.release(true)),
  };
}
