/** The status is green only when an alert would be raised and delivered. The tests share one platform, and build on each other. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { recordUnmonitored } from '../../cli/system/backup/schedule-record.ts';
import type { Device } from '../../contracts/api/devices.ts';
import type { HealthResponse } from '../../contracts/api/health.ts';
import type { PublicStatusPage } from '../../contracts/api/public.ts';
import { newAccountSchema } from '../../contracts/operations/account.ts';
import { newChannelSchema } from '../../contracts/operations/channels.ts';
import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import { addAccount } from '../../control/identity/accounts/register-account.ts';
import { addChannel } from '../../control/notifications/channels/change-channels.ts';
import { HealthMonitor } from '../../control/system/health/monitor.ts';
import { toHealthResponse } from '../../control/system/health/present.ts';
import { ResourceStack } from '../../platform/lifecycle/resource-stack.ts';
import { createLogger } from '../../platform/log/logger.ts';
import { closePostgresPool, openPostgresPool } from '../../platform/postgres/open-postgres.ts';
import { openRedis } from '../../platform/redis/open-redis.ts';
import { findFreePort } from '../../runtime/process/free-port.ts';
import { loadApiConfig } from '../../services/api/config.ts';
import { startApi } from '../../services/api/service.ts';
import { loadNotifierConfig } from '../../services/notifier/config.ts';
import { startNotifier } from '../../services/notifier/service.ts';
import { ApiClient } from '../support/compat/api-client.ts';
import { ADMIN, valueOf } from '../../testbed/registry/control.ts';
import { realDeadlines } from '../support/deadlines.ts';
import { assertFinds, diagnose } from '../support/doctor.ts';
import { eventually } from '../support/eventually.ts';
import { BROKEN, HEALTHY, type SetUp } from '../support/health/set-ups.ts';
import { rulesOf, Stage } from '../support/health/stage.ts';
import { HookReceiver } from '../support/hook-receiver.ts';
import { MailServer, smtpReply } from '../../testbed/stack/mail-server.ts';
import { partOf } from '../support/mail-parts.ts';
import { startPlatform, type TestPlatform } from '../support/platform.ts';
import { NO_DISK_CHECK } from '../support/process.ts';
import { startPostgres, type RestartablePostgres } from '../support/restartable-postgres.ts';

/** The product's are 10 s and 20 s. */
const PAUSES_MS = { 'prove links': 1000, 'check channels': 1000, 'check health': 300 };
const SHOWN_WITHIN_MS = 60_000;
/** The worker locates a dozen earthquakes at once, which takes a slow machine a minute. */
const CAUGHT_UP_WITHIN_MS = 180_000;
/** Healthy set-ups whose event comes during a fault of the platform. */
const FROZEN: SetUp = { id: 'frozen-worker', kind: 'fridge' };
const NO_DATABASE: SetUp = { id: 'no-database', kind: 'fridge' };
const NO_NOTIFIER: SetUp = { id: 'no-notifier', kind: 'fridge' };
const BOUNCED: SetUp = { id: 'bounced', kind: 'fridge' };
const MISTYPED: SetUp = { id: 'mistyped', kind: 'fridge' };
const ALL_HEALTHY = [...HEALTHY, BOUNCED, MISTYPED, FROZEN, NO_DATABASE, NO_NOTIFIER];

const log = createLogger('test', 'silent');
const resources = new ResourceStack(log);
let postgres: RestartablePostgres;
let platform: TestPlatform;
let stores: { database: ReturnType<typeof openPostgresPool>; redis: ReturnType<typeof openRedis> };
let stage: Stage;
let monitor: HealthMonitor;
let api: ApiClient;
let notifier: ResourceStack;
let metricsUrl: string;
const unknownUsers = new Set<string>();
const mail = new MailServer({
  onRcptTo: ({ address }, _, done) => done(unknownUsers.has(address) ? smtpReply('550 5.1.1 No such user') : undefined),
});
const [hook, heartbeat] = [new HookReceiver(), new HookReceiver()];

async function openNotifier(settings: Readonly<Record<string, string>> = {}, pausesMs = PAUSES_MS): Promise<void> {
  const port = await findFreePort();
  const config = loadNotifierConfig({
    ...platform.settingsOf('notifier'),
    TELLTALE_NOTIFIER_ADMIN_PORT: String(port),
    TELLTALE_NOTIFIER_ALLOWED_NETWORKS: '127.0.0.1',
    ...NO_DISK_CHECK,
    TELLTALE_NOTIFIER_HEARTBEAT_URL: `${heartbeat.url}/ping`,
    ...settings,
  });
  metricsUrl = `http://127.0.0.1:${port}/metrics`;
  notifier = new ResourceStack(log);
  await startNotifier({ config, log, resources: notifier, fail: () => undefined, pausesMs });
}

before(async () => {
  const own = <T extends AsyncDisposable>(name: string, resource: T): T => {
    resources.defer(name, async () => await resource[Symbol.asyncDispose]());
    return resource;
  };
  for (const server of [mail, hook, heartbeat]) await own('receiver', server).start();
  postgres = own('PostgreSQL', await startPostgres());
  const database = { url: postgres.url, wipe: () => Promise.resolve(), [Symbol.asyncDispose]: () => Promise.resolve() };
  platform = own('platform', await startPlatform({}, { database }));
  stores = {
    database: openPostgresPool({ url: postgres.url, name: 'test', maxConnections: 2 }, log),
    redis: openRedis({ url: platform.stores.redisUrl, name: 'test', mode: 'offline-queue' }, log),
  };
  resources.defer('database', () => closePostgresPool(stores.database));
  resources.defer('Redis', () => stores.redis.disconnect());
  await recordUnmonitored(stores.redis);
  monitor = new HealthMonitor(stores);
  stage = own('devices', new Stage(platform, stores));
  const apiSettings = { TELLTALE_API_ADMIN_PORT: String(await findFreePort()), TELLTALE_API_PUBLIC_PAGE: 'true' };
  await startApi({
    config: loadApiConfig({ ...platform.settingsOf('api'), ...apiSettings }),
    log,
    resources,
    fail: () => undefined,
  });
  api = await new ApiClient(platform.consoleUrl).signInByLink(await platform.createWelcomeLink());
  resources.defer('notifier', async () => await notifier.close());
  await openNotifier();
});
after(async () => await resources.close());

/** Without the API, which needs PostgreSQL to authenticate and limits polling. */
const readHealth = async (): Promise<HealthResponse> => toHealthResponse(await monitor.report(), 'en');
const codesOf = ({ findings }: HealthResponse, id?: string): string[] =>
  findings.filter(({ subject }) => subject?.id === id).map(({ code }) => code);
const doctor = () => diagnose({ REDIS_URL: platform.stores.redisUrl, DATABASE_URL: postgres.url });
const mailsTo = (handle: string) => mail.mails.filter(({ recipients }) => recipients.includes(`${handle}@example.org`));
const isNotified = ({ id }: SetUp): boolean =>
  mailsTo(id).length > 0 || hook.posts.some(({ body }) => body.includes(`"${id}-0"`));
const isSeismic = ({ kind }: SetUp): boolean => kind === 'earthquake';
const isRaised = async ({ id }: SetUp): Promise<boolean> =>
  (await stores.redis.hkeys(redisKeys.alertState)).some((field) => field.startsWith(`${id}|`));

const untilHealth = (holds: (health: HealthResponse) => boolean, withinMs = SHOWN_WITHIN_MS): Promise<HealthResponse> =>
  eventually(async () => {
    const health = await readHealth();
    if (!holds(health)) assert.fail(JSON.stringify(health.findings, null, 1));
    return health;
  }, withinMs);

const untilDetection = (expected: PublicStatusPage['detection']): Promise<void> =>
  eventually(async () => assert.equal((await api.call<PublicStatusPage>('GET', '/public')).detection, expected));

/** Device states are unknown while detection is behind, as it can be for a moment on a busy machine. */
const untilWarns = (method: 'POST' | 'PUT', path: string, rule: object | undefined, warning: RegExp): Promise<void> =>
  eventually(async () => assert.match(JSON.stringify(await api.call(method, path, rule)), warning), SHOWN_WITHIN_MS);

const untilAdminReads = (text: RegExp): Promise<void> =>
  eventually(() =>
    assert.match(
      mailsTo('root')
        .map((each) => partOf(each, 'text/plain'))
        .at(-1) ?? '',
      text,
    ),
  );

async function addChannels(...channels: object[]): Promise<void> {
  for (const channel of channels)
    valueOf(await addChannel({ ...stores, keyRing: platform.keyRing }, ADMIN, newChannelSchema.parse(channel)));
}

const mailServer = (id: string, port: number) => ({
  kind: 'email',
  id,
  name: id,
  host: '127.0.0.1',
  port,
  security: 'none',
  from: 'alerts@example.org',
});

test('a new installation has set-up steps and no problem', async () => {
  const health = await untilHealth(({ status }) => status === 'setup');
  assert.deepEqual(codesOf(health), ['no-channel', 'no-rule']);
  const diagnosis = await doctor();
  assert.ok(diagnosis.ok, JSON.stringify(diagnosis));
  assertFinds(diagnosis, 'health', 'warning', {
    found: /^setup step: no notification channel yet/,
    fix: /add a channel/,
  });
  await untilDetection('unavailable');
});

test('without a channel, rules that can fire are a problem', async () => {
  await stage.build(ALL_HEALTHY);
  await untilHealth(({ findings }) => findings.some(({ code, level }) => code === 'no-channel' && level === 'problem'));
});

test('health notices that reach nobody are a warning', async () => {
  await addChannels(mailServer('mail', mail.port), { kind: 'webhook', id: 'hook', name: 'Hook', url: hook.url });
  await stage.route(ALL_HEALTHY);
  await untilHealth(({ findings }) => findings.map(({ code }) => code).join() === 'notices-unreachable');
  assertFinds(await doctor(), 'health', 'warning', { found: /^health notices reach nobody/, fix: /your address/ });
});

test('healthy set-ups are green everywhere', async () => {
  const admin = newAccountSchema.parse({ handle: 'root', email: 'root@example.org', role: 'admin', zones: null });
  valueOf(await addAccount({ ...stores, keyRing: platform.keyRing }, ADMIN, admin));
  await untilHealth(({ status }) => status === 'ok');
  const { rules } = await eventually(async () => {
    const health = await api.call<HealthResponse>('GET', '/health');
    assert.equal(health.status, 'ok');
    return health;
  });
  assert.deepEqual(
    rules,
    ALL_HEALTHY.map(({ id }) => id)
      .sort()
      .map((id) => ({ id, can_fire: 'yes', notifies: 'yes' })),
  );
  assert.deepEqual(await api.call('GET', '/troubles'), { items: [] });
  assert.equal((await api.call('GET', '/proof'))['broken'], null);
  await untilDetection('available');
  const stations = 6 * HEALTHY.filter(isSeismic).length;
  await eventually(async () =>
    assert.equal((await api.call<PublicStatusPage>('GET', '/public')).stations_online, stations),
  );
  await eventually(async () => {
    const response = await fetch(`${platform.consoleUrl}/v1/public`);
    const { sensor_areas: areas = [] } = (await response.json()) as PublicStatusPage;
    assert.deepEqual(new Set(areas.map(({ state }) => state)), new Set(['working']));
    assert.equal(
      areas.reduce((sum, area) => sum + area.stations, 0),
      stations,
    );
    assert.ok(Number(response.headers.get('x-telltale-recheck-ms')) > 0, 'no time to ask again');
  });
  await eventually(async () =>
    assert.match(await (await fetch(metricsUrl)).text(), /notify_health_status\{status="ok"[^}]*\} 1/),
  );
  assert.ok(heartbeat.posts.some(({ path }) => path === '/ping'));
});

test('a frozen worker stops the heartbeat, and admins are notified of it and of the recovery, once each', async () => {
  const { running } = platform.service('worker');
  running.kill('SIGSTOP');
  try {
    stage.causeEvents([FROZEN]);
    await untilAdminReads(/Telltale needs attention: .*No worker.*Fix: /s);
    const beats = heartbeat.posts.length;
    assert.ok((await readHealth()).rules.every(({ can_fire: canFire }) => canFire === 'no'));
    await untilDetection('unavailable');
    assert.equal((await api.call<PublicStatusPage>('GET', '/public')).stations_online, null);
    await untilHealth(({ findings }) => findings.filter(({ title }) => title === 'nothing is detected').length === 1);
    assert.equal(heartbeat.posts.length, beats);
    assert.equal(isNotified(FROZEN), false);
  } finally {
    running.kill('SIGCONT');
  }
  const beats = heartbeat.posts.length;
  await untilAdminReads(/Telltale has (partly )?recovered/);
  assert.equal(mailsTo('root').filter((each) => partOf(each, 'text/plain').includes('recovered')).length, 1);
  assert.ok(heartbeat.posts.length > beats && isNotified(FROZEN));
});

test('a person whose email bounced is unreachable until a later one arrives or the address changes', async () => {
  const untilNotifies = (...expected: string[]) =>
    untilHealth(({ rules }) =>
      [BOUNCED, MISTYPED].every(({ id }, index) => rules.find((rule) => rule.id === id)?.notifies === expected[index]),
    );
  unknownUsers.add('bounced@example.org').add('mistyped@example.org');
  stage.causeEvents([BOUNCED, MISTYPED]);
  const { status, findings } = await untilNotifies('no', 'no');
  assert.equal(status, 'problem');
  assert.match(findings.find(({ code }) => code === 'address-rejected')?.cause ?? '', /No such user/);

  unknownUsers.clear();
  const { rows } = await stores.database.query<{ id: string }>(
    `SELECT d.id FROM deliveries d JOIN accounts a ON d.recipient = 'account:' || a.id WHERE a.handle = 'bounced'`,
  );
  await api.call('POST', `/deliveries/${rows[0]?.id}/repeat`, {});
  await untilNotifies('yes', 'no');
  await api.call('PATCH', '/accounts/mistyped', { email: 'corrected@example.org' });
  await untilNotifies('yes', 'yes');
});

test('side by side, the status of each set-up foretells whether its event notifies anybody', async (t) => {
  // The notifier's own health checks are expensive with so many set-ups, and no notice is read until the database fails.
  await notifier.close();
  await openNotifier({}, { ...PAUSES_MS, 'check health': 10_000 });
  const deadPort = await findFreePort();
  await addChannels(mailServer('dead-mail', deadPort), {
    kind: 'webhook',
    id: 'dead-hook',
    name: 'Dead',
    url: `http://127.0.0.1:${deadPort}/`,
  });
  await stage.build(BROKEN);
  await stage.route(BROKEN);
  await stage.untilDeaths();
  const isExplained = (health: HealthResponse, { id, finding = '' }: SetUp): boolean =>
    codesOf(health, id).includes(finding);
  const isGreen = ({ rules }: HealthResponse, setUp: SetUp): boolean =>
    rules.some(({ id, can_fire: canFire, notifies }) => id === setUp.id && canFire === 'yes' && notifies === 'yes');
  const areHealthyGreen = (health: HealthResponse): boolean =>
    HEALTHY.every((setUp) => isGreen(health, setUp) && codesOf(health, setUp.id).length === 0);
  // The worker may be behind for a moment after the devices' first uploads. If this fails, the subtests say why.
  const health = await untilHealth(
    (each) => BROKEN.every((setUp) => isExplained(each, setUp)) && areHealthyGreen(each),
  ).catch(readHealth);

  stage.causeEvents(BROKEN);
  // The events of healthy set-ups come later, so by their notifications those of broken ones would have arrived.
  const routable = BROKEN.filter(({ finding = '' }) => /route|recipient|channels/.test(finding));
  await eventually(
    async () => assert.ok((await Promise.all(routable.map(isRaised))).every(Boolean), 'an alert is not raised'),
    CAUGHT_UP_WITHIN_MS,
  );
  await untilHealth(areHealthyGreen, CAUGHT_UP_WITHIN_MS).catch(() => undefined);
  stage.causeEvents(HEALTHY);
  await eventually(() => assert.ok(HEALTHY.every(isNotified), 'a healthy set-up notified nobody')).catch(
    () => undefined,
  );
  stage.switchOff(HEALTHY.filter(isSeismic));

  for (const setUp of [...HEALTHY, ...BROKEN]) {
    await t.test(`${setUp.id}: ${setUp.finding ?? 'healthy'}`, () => {
      const isHealthy = setUp.finding === undefined;
      assert.equal(isGreen(health, setUp), isHealthy);
      // Detection corrects a steady clock offset after 30 s, which a slow machine reaches before the event.
      if (setUp.finding !== 'voter-clocks') assert.equal(isNotified(setUp), isHealthy);
      const codes = codesOf(health, setUp.id);
      assert.ok(isHealthy ? codes.length === 0 : isExplained(health, setUp), codes.join());
    });
  }
});

test('doctor, the released routes and saving say the same, with cause and fix', async () => {
  const oneOwner =
    /rule \\?"Earthquake\\?" \(one-owner\) cannot reach its quorum: 6 devices share one owner: 1 eligible station of 4 required/;
  await untilHealth(({ rules }) => rules.some(({ id, can_fire: canFire }) => id === 'fridge' && canFire === 'yes'));
  const diagnosis = await doctor();
  assertFinds(diagnosis, 'health', 'problem', {
    found: oneOwner,
    fix: /each owner and each site counts as one station/,
  });
  assertFinds(diagnosis, 'routes', 'problem', {
    found: /route misspelt reaches nobody: there is no rule mispelt; is misspelt meant/,
    fix: /correct/,
  });
  assertFinds(diagnosis, 'channels', 'problem', { found: /dead-hook delivers nothing/, fix: /channels set dead-hook/ });
  assert.match(JSON.stringify(await api.call('GET', '/troubles')), /route nobody reaches nobody/);
  assert.notEqual((await api.call('GET', '/proof'))['broken'], null);
  assert.match(JSON.stringify(await api.call('GET', '/health?language=es')), /6 dispositivos comparten 1 propietario/);

  const [, quorum] = rulesOf({ id: 'one-owner', kind: 'earthquake' });
  await untilWarns('POST', '/rules/checks', quorum, oneOwner);
  await untilWarns('PUT', '/rules/one-owner', quorum, oneOwner);
  const route = { id: 'typo', rules: ['qauke'], channels: ['mail'] };
  const { warnings } = await api.call<{ warnings: string[] }>('POST', '/routes', route);
  assert.match(warnings.join('\n'), /there is no rule qauke.*\n.*names no recipients/);
  const escalation = [{ after_s: 60, to: { people: ['no-address'] } }];
  const siren = { id: 'trigger', rules: ['town-shaking'], to: { people: ['town'] }, channels: ['mail'], escalation };
  assert.match(JSON.stringify(await api.call('POST', '/routes', siren)), /only trigger rules.*step 1 has no/);
  const rate = { ...rulesOf({ id: 'fridge', kind: 'fridge' })[0], kind: 'rate', over_s: 0.1 };
  await untilWarns('POST', '/rules/checks', rate, /can miss a change within over_s/);
});

test('users of one zone see its health, and nothing of other zones', async () => {
  const viewOf = async (zone: string) => toHealthResponse(await monitor.report({ role: 'admin', zones: [zone] }), 'en');
  const text = JSON.stringify((await viewOf('own-zone')).findings.filter(({ code }) => code !== 'quorum-impaired'));
  for (const { id, kind } of BROKEN)
    assert.doesNotMatch(text, kind === 'fridge' ? new RegExp(`\\b${id}\\b`) : new RegExp(`${id}-\\d`));
  await eventually(async () => {
    assert.deepEqual(codesOf(await viewOf('own-zone'), 'one-owner'), ['quorum-impaired']);
    assert.ok(
      codesOf(await viewOf('dead-fridge'), 'dead-fridge').includes('devices-offline'),
      'the fridge is not offline',
    );
  }, SHOWN_WITHIN_MS);
});

test('a database that stores nothing or is down is a problem, while alerts are still delivered', async () => {
  stage.switchOff(BROKEN.filter(isSeismic));
  const setReadOnly = async (value: string): Promise<void> => {
    await stores.database.query(`ALTER SYSTEM SET default_transaction_read_only = ${value}`);
    await stores.database.query('SELECT pg_reload_conf()');
  };
  await setReadOnly('on');
  await untilHealth((health) => codesOf(health).includes('database-unwritable'));
  await setReadOnly('off');
  // Start a new incident: each names a problem once, and a timeout on a busy machine may have been reported as this one.
  await notifier.close();
  await stores.redis.del(redisKeys.healthNotices);
  await openNotifier();
  await untilHealth(({ rules }) => rules.some(({ id, notifies }) => id === NO_DATABASE.id && notifies === 'yes'));
  const mails = mailsTo('root').length;
  await postgres.stop();
  try {
    monitor = new HealthMonitor(stores);
    await eventually(async () => {
      const health = await readHealth();
      assert.ok(
        codesOf(health).includes('database-down') && !codesOf(health).includes('link-broken'),
        codesOf(health).join(),
      );
      const answers = (id: string) => health.rules.find((rule) => rule.id === id);
      assert.deepEqual(answers(NO_DATABASE.id), { id: NO_DATABASE.id, can_fire: 'yes', notifies: 'yes' });
      assert.equal(answers('no-address')?.notifies, 'no');
    }, SHOWN_WITHIN_MS);
    stage.causeEvents([NO_DATABASE]);
    await eventually(() => assert.ok(isNotified(NO_DATABASE), 'nobody is notified'));
    const readNotices = () =>
      mailsTo('root')
        .slice(mails)
        .map((each) => partOf(each, 'text/plain'));
    await eventually(() => assert.match(readNotices().join('\n'), /PostgreSQL is not responding/), SHOWN_WITHIN_MS);
  } finally {
    await postgres.restart();
  }
});

test('without a notifier nobody is notified; a stream-only installation needs no route', async () => {
  await notifier.close();
  stage.causeEvents([NO_NOTIFIER]);
  await eventually(async () => assert.ok(await isRaised(NO_NOTIFIER), 'the alert is not raised'));
  // Forty seconds pass.
  const record = JSON.parse((await stores.redis.get(redisKeys.probe)) ?? '') as { checked_ms: number };
  await stores.redis.set(redisKeys.probe, JSON.stringify({ ...record, checked_ms: record.checked_ms - 40_000 }));
  await stores.database.query(`UPDATE proofs SET looked_at = looked_at - interval '40 seconds'`);
  await untilHealth(({ rules }) => rules.every(({ notifies }) => notifies === 'no'));
  assert.equal(isNotified(NO_NOTIFIER), false);

  await openNotifier({ TELLTALE_NOTIFIER_STREAM_ONLY: 'true' }, { ...PAUSES_MS, 'check health': 1000 });
  const health = await untilHealth(({ rules }) =>
    rules.some(({ id, notifies }) => id === 'no-route' && notifies === 'stream'),
  );
  assert.deepEqual(codesOf(health, 'no-route'), []);
  assert.ok(codesOf(health, 'no-address').includes('no-recipient'));
});

test('admins get one email for each overdue calibration', async () => {
  const emailsOn = (device: string): number =>
    mailsTo('root').filter((each) => partOf(each, 'text/plain').includes(`due date has passed for ${device} (`)).length;
  const devices = [FROZEN, NO_DATABASE].map(({ id }) => `${id}-0`);
  for (const device of devices) {
    const { metrics } = await api.call<Device>('GET', `/devices/${device}`);
    const dates = { calibrated_on: '2025-01-10', due_on: '2025-02-10' };
    await api.call('POST', `/devices/${device}/calibrations`, {
      metric: metrics[0]?.name,
      offset: 0,
      certificate: 'C-1',
      ...dates,
    });
    await eventually(() => assert.ok(emailsOn(device) > 0, 'no email'), SHOWN_WITHIN_MS);
  }
  assert.deepEqual(devices.map(emailsOn), [1, 1]);
});

test('a stopped broadcaster or ingest is named', async () => {
  using _deadlines = realDeadlines();
  for (const link of ['broadcaster', 'ingest'] as const) {
    await platform.kill9(link);
    await untilHealth(({ findings }) =>
      findings.some(({ details }) => details?.kind === 'way-broken' && details.link === link),
    );
  }
  const { rows } = await stores.database.query(
    `SELECT FROM devices WHERE id LIKE 'telltale:%' UNION ALL SELECT FROM metrics WHERE name = 'proof'`,
  );
  assert.equal(rows.length, 0, 'the test reading is neither a device nor stored');
});
