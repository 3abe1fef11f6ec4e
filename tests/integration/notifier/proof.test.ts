import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { newRouteSchema } from '../../../contracts/operations/routes.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { HealthMonitor } from '../../../control/system/health/monitor.ts';
import { toProbeStatus } from '../../../control/system/health/present.ts';
import { addRoute } from '../../../control/notifications/routes/change-routes.ts';
import { WORKER_STREAMS } from '../../../core/health/finding.ts';
import { KeyRing } from '../../../platform/crypto/key-ring.ts';
import { HealthProbe, type HealthProbeOptions } from '../../../services/notifier/probe/health-probe.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { HookReceiver } from '../../support/hook-receiver.ts';
import { openWorkerStores, type WorkerStores } from '../../support/worker-stores.ts';

let stores: WorkerStores;
before(async () => {
  stores = await openWorkerStores();
});
after(async () => {
  await stores[Symbol.asyncDispose]();
});

const go = new AbortController().signal;

/** Where nobody has named an ingest, as in a test of a part: the parts are looked at. */
const prover = (options: Partial<HealthProbeOptions> = {}): HealthProbe =>
  new HealthProbe({
    stores: { database: stores.database, keyRing: KeyRing.parse(KeyRing.createKey('test')) },
    redis: stores.redis,
    ingestUrl: undefined,
    broadcasterUrl: undefined,
    pingQueue: () => Promise.resolve(0),
    gracePeriodMs: 0,
    ...options,
  });
/** As a worker holds them. */
async function work(ms: number): Promise<void> {
  for (const tag of [0, ...WORKER_STREAMS])
    await stores.redis.hset(redisKeys.lease(tag), { owner: 'worker', until: Date.now() + ms });
}
const findProof = async () => toProbeStatus(await new HealthMonitor(stores).report());
const broken = async (): Promise<string | undefined> => (await findProof()).broken?.link;

test('the first part that does not do its work is named', async () => {
  assert.deepEqual(await findProof(), { proved_at: null, broken: null });
  await using broadcaster = await new HookReceiver().start();
  const options = { broadcasterUrl: broadcaster.url };
  await work(60_000);
  await prover(options).pass(go);
  assert.equal(await broken(), undefined);
  await prover({ ...options, pingQueue: () => Promise.reject(new Error('away')) }).pass(go);
  assert.equal(await broken(), 'notifier');
  await broadcaster[Symbol.asyncDispose]();
  await prover(options).pass(go);
  assert.equal(await broken(), 'broadcaster');
  await work(-1000);
  await prover(options).pass(go);
  assert.equal(await broken(), 'worker');
});

test('a notifier that has stopped probing is named, and one that starts waits for the services that start with it', async () => {
  await work(60_000);
  await prover().pass(go);
  // PostgreSQL still has the results when Redis has lost them.
  await stores.redis.del(redisKeys.probe);
  assert.equal(await broken(), undefined);
  await stores.database.query(`UPDATE proofs SET looked_at = now() - interval '1 hour'`);
  assert.equal(await broken(), 'notifier');
  await work(-1000);
  // Each probe asks the queue. The worker comes up during the second one.
  const published: (string | null)[] = [];
  const askQueue = async (): Promise<void> => {
    if (published.push(await stores.redis.get(redisKeys.probe)) === 2) await work(60_000);
  };
  await prover({ gracePeriodMs: 60_000, pingQueue: askQueue }).pass(go);
  assert.ok(published.length >= 2);
  assert.deepEqual(new Set(published), new Set([null]));
  assert.equal(await broken(), undefined);
});

test('a key that ingest does not get to know is replaced again, as long as it does not help', async () => {
  await using ingest = await new HookReceiver().start();
  const looking = prover({ ingestUrl: ingest.url });
  const keys = new Set<string>();
  for (let pass = 0; pass < 26; pass += 1) {
    await looking.pass(go);
    const { rows } = await stores.database.query<{ api_key_id: string }>('SELECT api_key_id FROM prover');
    for (const { api_key_id: key } of rows) keys.add(key);
  }
  assert.equal(keys.size, 3);
});

test('a channel that its receiver disabled is reported for as long as a route uses it', async () => {
  await work(60_000);
  await stores.database.query(
    `INSERT INTO channels (id, kind, name, settings, sealed, disabled, failing_since, failure)
     VALUES ('siren', 'webhook', 'Siren', '{}', '', true, now(), 'answers 410')`,
  );
  await stores.database.query('DELETE FROM proofs');
  await prover().pass(go);
  assert.equal(await broken(), undefined);
  valueOf(await addRoute(stores, ADMIN, newRouteSchema.parse({ channels: ['siren'] })));
  await prover().pass(go);
  assert.deepEqual((await findProof()).broken, { link: 'channels', failure: 'Siren: answers 410' });
});
