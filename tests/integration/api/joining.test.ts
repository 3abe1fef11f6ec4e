import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { newChannelSchema } from '../../../contracts/operations/channels.ts';
import { addAccount } from '../../../control/identity/accounts/register-account.ts';
import { addChannel } from '../../../control/notifications/channels/change-channels.ts';
import { addPushTarget } from '../../../control/notifications/channels/push-subscriptions.ts';
import { type JobData, JobPayloadStore } from '../../../control/system/jobs/job-payloads.ts';
import { JOB_OPTIONS, JobService } from '../../../control/system/jobs/job-service.ts';
import { parseInput } from '../../../control/outcome.ts';
import { beginTwoFactorSetup } from '../../../control/identity/second-factor/change-second-factor.ts';
import { KeyRing } from '../../../platform/crypto/key-ring.ts';
import { openJobQueue } from '../../../platform/jobs/job-queues.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { waitForRedis } from '../../../platform/redis/open-redis.ts';
import { runTelltale } from '../../support/command-line.ts';
import { valueOf } from '../../../testbed/registry/control.ts';
import { expectOk, openApi, operator, type RunningApi } from '../../support/running-api.ts';
import { readDatabase, readRedis } from '../../support/stored-text.ts';

const OLD_KEY = KeyRing.createKey('old');
const LOG = createLogger('test', 'silent');

let api: RunningApi;
let admin: string;
before(async () => {
  api = await openApi({
    TELLTALE_API_SIGN_UP: 'open',
    TELLTALE_API_KEY_RING: `${KeyRing.createKey('next')} ${OLD_KEY}`,
  });
  admin = await api.signInAs({ handle: 'root', role: 'admin' });
});
after(async () => {
  await api[Symbol.asyncDispose]();
});

const PASSWORD = 'a long walk by the sea';
const join = async (body: object) =>
  await api.ask('POST', '/v1/accounts/join', { body: { password: PASSWORD, ...body } });

test('whoever is invited gets these rights, once, and not after it was taken back', async () => {
  const invite = async (): Promise<{ code: unknown; invitation: { id: string } }> =>
    (await api.ask('POST', '/v1/invitations', { token: admin, body: { role: 'operator', zones: null } })).body as never;
  const { code } = await invite();
  const [first, second] = await Promise.all([join({ code, handle: 'guest' }), join({ code, handle: 'other' })]);
  assert.deepEqual([first.status, second.status].sort(), [201, 401]);
  const joined = first.status === 201 ? first : second;
  const me = await api.ask('GET', '/v1/me', { token: String(joined.body['access_token']) });
  assert.deepEqual([me.body['role'], me.body['zones']], ['operator', null]);
  const withdrawn = await invite();
  const path = `/v1/invitations/${withdrawn.invitation.id}`;
  assert.equal((await api.ask('DELETE', path, { token: admin })).status, 204);
  assert.equal((await join({ code: withdrawn.code, handle: 'late' })).status, 401);
});

test('who signs up sees nothing yet, and takes nobody’s handle', async () => {
  const signedUp = await join({ handle: 'curious' });
  const token = String(signedUp.body['access_token']);
  const me = await api.ask('GET', '/v1/me', { token });
  assert.deepEqual([me.body['role'], me.body['zones']], ['viewer', []]);
  assert.equal((await join({ handle: 'root' })).body['code'], 'account-exists');
  assert.equal((await join({ handle: 'weak', password: 'aaaaaaaaaaaa' })).status, 422);
});

test('secrets are sealed anew while people read them', async () => {
  const { database, server } = api.stores;
  for (let count = 0; count < 150; count += 1) {
    const account = { handle: `p${count}`, email: `p${count}@example.org`, role: 'viewer' as const, zones: [] };
    expectOk(await addAccount({ database, keyRing: KeyRing.parse(OLD_KEY) }, operator, account));
  }
  const read = async () => (await api.ask('GET', '/v1/accounts?limit=50', { token: admin })).status;
  const others = await sealOthers();
  const settings = { DATABASE_URL: api.stores.databaseUrl, REDIS_URL: server.url, TELLTALE_API_KEY_RING: api.keyRing };
  const rotate = async (): Promise<unknown> => {
    const { code, stdout, stderr } = await runTelltale(['secrets', 'rotate', '--json'], settings);
    assert.equal(code, 0, stderr);
    return JSON.parse(stdout);
  };
  const reading = Promise.all(Array.from({ length: 20 }, read));
  assert.deepEqual(await rotate(), { key: 'next', secrets: 150 + others });
  assert.deepEqual(new Set(await reading), new Set([200]));
  for (const stored of [await readDatabase(database), await readRedis(api.stores.redis)]) {
    assert.match(stored, /\bnext\.[\w-]{30}/);
    assert.doesNotMatch(stored, /\bold\.[\w-]{30}/);
  }
  assert.deepEqual(await rotate(), { key: 'next', secrets: 0 });
  const { body } = await api.ask('GET', '/v1/accounts/p7', { token: admin });
  assert.equal(body['email'], 'p7@example.org');
});

/** Whatever else is secret, with the old key. Answers how much. */
async function sealOthers(): Promise<number> {
  const { database, redis } = api.stores;
  const people = { database, keyRing: KeyRing.parse(OLD_KEY) };
  const person = { ...operator, name: 'operator:p1' } as const;
  expectOk(await beginTwoFactorSetup(people, person));
  const channel = { kind: 'webhook', name: 'Siren', url: 'https://siren.example.org/hook' };
  expectOk(await addChannel(people, operator, valueOf(parseInput(newChannelSchema, channel))));
  const keys = { p256dh: 'B'.repeat(87), auth: 'a'.repeat(22) };
  expectOk(await addPushTarget(people, person, { endpoint: 'https://push.example.org/1', keys, label: 'Phone' }));
  await using jobs = openJobQueue<JobData>('people', { url: api.stores.server.url, name: 'test' }, JOB_OPTIONS, LOG);
  await waitForRedis(jobs.redis, 5000);
  const desk = new JobService(jobs.queue, new JobPayloadStore(redis, people.keyRing));
  expectOk(await desk.start(person, { kind: 'rule-backtest', about: 'shaking', input: {} }));
  return 4;
}
