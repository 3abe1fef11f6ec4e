import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { consumerGroups, redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { Role } from '../../../control/actor.ts';
import { AlertLog } from '../../../platform/redis/alert-log/alert-log.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { transitionRequest } from '../../../testbed/alerts/alert-requests.ts';
import { GatewayClient } from '../../support/gateway-client.ts';
import { FENCE } from '../../support/held.ts';
import { ObservedRegion, PLACES } from '../../support/observed-region.ts';
import { openApi, type ApiReply, type AskedApi } from '../../support/asked-api.ts';
import { startRegistryWorker } from '../../support/registry-worker.ts';
import { seedOutage } from '../../support/seed-outage.ts';
import { seedRollout } from '../../support/seed-rollout.ts';
import { tellPeople } from '../../support/told-people.ts';
import { startStoringAlerts } from '../../support/storing-alerts.ts';
import { CASES } from './all-cases.ts';

let api: AskedApi;
let workers: readonly AsyncDisposable[] = [];
let globalToken: string;
const tokens = new Map<Role | 'gateway', string>();
/** What the names in braces of the cases stand for. */
const made = new Map<string, string>();

before(async () => {
  api = await openApi();
  const named = (id: string, zones?: readonly string[]) =>
    thresholdRule({ id, scope: { metrics: ['x'], ...(zones !== undefined && { zones }) }, limit: 1e6, clear_limit: 1 });
  const rules = [named('everywhere'), named('of-north', ['north', 'south']), named('of-south', ['south'])];
  const region = await ObservedRegion.open(api.stores, rules);
  const nowMs = Date.now();
  const readings = Array.from({ length: 60 }, (_, index) => numberReading('x', (nowMs - index * 1000) * 1000, index));
  readings.push(...[100, 200, 300].map((ms) => numberReading('acc_z', (nowMs - ms) * 1000, 0)));
  readings.push(numberReading('probe', (nowMs - 400) * 1000, 4, 'Cel'));
  await region.send(...['north-1', 'south-1', 'nowhere-1'].map((device) => ({ device, readings })));
  await region.sumUp();
  const [from, to] = [nowMs - 3_600_000, nowMs + 60_000].map((ms) => new Date(ms).toISOString());
  made.set('range', `from=${from}&to=${to}`);
  await api.stores.redis.xgroup('CREATE', redisKeys.requests, consumerGroups.executeRequests, '0', 'MKSTREAM');
  workers = [await startStoringAlerts(api.stores), startRegistryWorker(api.stores)];
  const log = new AlertLog(api.stores.redis);
  for (const [index, zone] of (['north', 'south'] as const).entries()) {
    const about = { at_us: Date.now() * 1000, subject: `${zone}-1`, zones: [zone], position: PLACES[zone] };
    const raised = await log.append(transitionRequest('raised', index + 1, about), FENCE);
    made.set(`${zone}-alert`, raised?.alert_id ?? '');
    made.set(`${zone}-outage`, await seedOutage(api.stores, `${zone}-1`, zone));
    made.set(`${zone}-rollout`, await seedRollout(api.stores, `${zone}-1`));
  }
  for (const role of ['viewer', 'operator', 'admin'] as const) {
    await api.running.signInAs({ handle: role, role, zones: ['north'] });
    const { body } = await api.running.signInByLink(role);
    tokens.set(role, String(body['access_token']));
    const { body: signedIn } = await api.running.ask('GET', '/v1/sessions', { token: tokens.get(role) ?? '' });
    // The other one that the account has, by its first link.
    const other = (signedIn['items'] as { id: string; is_current: boolean }[]).find((session) => !session.is_current);
    made.set(`${role}-session`, other?.id ?? '');
    made.set(role, role);
    made.set('refresh-token', String(body['refresh_token']));
    const added = await api.running.ask('POST', '/v1/tokens', { token: tokens.get(role) ?? '', body: { name: role } });
    made.set(`${role}-token`, (added.body['token'] as { id: string }).id);
  }
  const { rows: keys } = await api.stores.database.query<{ id: string; device: string }>(
    'SELECT id, device_id AS device FROM api_keys',
  );
  for (const { id, device } of keys) made.set(`${device.replace('-1', '')}-api-key`, id);
  await tellPeople(api.running.accounts, made);
  for (const [id, code] of [
    ['invitation', 'invitation-code'],
    ['joined', 'join'],
  ] as const) {
    const invited = await api.running.ask('POST', '/v1/invitations', {
      token: tokens.get('admin') ?? '',
      body: { zones: ['north'] },
    });
    made.set(id, (invited.body['invitation'] as { id: string }).id);
    made.set(code, String(invited.body['code']));
  }
  tokens.set('gateway', (await GatewayClient.enrol(api.running, 'water-tower')).secret);
  globalToken = await api.grant({ role: 'admin', zones: null });
  for (const [zone, token] of [
    ['north', tokens.get('admin') ?? ''],
    ['south', globalToken],
  ] as const) {
    const body = { devices: [`${zone}-1`], period: 'weekly', channel: 'mail', recipients: ['inspector@example.org'] };
    const added = await api.running.ask('POST', '/v1/report-schedules', { token, body });
    made.set(`${zone}-schedule`, String(added.body['id']));
  }
  made.set('link', await api.running.createLink('operator'));
});
after(async () => {
  for (const worker of workers) await worker[Symbol.asyncDispose]();
  await api[Symbol.asyncDispose]();
});

const LOWER: Readonly<Record<Role, Role | undefined>> = { viewer: undefined, operator: 'viewer', admin: 'operator' };

const fill = (text: string): string =>
  text.replaceAll(/\{([a-z-]{2,})\}/g, (_, name: string) => made.get(name) ?? name);

/** What a refusal says, without the name of what was asked for. */
function refusalOf({ status, body }: ApiReply, path: string, other: string): unknown {
  const [parts, others] = [path, other].map((each) => fill(each).split(/[/?&="]/));
  const name = parts?.find((part, index) => part !== others?.[index]) ?? '';
  return JSON.parse(JSON.stringify({ status, body }).replaceAll(name, '…'));
}

test('every route has its cases', async () => {
  // The public page is off here: see public-switch.test.ts and resident-push.test.ts.
  const routes = (await api.routes()).filter(({ name }) => !/ \/v1\/public(\/|$)/.test(name));
  assert.deepEqual(routes.map(({ name }) => name).sort(), Object.keys(CASES).sort());
  const without = routes.filter(({ name, takesInput }) => takesInput && CASES[name]?.bad === undefined);
  assert.deepEqual(without, [], 'what takes input has bad input too');
});

for (const [route, cases] of Object.entries(CASES)) {
  const method = route.split(' ')[0] as 'GET';
  const ask = async ({ path, body }: { readonly path: string; readonly body?: object | string }, token?: string) =>
    await api.ask({
      method,
      path: fill(path),
      token,
      body: body && (JSON.parse(fill(JSON.stringify(body))) as object),
    });
  // FDSN web services send errors as text.
  const isFdsn = route.includes(' /fdsnws/');
  const { needs, isGlobal = false, elsewhere, bad } = cases;
  const entitled = (): string | undefined =>
    needs === 'nobody' ? undefined : isGlobal ? globalToken : tokens.get(needs);

  if (needs !== 'nobody') {
    test(`${route}: whoever has not signed in is told nothing`, async () => {
      const { status, body } = await ask(cases.right);
      assert.equal(status, 401);
      if (isFdsn) assert.match(String(body), /^Error 401: /);
      else assert.equal((body as { code: string }).code, 'unauthorized');
    });
  }

  const lower = needs === 'nobody' || needs === 'gateway' ? undefined : LOWER[needs];
  if (lower !== undefined) {
    test(`${route}: a ${lower} may not`, async () => {
      const { status, body } = await ask(cases.right, tokens.get(lower));
      assert.deepEqual([status, (body as { code: string }).code], [403, 'forbidden']);
    });
  }

  if (needs !== 'nobody') {
    test(`${route}: credentials of users and gateways are not interchangeable`, async () => {
      assert.equal((await ask(cases.right, needs === 'gateway' ? globalToken : tokens.get('gateway'))).status, 401);
    });
  }

  if (isGlobal) {
    test(`${route}: a zone admin is refused`, async () => {
      assert.equal((await ask(cases.right, tokens.get('admin'))).status, 403);
    });
  }

  if (elsewhere !== undefined) {
    test(`${route}: what is in another zone is answered as what there is not`, async () => {
      const { theirs, missing } = elsewhere;
      const [refused, none] = [await ask(theirs, entitled()), await ask(missing, entitled())];
      assert.equal(refused.status, 404);
      // The resource is named in the path, or else in the body.
      const [hidden = '', absent = ''] = [theirs, missing].map(
        ({ path, body }) => `${path}/${JSON.stringify(body ?? {})}`,
      );
      assert.deepEqual(refusalOf(refused, hidden, absent), refusalOf(none, absent, hidden));
    });
  }

  if (bad !== undefined) {
    test(`${route}: bad input is refused with its member`, async () => {
      const { status, body } = await ask(bad, entitled());
      if (isFdsn)
        return assert.match(`${status} ${String(body)}`, new RegExp(`^400 Error 400.*\\n\\n${bad.pointer.slice(1)} `));
      assert.equal(status, 422, JSON.stringify(body));
      const { errors } = body as { errors: readonly { pointer: string }[] };
      assert.ok(
        errors.some(({ pointer }) => pointer === bad.pointer),
        JSON.stringify(errors),
      );
    });
  }

  test(`${route}: right use`, async () => {
    const { by } = cases.right;
    const { status, body, headers } = await ask(cases.right, by === undefined ? entitled() : tokens.get(by));
    assert.equal(status, cases.right.status ?? 200, JSON.stringify(body));
    assert.ok(headers.has('cache-control'), 'caches would guess how long the response is fresh');
    assert.doesNotMatch(headers.get('etag') ?? '', /"\d+"/, 'a version alone does not identify the content');
    if (cases.right.makes !== undefined) made.set(cases.right.makes, (body as { id: string }).id);
    (cases.right.check as ((given: unknown) => void) | undefined)?.(body);
  });
}
