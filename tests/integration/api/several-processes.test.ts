import assert from 'node:assert/strict';
import { test } from 'node:test';
import { errorOutcome, type Outcome } from '../../../control/outcome.ts';
import { KeyRing } from '../../../platform/crypto/key-ring.ts';
import { RateLimitScript } from '../../../platform/redis/limit-script.ts';
import { openRedis, waitForRedis } from '../../../platform/redis/open-redis.ts';
import { AuthAttemptLimiter } from '../../../services/api/access/auth-attempt-limiter.ts';
import { ApiRateLimiter } from '../../../services/api/security/traffic/rate-limiter.ts';
import { openWorkerStores, type WorkerStores } from '../../support/worker-stores.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { realDeadlines } from '../../support/deadlines.ts';

/** As the API has them. */
async function openStores(stores: WorkerStores) {
  const redis = openRedis({ url: stores.server.url, name: 'test', mode: 'fail-fast' }, stores.log);
  await waitForRedis(redis, 5000);
  return { redis, keyRing: KeyRing.parse(KeyRing.createKey('test')), [Symbol.dispose]: () => redis.disconnect() };
}

const wrong = () => Promise.resolve<Outcome<null>>(errorOutcome('unauthorized', 'wrong'));
const right = () => Promise.resolve<Outcome<null>>({ ok: true, value: null });
const codeOf = (outcome: Outcome<null>): string => (outcome.ok ? 'right' : outcome.error.code);

test('somebody who guesses gets no more attempts where several processes serve the API', async () => {
  await using stores = await openWorkerStores();
  using opened = await openStores(stores);
  const [one, other] = [
    new AuthAttemptLimiter({ ...opened, perMinute: 5 }),
    new AuthAttemptLimiter({ ...opened, perMinute: 5 }),
  ];
  const codes: string[] = [];
  for (const process of [one, other, one, other, one, other, one])
    codes.push(codeOf(await process.guard('here anastasia', wrong)));
  assert.deepEqual(codes, [...Array<string>(5).fill('unauthorized'), 'quota-exceeded', 'quota-exceeded']);
  assert.equal(
    codeOf(await other.guard('here anastasia', right)),
    'quota-exceeded',
    'the right one does not tell itself',
  );
  assert.equal(codeOf(await other.guard('elsewhere anastasia', right)), 'right', 'the owner is not locked out');

  for (const process of [one, other, one, other]) await process.guard('here benedetto', wrong);
  assert.equal(codeOf(await one.guard('here benedetto', right)), 'right');
  assert.equal(codeOf(await other.guard('here benedetto', wrong)), 'unauthorized', 'whoever was right begins anew');
  for (const key of await stores.redis.keys('*')) assert.doesNotMatch(key, /anastasia|benedetto/);
});

test('each wait is twice as long as the one before', async () => {
  await using stores = await openWorkerStores();
  using opened = await openStores(stores);
  const attempts = new AuthAttemptLimiter({ ...opened, perMinute: 1 });
  const waits: number[] = [];
  for (let count = 0; count < 3; count += 1) {
    assert.equal(codeOf(await attempts.guard('here ana', wrong)), 'unauthorized');
    const refused = await attempts.guard('here ana', wrong);
    waits.push(refused.ok ? 0 : (refused.error.retryAfterS ?? 0));
    const [key = ''] = await stores.redis.keys('*attempts*');
    await stores.redis.hset(key, 'until', 0);
  }
  assert.deepEqual(waits, [60, 120, 240]);
});

test('while Redis is away or silent nobody waits for it, and each process counts for itself', async () => {
  using _deadlines = realDeadlines();
  await using stores = await openWorkerStores();
  using opened = await openStores(stores);
  const attempts = new AuthAttemptLimiter({ ...opened, perMinute: 3 });
  const guess = async (who: string): Promise<readonly string[]> => {
    const codes: string[] = [];
    for (let count = 0; count < 4; count += 1) codes.push(codeOf(await attempts.guard(who, wrong)));
    return codes;
  };
  const expected = ['unauthorized', 'unauthorized', 'unauthorized', 'quota-exceeded'];
  stores.server.pause();
  // Timers fire in order at any pace, so this shows which timeout is shorter.
  const command = opened.redis.ping().catch(() => 'the command timeout');
  assert.equal(await Promise.race([attempts.guard('here cleo', wrong).then(codeOf), command]), 'unauthorized');
  assert.deepEqual(await guess('here ana'), expected);
  stores.server.resume();
  await stores.server.kill9();
  assert.deepEqual(await guess('here ben'), expected);
});

test('an account has one allowance, whichever process it asks', async () => {
  await using stores = await openWorkerStores();
  const script = new RateLimitScript(stores.redis);
  const create = () => new ApiRateLimiter({ anonymous: 8, authenticated: 40 });
  const [one, other] = [create(), create()];
  const ask = (limits: ApiRateLimiter): boolean =>
    limits.consume('authenticated', 'operator:ana', '/v1/rules', Date.now()).isAllowed;
  using _frozen = new ManualClock('Date.now');
  const burst = 10;
  for (let count = 0; count < burst; count += 1) assert.ok(ask(one));
  assert.ok(!ask(one));
  assert.ok(ask(other), 'it has not heard of her');
  await Promise.all([one.share(script), other.share(script)]);
  assert.ok(!ask(other));
  assert.ok(other.consume('authenticated', 'operator:ben', '/v1/rules', Date.now()).isAllowed);
});
