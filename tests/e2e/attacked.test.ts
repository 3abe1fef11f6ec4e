import assert from 'node:assert/strict';
import { generateKeyPairSync, randomBytes } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { after, before, test } from 'node:test';
import { SignJWT } from 'jose';
import pg from 'pg';
import { SERVICE_NAMES } from '../../contracts/services.ts';
import { newChannelSchema } from '../../contracts/operations/channels.ts';
import { newRouteSchema } from '../../contracts/operations/routes.ts';
import { addChannel } from '../../control/notifications/channels/change-channels.ts';
import { addRoute } from '../../control/notifications/routes/change-routes.ts';
import { createApiKey } from '../../core/identity/api-key.ts';
import { createEnrolmentToken } from '../../core/identity/enrolment-token.ts';
import { listMetricDescriptions } from '../../generate/docs/metrics-page.ts';
import { KeyRing } from '../../platform/crypto/key-ring.ts';
import { createLogger } from '../../platform/log/logger.ts';
import { closePostgresPool, openPostgresPool } from '../../platform/postgres/open-postgres.ts';
import { ALL, openSubscriber } from '../support/alert-subscriber.ts';
import { AskedDashboards } from '../support/asked-dashboards.ts';
import { becomeReader } from '../support/reader-role.ts';
import { ADMIN, valueOf } from '../../testbed/registry/control.ts';
import { shakenDeviceRule } from '../support/detecting.ts';
import { eventually } from '../support/eventually.ts';
import { HookReceiver } from '../support/hook-receiver.ts';
import { LiveFleet } from '../support/live-fleet.ts';
import { startPlatform, type TestPlatform } from '../support/platform.ts';
import { startPrometheus } from '../support/prometheus.ts';
import { findSecret, plantSecret } from '../support/secrets.ts';
import { seededBytes } from '../support/seeded.ts';
import { startFleet } from '../support/simulated-fleet.ts';
import { DATA_PLANE_SERVICES } from '../../testbed/stack/data-plane.ts';

const FOLDER = 'deploy/grafana/dashboards';
const PEOPLE_PLANE = SERVICE_NAMES.filter((name) => !DATA_PLANE_SERVICES.includes(name));
/** All the world but a strip, so that some devices are in it. */
const WORLD = 'MULTIPOLYGON(((-179 -89, 179 -89, 179 89, -179 89, -179 -89)))';

let platform: TestPlatform;
before(async () => {
  platform = await startPlatform({
    // What a flood goes beyond on the slowest machine too.
    TELLTALE_INGEST_BLOCK_AFTER: '5',
    TELLTALE_INGEST_LIMIT_DEVICE_PER_S: '10',
    TELLTALE_LOG_LEVEL: 'trace',
    TELLTALE_NOTIFIER_ALLOWED_NETWORKS: '127.0.0.1',
  });
});
after(() => platform[Symbol.asyncDispose]());

/** As Grafana asks: with the rights that it has. */
async function connectAsReader(platform: TestPlatform): Promise<pg.Client> {
  const client = new pg.Client({ connectionString: platform.stores.databaseUrl, options: '-c TimeZone=UTC' });
  await client.connect();
  await client.query(
    `WITH changed AS (UPDATE registry_state SET version = version + 1 RETURNING version)
     INSERT INTO zones (id, name, area, registry_version)
     SELECT 'world', 'World', ST_GeomFromText($1, 4326), version FROM changed`,
    [WORLD],
  );
  await becomeReader(client);
  return client;
}

/** Subscribers of every kind: one that stays, one that resumes where nobody has been, one that ends. */
async function subscribe(platform: TestPlatform): Promise<AsyncDisposable> {
  const stays = await openSubscriber(platform.alertsUrl);
  stays.say({ type: 'authenticate', token: await platform.createAlertToken() });
  stays.say({ type: 'subscribe', filters: ALL });
  const lost = await openSubscriber(platform.alertsUrl);
  lost.say({ type: 'subscribe', filters: ALL, resume: { epoch: 'another', cursor: '1-0' } });
  await lost.told('gap');
  lost.say({ type: 'nonsense' });
  await lost.told('error');
  lost.socket.close();
  const elsewhere = { origin: 'https://elsewhere.example' };
  await assert.rejects(openSubscriber(platform.alertsUrl, [], elsewhere), /403/);
  return {
    [Symbol.asyncDispose]: async () => {
      stays[Symbol.dispose]();
      await stays.closed;
    },
  };
}

/** Who is told of what happens. */
async function tellSomebody(platform: TestPlatform, url: string): Promise<void> {
  const database = openPostgresPool(
    { url: platform.stores.databaseUrl, name: 'test', maxConnections: 1 },
    createLogger('test', 'silent'),
  );
  try {
    const keyRing = KeyRing.parse(platform.settingsOf('notifier')['TELLTALE_API_KEY_RING'] ?? '');
    const channel = newChannelSchema.parse({ kind: 'webhook', name: 'Siren', url });
    valueOf(await addChannel({ database, keyRing }, ADMIN, channel));
    valueOf(
      await addRoute({ database }, ADMIN, newRouteSchema.parse({ name: 'All', status: ['Test'], channels: ['siren'] })),
    );
  } finally {
    await closePostgresPool(database);
  }
}

/** Answers what asks for a back-test, as the console does, and waits until its job has run. */
async function openBacktests(platform: TestPlatform): Promise<() => Promise<void>> {
  const ask = async (path: string, body: object, token = ''): Promise<Readonly<Record<string, unknown>>> => {
    const headers = { 'content-type': 'application/json', ...(token !== '' && { authorization: `Bearer ${token}` }) };
    const answer = await fetch(`${platform.consoleUrl}${path}`, {
      method: 'POST',
      headers,
      body: JSON.stringify(body),
    });
    const text = await answer.text();
    assert.ok(answer.ok, text);
    return JSON.parse(text) as Readonly<Record<string, unknown>>;
  };
  const code = decodeURIComponent((await platform.createWelcomeLink()).split('#welcome=')[1] ?? '');
  const { access_token: token } = await ask('/v1/sessions', { method: 'link', client: 'script', code });
  const { version: _version, enabled: _enabled, ...rule } = shakenDeviceRule();
  const count = () => platform.metric('jobs', 'jobs_run_seconds_count');
  return async () => {
    const before = await count();
    await ask('/v1/rules/backtests', { rule }, String(token));
    await eventually(async () => assert.ok((await count()) > before, 'no job has run'));
  };
}

test('every query of every panel has an answer from a platform under load, and every metric has its line in the docs', async (context) => {
  await using siren = await new HookReceiver().start();
  await Promise.all(PEOPLE_PLANE.map((service) => platform.start(service)));
  await tellSomebody(platform, siren.url);
  const urls = SERVICE_NAMES.map((service) => [service, platform.service(service).adminUrl] as const);
  await using prometheus = await startPrometheus(Object.fromEntries(urls));
  await platform.register((registry) => registry.applyRules([shakenDeviceRule()]));
  const database = await connectAsReader(platform);
  try {
    await using _subscribers = await subscribe(platform);
    // Of an increase before the first scrape nobody knows. Minutes begin before what is in them.
    await eventually(async () => {
      const up = await prometheus.instant('up == 1', Date.now() / 1000);
      assert.equal(up.length, SERVICE_NAMES.length);
    });
    const backtest = await openBacktests(platform);
    await backtest();
    const fromMs = Date.now() - 60_000;
    const quake = ['--scenario', 'quake', '--quake-after', '2'];
    const load = ['--devices', '20', '--duration', '0', '--attack', 'mix'];
    await using fleet = await startFleet(platform, [...load, ...quake]);
    await eventually(
      async () => assert.ok((await platform.metric('worker', 'alert_transitions_stored_total')) > 0, 'no alert'),
      40_000,
    );
    await eventually(async () =>
      assert.ok((await platform.metric('worker', 'security_events_stored_total')) > 0, 'no event'),
    );
    await eventually(async () => assert.ok((await platform.metric('ingest', 'rate_limited_total')) > 0, 'no flood'));
    await eventually(async () => assert.ok((await platform.metric('ingest', 'ingest_blocks_total')) > 0, 'no block'));
    await eventually(() => assert.ok(siren.posts.length > 0, 'nobody is told'));
    await fleet.drain();
    await backtest();
    // What is kept of clocks is stored every ten seconds.
    await eventually(async () =>
      assert.ok((await database.query('SELECT FROM device_clocks')).rowCount !== 0, 'no clock'),
    );
    // Some scrapes of what has come last.
    const scrapedLater = `timestamp(up) > ${Date.now() / 1000 + 3} and up == 1`;
    await eventually(async () =>
      assert.equal((await prometheus.instant(scrapedLater, Date.now() / 1000)).length, SERVICE_NAMES.length),
    );
    const dashboards = new AskedDashboards(prometheus, database, fromMs, Date.now());
    // No device here has the wall's tag: integration/deploy/calibrated-values covers that dashboard.
    for (const name of readdirSync(FOLDER).filter((file) => file !== 'wall.json'))
      await dashboards.run(readFileSync(`${FOLDER}/${name}`, 'utf8'));
    const { panels, expressions, statements, failures } = dashboards;
    context.diagnostic(
      `${panels} panels, ${expressions} expressions, ${statements} statements, ${failures.length} without an answer`,
    );
    assert.deepEqual(failures, []);
    assert.ok(panels >= 50 && expressions >= 60 && statements >= 15);

    const scraped = new Set<string>();
    for (const [, url] of urls) {
      for (const [, name = ''] of (await (await fetch(`${url}/metrics`)).text()).matchAll(/^# TYPE (\w+) /gm))
        scraped.add(name);
    }
    const described = new Set(listMetricDescriptions().map(({ name }) => name));
    assert.deepEqual(
      [...scraped].filter((name) => !described.has(name)),
      [],
      'in no line of docs/metrics.md',
    );
    // There is no broker or gateway here.
    for (const name of described) {
      if (name === 'ingest_mqtt_connections' || /^(broker_logins|gateway)_/.test(name)) described.delete(name);
    }
    assert.deepEqual(
      [...described].filter((name) => !scraped.has(name)),
      [],
      'in docs/metrics.md and measured by nobody',
    );
  } finally {
    await database.end();
  }
});

const signature = seededBytes(64);

for (const [what, line] of [
  ['an API key', `{"msg":"${createApiKey(randomBytes).text}"}`],
  ['an enrolment token', `token ${createEnrolmentToken(randomBytes)}`],
  ['a signature', `sig1=:${signature.toString('base64')}:`],
  ['a signature', `"signature":"${signature.toString('base64url')}"`],
  ['a private key', '-----BEGIN PRIVATE KEY-----'],
  ['a password in a URL', 'cannot reach redis://:secret@127.0.0.1:6379'],
  ['readings', '[{"n":"pga","u":"m/s2","v":0.42}]'],
] as const) {
  test(`a log line with ${what} would be found: ${line.slice(0, 12)}`, () => assert.equal(findSecret(line), what));
}

test('no log has a key, a token, a payload, a signature or a password, whatever is sent and whatever breaks', async () => {
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const jwt = await new SignJWT({ sub: 'app' }).setProtectedHeader({ alg: 'ES256', kid: 'k' }).sign(privateKey);
  const enrolment = createEnrolmentToken(randomBytes);
  const planted = `planted-${seededBytes(8).toString('hex')}`;
  assert.equal(findSecret(jwt), 'a JWT or JWS');
  for (const secret of [jwt, enrolment, planted, new URL(platform.stores.redisUrl).password]) plantSecret(secret);
  await using fleet = await LiveFleet.open(platform);
  fleet.measure();
  const post = (path: string, body: string, headers: Readonly<Record<string, string>> = {}) =>
    fetch(`${platform.ingestUrl}${path}`, {
      method: 'POST',
      body,
      headers: { 'content-type': 'application/json', ...headers },
    });
  await post('/v1/enrolments', JSON.stringify({ token: enrolment, device_id: planted }));
  await post('/v1/enrolments', `{"token":"${planted}`);
  await post('/v1/telemetry', planted, { 'x-api-key': planted, 'content-digest': planted, signature: planted });
  await post(`/v1/${planted}`, planted);
  using subscriber = await openSubscriber(platform.alertsUrl);
  subscriber.say({ type: planted });
  subscriber.socket.send(`{"token":"${planted}"`);
  // Like invalid JSON, a rejected token ends its connection.
  using impostor = await openSubscriber(platform.alertsUrl);
  impostor.say({ type: 'authenticate', token: jwt });
  await fetch(`${platform.alertsUrl.replace('ws:', 'http:').replace('/ws/alerts', '/v1/alerts/active')}?${planted}`, {
    headers: { authorization: `Bearer ${jwt}` },
  });
  await fleet.accepts(30);
  await platform.redis.kill9();
  for (const service of DATA_PLANE_SERVICES)
    await eventually(() =>
      assert.match(platform.service(service).running.lastLines(Infinity).join(''), /Redis connection lost/),
    );
  await platform.redis.restart();
  await fleet.accepts(30);
  for (const service of DATA_PLANE_SERVICES) {
    const started = platform.service(service);
    assert.match(started.running.lastLines(Infinity).join(''), /"level":(10|20|40|50)/);
    // Fails when any line that it ever wrote has a secret.
    await started[Symbol.asyncDispose]();
  }
});
