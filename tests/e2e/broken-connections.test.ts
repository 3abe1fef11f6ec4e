import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { promisify } from 'node:util';
import pg from 'pg';
import { z } from 'zod';
import { createLocalAlertTokenProvider } from '../../cli/identity/tokens/sign-token.ts';
import { waitForProjection } from '../../cli/stores/with-stores.ts';
import { ALERT_STREAM_SUBPROTOCOL } from '../../contracts/alerts/alert-stream.ts';
import { SERVICE_NAMES, SERVICES, type ServiceName } from '../../contracts/services.ts';
import { loadLocalRuntimeInfo } from '../../platform/config/run-file.ts';
import { findFreePort } from '../../runtime/process/free-port.ts';
import { loadOrCreateSecret } from '../../runtime/settings/secrets.ts';
import { scrapeMetricsText, sumMetric } from '../../runtime/terminal/read-metrics.ts';
import { deliver } from '../../testbed/protocol/deliver.ts';
import { encodeRequest, type Field } from '../../testbed/protocol/raw-http.ts';
import { SignedDevice } from '../../testbed/protocol/signed-device.ts';
import { Registry } from '../../testbed/registry/registry.ts';
import { thresholdRule } from '../../testbed/registry/threshold-rule.ts';
import { ALL, openSubscriber } from '../support/alert-subscriber.ts';
import { assertNoStack } from '../support/assert-nothing-unusual.ts';
import { breakConnection, findLeakedSockets, type Listener } from '../support/broken-connections.ts';
import { eventually } from '../support/eventually.ts';
import { npmStart } from '../support/npm-start.ts';
import { findPlatformPorts } from '../support/platform-ports.ts';
import { FLUSH, frontendMessage, simpleQuery, STARTUP, statement, SYNC } from '../support/postgres-messages.ts';
import type { ServiceSettings } from '../support/process.ts';

const CONNECTIONS = 2000;
/** The broadcaster's limit: low enough for the test to fill it, and so to find a single slot that has leaked. */
const SUBSCRIBER_SLOTS = 16;
/** Of the database's 100 slots. The services' pools may have the rest. */
const FREE_DATABASE_SLOTS = 60;
const WEBSOCKET: readonly Field[] = [
  ['Connection', 'Upgrade'],
  ['Upgrade', 'websocket'],
  ['Sec-WebSocket-Version', '13'],
  ['Sec-WebSocket-Key', Buffer.alloc(16).toString('base64')],
];
const H2C: readonly Field[] = [
  ['Connection', 'Upgrade, HTTP2-Settings'],
  ['Upgrade', 'h2c'],
  ['HTTP2-Settings', 'AAMAAABk'],
];
const JSON_TYPE: Field = ['Content-Type', 'application/json'];

const device = new SignedDevice('dev-1');
let folder: string;
let settings: ServiceSettings;
let start: Awaited<ReturnType<typeof npmStart>>;
let database: pg.Pool;
let databaseUrl: string;
let localToken: () => Promise<string>;
let accessToken: string;

const portOf = (setting: string): number => Number(settings[`TELLTALE_${setting}`]);
const adminPortOf = (service: ServiceName): number => Number(settings[`${SERVICES[service].settingsPrefix}ADMIN_PORT`]);
const urlOf = (port: number, path: string): string => `http://127.0.0.1:${port}${path}`;
const ping = (port: number, path: string) => async () => await (await fetch(urlOf(port, path))).text();

async function postToApi(path: string, init: RequestInit): Promise<Record<string, unknown>> {
  const response = await fetch(urlOf(portOf('API_PORT'), path), { method: 'POST', ...init });
  assert.ok(response.ok, `${path}: ${response.status}`);
  return z.looseObject({}).parse(await response.json());
}

async function consoleToken(): Promise<string> {
  const headers = { authorization: `Bearer ${accessToken}` };
  return String((await postToApi('/v1/sessions/alerts-token', { headers }))['token']);
}

before(async () => {
  folder = await mkdtemp(join(tmpdir(), 'telltale-broken-connections-'));
  settings = {
    ...(await findPlatformPorts()),
    TELLTALE_DEV_DIR: folder,
    TELLTALE_DEV_GATEWAY_PORT: String(await findFreePort()),
    TELLTALE_BROADCASTER_MAX_CONNECTIONS: String(SUBSCRIBER_SLOTS),
    TELLTALE_BROADCASTER_PUBLIC: 'earthquakes',
  };
  start = await npmStart(['--no-sim', '--gateway'], settings);
  const running = await loadLocalRuntimeInfo(folder);
  assert.ok(running?.alert_tokens);
  localToken = createLocalAlertTokenProvider(running.alert_tokens, 'test');
  databaseUrl = running.database_url;
  database = new pg.Pool({ connectionString: databaseUrl, max: 1 }).on('error', () => undefined);
  await database.query('CREATE TABLE transfers (amount int)');
  const registry = new Registry(database);
  await registry.registerDevices([device.registration()]);
  await waitForProjection(running.redis_url, await registry.applyRules([thresholdRule()]));
  const body = JSON.stringify({ method: 'link', client: 'script', code: start.link.split('#welcome=')[1] });
  accessToken = String((await postToApi('/v1/sessions', { headers: [[...JSON_TYPE]], body }))['access_token']);
});

after(async () => {
  await start[Symbol.asyncDispose]();
  await database.end();
  await rm(folder, { recursive: true });
});

/** An HTTP listener, with the requests that every one of them gets, and its own. */
function httpListener(
  port: number,
  path: string,
  pingProcess: Listener['ping'],
  own: Listener['requests'] = [],
): Listener {
  const common = [
    http('GET', path),
    http('GET', path, H2C),
    http('GET', path, WEBSOCKET),
    http('POST', path, [...H2C, JSON_TYPE], '{"sent":"with an upgrade"}'),
    http('POST', path, [JSON_TYPE, ['Expect', '100-continue']], '{"sent":"without waiting"}'),
    http('BREW', path),
  ];
  return { port, ping: pingProcess, requests: [...common, ...own, ...own] };
}

function http(method: string, target: string, fields: readonly Field[] = [], body = ''): () => Buffer {
  const length: Field[] = body === '' ? [] : [['Content-Length', String(body.length)]];
  const request = { method, target, body: Buffer.from(body) };
  return () => encodeRequest({ ...request, fields: [['Host', '127.0.0.1'], ...fields, ...length] });
}

/** Upgrades to `/ws/alerts`: without a token, with one, with a body, and with a first message. */
function subscriptions(token: string): Listener['requests'] {
  const fields: Field[] = [...WEBSOCKET, ['Sec-WebSocket-Protocol', `${ALERT_STREAM_SUBPROTOCOL}, bearer.${token}`]];
  const upgrade = http('GET', '/ws/alerts', fields);
  const message = JSON.stringify({ type: 'subscribe', filters: [{}] });
  const frame = Buffer.concat([Buffer.of(0x81, 0x80 | message.length, 0, 0, 0, 0), Buffer.from(message)]);
  return [
    http('GET', '/ws/alerts', WEBSOCKET),
    upgrade,
    http('GET', '/ws/alerts', fields, 'a body of some bytes'),
    () => Buffer.concat([upgrade(), frame]),
  ];
}

/** Each transfer adds up to zero, unless a part of it is committed. */
function databaseListener(): Listener {
  const port = portOf('DEV_POSTGRES_PORT');
  const insert = (amount: string) => statement('INSERT INTO transfers VALUES ($1)', amount);
  const requests = [
    [simpleQuery('SELECT 1')],
    [insert('1'), FLUSH, insert('-1'), SYNC],
    [simpleQuery('BEGIN'), insert('2'), SYNC, insert('-2'), SYNC, simpleQuery('COMMIT')],
    [insert('4'), insert('not a number'), FLUSH, SYNC],
  ].map((messages) => () => Buffer.concat(messages));
  // A request for TLS is answered even while a stalled client is in a transaction.
  const requestTls = async (): Promise<void> => {
    const socket = connect(port, '127.0.0.1').end(frontendMessage('', '\x04\xd2\x16\x2f'));
    await once(socket.resume(), 'close');
  };
  return { port, login: STARTUP, requests, ping: requestTls };
}

/** The listeners of one round. Those that do most get several connections. */
async function listListeners(): Promise<Listener[]> {
  const pingService = (service: ServiceName) => ping(adminPortOf(service), '/healthz');
  const bearer = (token: string): Field => ['Authorization', `Bearer ${token}`];
  const [token, secret] = [await localToken(), await loadOrCreateSecret(folder, 'gateway-secret')];
  const gatewayPort = portOf('DEV_GATEWAY_PORT');
  const main = [
    httpListener(portOf('INGEST_PORT'), '/v1/time', pingService('ingest'), [() => encodeRequest(device.request())]),
    httpListener(portOf('BROADCASTER_PORT'), '/v1/alerts/active', pingService('broadcaster'), [
      ...subscriptions(token),
      http('GET', '/alerts/stream', [bearer(token)]),
      http('GET', '/alerts/stream', [...WEBSOCKET, bearer(token)]),
    ]),
    httpListener(portOf('API_PORT'), '/v1/sessions', pingService('api'), [
      ...subscriptions(await consoleToken()),
      http('GET', '/v1/devices', [bearer(accessToken)]),
      http('GET', '/'),
    ]),
    httpListener(gatewayPort, '/ping', ping(gatewayPort, '/ping'), [
      http('POST', '/sensors/fridge', [bearer(secret), JSON_TYPE], '{"temperature":4.5}'),
      http('POST', '/write', [bearer(secret), ['Expect', '100-continue']], 'fridge temperature=4.5'),
    ]),
    databaseListener(),
  ];
  const admin = SERVICE_NAMES.map((service) => httpListener(adminPortOf(service), '/readyz', pingService(service)));
  return [...main, ...main, ...main, ...main, ...admin];
}

/** The supervisor and the processes that it has started. */
async function listPids(): Promise<number[]> {
  const { pid } = start.running;
  const children = await readFile(`/proc/${pid}/task/${pid}/children`, 'utf8');
  return [pid, ...children.trim().split(' ')].map(Number);
}

const gauge = async (service: ServiceName, name: string): Promise<number> =>
  sumMetric(await scrapeMetricsText(adminPortOf(service), 10_000, name), name);

async function readSlotsInUse(): Promise<Record<string, number>> {
  return {
    sockets: await gauge('broadcaster', 'ws_connections'),
    eventStreams: await gauge('broadcaster', 'sse_connections'),
    waiting: await gauge('broadcaster', 'ws_waiting_connections'),
    relayed: await gauge('api', 'api_alert_sockets'),
    inFlight: await gauge('ingest', 'ingest_in_flight_requests'),
  };
}

async function subscribe(port: number, token: string) {
  const protocols = [ALERT_STREAM_SUBPROTOCOL, `bearer.${token}`];
  const subscriber = await openSubscriber(`ws://127.0.0.1:${port}/ws/alerts`, protocols);
  subscriber.say({ type: 'subscribe', filters: ALL });
  await subscriber.told('live');
  return subscriber;
}

test('after 2,000 broken connections, no process has exited, no descriptor or slot has leaked, and an alert arrives', async () => {
  const [pids, listeners] = [await listPids(), await listListeners()];
  // The one subscriber is the supervisor, which prints alerts.
  const idle = { sockets: 1, eventStreams: 0, waiting: 0, relayed: 0, inFlight: 0 };
  // Mosquitto has a socket that is in no table.
  const unlisted = new Set((await Promise.all(pids.map(findLeakedSockets))).flat());

  const outcomes: string[] = [];
  for (let count = 0; count < CONNECTIONS; count += listeners.length) {
    const round = await Promise.all(listeners.map(breakConnection)).catch((cause: unknown) => {
      throw new Error(`a port failed after ${count} connections:\n${start.output()}`, { cause });
    });
    outcomes.push(...round);
    const sql = 'SELECT $1::int AS count, coalesce(sum(amount), 0)::int AS balance FROM transfers';
    assert.deepEqual((await database.query(sql, [count])).rows, [{ count, balance: 0 }]);
  }
  // The requests are valid: they get past authentication, and into the code that holds resources.
  const accepted = { INGEST_PORT: 202, BROADCASTER_PORT: 101, API_PORT: 101, DEV_GATEWAY_PORT: 202 };
  for (const [port, status] of Object.entries(accepted))
    assert.ok(outcomes.includes(`${portOf(port)} ${status}`), port);
  assert.notEqual((await database.query('SELECT FROM transfers')).rowCount, 0);

  await eventually(async () => {
    for (const pid of pids) {
      const leaked = (await findLeakedSockets(pid)).filter((inode) => !unlisted.has(inode));
      assert.deepEqual(leaked, [], await readFile(`/proc/${pid}/cmdline`, 'utf8'));
    }
    assert.deepEqual(await readSlotsInUse(), idle);
  });
  const clients = Array.from({ length: FREE_DATABASE_SLOTS }, () => new pg.Client(databaseUrl));
  await Promise.all(clients.map((client) => client.connect()));
  await Promise.all(clients.map((client) => client.end()));

  using open = new DisposableStack();
  const subscribers = [open.use(await subscribe(portOf('API_PORT'), await consoleToken()))];
  while (idle.sockets + subscribers.length < SUBSCRIBER_SLOTS)
    subscribers.push(open.use(await eventually(async () => subscribe(portOf('BROADCASTER_PORT'), await localToken()))));
  assert.equal((await deliver(portOf('INGEST_PORT'), device.pack([{ n: 'x', v: 11 }]))).status, 202);
  for (const { frames } of subscribers) await eventually(() => assert.match(frames.join('\n'), /Strong motion/));

  assert.deepEqual(await listPids(), pids);
  assertNoStack('start', start.running.lastLines(Infinity));
});

test('a client that offers HTTP/2 gets the usual reply on every port', async () => {
  const curl = async (url: string, ...args: readonly string[]): Promise<string> => {
    const options = ['--silent', '--noproxy', '*', '--output', '/dev/null', '--write-out', '%{http_code}'];
    return (await promisify(execFile)('curl', ['--http2', ...options, ...args, url])).stdout;
  };
  const bearer = (token: string) => ['--header', `Authorization: Bearer ${token}`];
  const post = ['--header', JSON_TYPE.join(': '), '--data', '{"temperature":4.5}'];
  const secret = await loadOrCreateSecret(folder, 'gateway-secret');
  assert.equal(await curl(urlOf(portOf('INGEST_PORT'), '/v1/time')), '200');
  assert.equal(
    await curl(urlOf(portOf('BROADCASTER_PORT'), '/v1/alerts/active'), ...bearer(await localToken())),
    '200',
  );
  assert.equal(await curl(urlOf(portOf('API_PORT'), '/v1/devices'), ...bearer(accessToken)), '200');
  assert.equal(await curl(urlOf(portOf('API_PORT'), '/v1/sessions'), ...post), '422');
  assert.equal(await curl(urlOf(portOf('DEV_GATEWAY_PORT'), '/sensors/fridge'), ...bearer(secret), ...post), '202');
  for (const service of SERVICE_NAMES) assert.equal(await curl(urlOf(adminPortOf(service), '/healthz')), '200');
});
