import assert from 'node:assert/strict';
import { test } from 'node:test';
import { blockAbusiveClients } from '../../../control/security/traffic/block-abusive-clients.ts';
import { valueOf } from '../../../testbed/registry/control.ts';
import { keepRequests } from '../../support/kept-requests.ts';
import { openWorkerStores, type WorkerStores } from '../../support/worker-stores.ts';

const LIMITS = { refused: 100, missing: 30, probes: 5, wrongPasswords: 10, accounts: 5 };
const TERMS = { firstMs: 60_000, longestMs: 200_000, quietMs: 3_600_000 };
const REFUSED = { status: 404, refused: true, times: 31 };
const VISITOR = '203.0.113.7';

const watch = async (stores: WorkerStores, nowMs: number): Promise<number> =>
  valueOf(await blockAbusiveClients(stores, { limits: LIMITS, terms: TERMS }, nowMs));

async function lengthsOf({ database }: WorkerStores): Promise<readonly number[]> {
  const { rows } = await database.query<{ seconds: number }>(
    `SELECT (detail->>'seconds')::int AS seconds FROM security_events ORDER BY at`,
  );
  return rows.map(({ seconds }) => seconds);
}

test('whoever goes on after a block is blocked for twice as long, and who stops is not blocked again', async () => {
  await using stores = await openWorkerStores();
  let nowMs = Date.now();
  await keepRequests(stores, { ...REFUSED, atMs: nowMs - 1000 });
  assert.equal(await watch(stores, nowMs), 1);
  assert.equal(await watch(stores, nowMs + 30_000), 0, 'it is blocked');
  assert.equal(await watch(stores, nowMs + 61_000), 0, 'what was before the block is over');
  for (const lengthMs of [60_000, 120_000, 200_000]) {
    nowMs += lengthMs + 2000;
    await keepRequests(stores, { ...REFUSED, atMs: nowMs - 1000 });
    assert.equal(await watch(stores, nowMs), 1);
  }
  assert.deepEqual(await lengthsOf(stores), [60, 120, 200, 200]);
});

test('an address where people are signed in is not blocked: it is told of once an hour, for what nobody does by mistake', async () => {
  await using stores = await openWorkerStores();
  const nowMs = Math.floor(Date.now() / 3_600_000) * 3_600_000 + 60_000;
  const atMs = nowMs - 1000;
  await keepRequests(stores, { atMs, who: 'operator:ana' }, { ...REFUSED, atMs, times: 5000 });
  assert.deepEqual([await watch(stores, nowMs), await lengthsOf(stores)], [0, []]);
  await keepRequests(stores, { ...REFUSED, atMs, probe: '/.env' });
  for (const later of [0, 15_000, 30_000]) assert.equal(await watch(stores, nowMs + later), 0);
  const { rows } = await stores.database.query('SELECT kind, host(address) AS address, who FROM security_events');
  assert.deepEqual(rows, [{ kind: 'weak-spots', address: VISITOR, who: null }]);
});

test('this machine is never blocked, and a program that loops is at its own address alone', async () => {
  await using stores = await openWorkerStores();
  const nowMs = Date.now();
  const atMs = nowMs - 1000;
  await keepRequests(
    stores,
    { ...REFUSED, atMs, address: '127.0.0.1' },
    { ...REFUSED, atMs, address: '::/64' },
    { ...REFUSED, atMs, who: 'token:x', route: '/v1/devices', status: 403, times: 101 },
  );
  assert.equal(await watch(stores, nowMs), 1);
  const { rows } = await stores.database.query('SELECT host(address) AS address, who, reason FROM api_blocks');
  assert.deepEqual(rows, [{ address: VISITOR, who: 'token:x', reason: 'refused-often' }]);
});
