import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { request, type IncomingMessage } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { WebSocket } from 'ws';
import { z } from 'zod';
import type { HealthResponse } from '../../contracts/api/health.ts';
import { SERVICE_PORTS } from '../../contracts/services.ts';
import { findFreePort } from '../../runtime/process/free-port.ts';
import { ALL, connectSubscriber } from '../support/alert-subscriber.ts';
import { runTelltale } from '../support/command-line.ts';
import { ApiClient } from '../support/compat/api-client.ts';
import { eventually } from '../support/eventually.ts';
import { npmStart } from '../support/npm-start.ts';
import { findPlatformPorts } from '../support/platform-ports.ts';
import { createTestDatabase, type TestDatabase } from '../support/postgres.ts';
import type { ServiceSettings } from '../support/process.ts';

const [DEVICE, SENSOR, USER, READING] = ['canary-fridge', 'canary-sensor', 'canary-user', '47.125937'];
const PRIVATE = /canary-[a-z]+|47\.1259/g;
const [API_PORT, GATEWAY_PORT] = ['TELLTALE_API_PORT', 'TELLTALE_DEV_GATEWAY_PORT'];
/** Resumes from the start of the stream, so that a subscriber is sent everything that it may see. */
const START = '0-0';

let folder: string;
let database: TestDatabase;
let settings: ServiceSettings;
let start: Awaited<ReturnType<typeof npmStart>>;
let admin: ApiClient;
let alertId: string;
let epoch: string;
let clients = 0;

const urlOf = (port: string, scheme = 'http') => `${scheme}://127.0.0.1:${settings[port]!}`;

async function telltale(args: readonly string[], more: ServiceSettings = {}): Promise<string> {
  const { code, stdout, stderr } = await runTelltale(args, { TELLTALE_DEV_DIR: folder, ...more });
  assert.equal(code, 0, stderr);
  return stdout.trim();
}

before(async () => {
  folder = await mkdtemp(join(tmpdir(), 'telltale-sweep-'));
  settings = { ...(await findPlatformPorts()), [GATEWAY_PORT]: String(await findFreePort()), TELLTALE_DEV_DIR: folder };
  // The routes are the same on the embedded database, which takes ten CPU seconds more.
  database = await createTestDatabase();
  start = await npmStart(['--no-sim', '--gateway'], { ...settings, DATABASE_URL: database.url });
  admin = await new ApiClient(urlOf(API_PORT)).signInByLink(start.link);

  const key = join(folder, 'device.pem');
  const apiKey = await telltale(['devices', 'add', DEVICE, '--new-key', key, '--lat', '19.43', '--lon', '-99.13']);
  await telltale(['limits', 'set', 'temperature', '--device', DEVICE, '--above', '30', '--unit', 'Cel']);
  await telltale(['send', DEVICE, 'temperature', READING, 'Cel', '--key', key], { API_KEY: apiKey });
  const heard = await fetch(`${urlOf(GATEWAY_PORT)}/sensors/${SENSOR}`, {
    method: 'POST',
    headers: { authorization: `Bearer ${readFileSync(join(folder, 'gateway-secret'), 'utf8').trim()}` },
    body: `{"temperature":${READING}}`,
  });
  assert.ok(heard.ok, await heard.text());

  await admin.call('POST', '/accounts', { handle: USER, role: 'operator', zones: null });
  const { code } = await admin.call<{ code: string }>('POST', `/accounts/${USER}/links`);
  const user = await admin.signIn({ method: 'link', code });
  alertId = await eventually(async () => {
    const { items } = await user.call<{ items: { id: string }[] }>('GET', '/alerts');
    return items[0]?.id ?? assert.fail('no alert');
  });
  await user.call('PUT', `/alerts/${alertId}/acknowledgement`, {});
  await user.call('POST', '/me/phones', {
    app: 'ntfy',
    name: 'Phone',
    url: `http://127.0.0.1:${await findFreePort()}/topic`,
  });
  const readMetrics = async () => await (await fetch(`${urlOf('TELLTALE_NOTIFIER_ADMIN_PORT')}/metrics`)).text();
  await eventually(async () => assert.match(await readMetrics(), /channel="phone-/));

  // The sweep would prove nothing unless a client with a token finds all three.
  const subscriber = new ApiClient(urlOf('TELLTALE_BROADCASTER_PORT'), await telltale(['token']));
  await eventually(async () => {
    const active = await subscriber.call<{ epoch: string }>('GET', '/alerts/active');
    for (const text of [DEVICE, USER, READING]) assert.ok(JSON.stringify(active).includes(text), text);
    epoch = active.epoch;
  });
});

after(async () => {
  await start[Symbol.asyncDispose]();
  await database[Symbol.asyncDispose]();
  await rm(folder, { recursive: true });
});

/** Whatever looks like a path in the servers' sources, as `/ws/alerts` and `/metrics` are in no table. */
const WRITTEN_PATHS = globSync('{services,contracts,platform/http}/**/*.ts').flatMap((file) =>
  [...readFileSync(file, 'utf8').matchAll(/['`](\/[\w./:*{}$<>-]*)['`]/g)].map(([, path]) => path),
);

async function listApiOperations(): Promise<readonly string[]> {
  const reference = z.object({ paths: z.record(z.string(), z.record(z.string(), z.unknown())) });
  const { paths } = reference.parse(await (await fetch(`${urlOf(API_PORT)}/docs/json`)).json());
  return Object.entries(paths).flatMap(([path, methods]) =>
    Object.keys(methods).map((method) => `${method.toUpperCase()} ${path}`),
  );
}

/** Each route of a port, with a private id as its parameters. */
async function listRoutes(port: string): Promise<readonly (readonly [method: string, path: string])[]> {
  const methods = port === GATEWAY_PORT || port === 'TELLTALE_INGEST_PORT' ? ['GET', 'POST'] : ['GET'];
  const routes = [
    ...(port === API_PORT ? await listApiOperations() : []),
    ...methods.flatMap((method) => WRITTEN_PATHS.map((path) => `${method} ${path}`)),
  ].map((route) => {
    const id = route.includes('/accounts/') ? USER : /alerts|earthquakes/.test(route) ? alertId : DEVICE;
    return route.replaceAll(/\$?\{[^}]*\}|:\w+|<\w+>|\*/g, id);
  });
  return [...new Set(routes)].map((route) => route.split(' ') as [string, string]);
}

/** Each request has its own loopback address, because a rate limit or a block would hide what the route serves. */
const nextAddress = (): string => `127.1.${Math.floor((clients += 1) / 250)}.${1 + (clients % 250)}`;

async function ask(port: string, method: string, path: string, headers: Record<string, string>): Promise<string> {
  const hasBody = method !== 'GET' && method !== 'DELETE';
  const options = {
    method,
    headers: {
      ...headers,
      'last-event-id': `${epoch}/${START}`,
      ...(hasBody && { 'content-type': 'application/json' }),
    },
    localAddress: nextAddress(),
    agent: false,
  };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    request(`${urlOf(port)}${path}`, options, resolve)
      .on('error', reject)
      .end(hasBody ? '{}' : undefined);
  });
  assert.notEqual(response.statusCode, 429, `${method} ${path}`);
  let text = JSON.stringify(response.headers);
  for await (const chunk of response) {
    text += String(chunk);
    if (response.headers['content-type'] === 'text/event-stream' && text.includes('event: live')) break;
  }
  return text;
}

/** Returns what a WebSocket is sent until it is live, or else why it is refused. */
function subscribe(port: string, path: string, headers: Record<string, string>): Promise<string> {
  const socket = new WebSocket(`${urlOf(port, 'ws')}${path}`, { headers, localAddress: nextAddress() });
  let text = '';
  socket.on('open', () =>
    socket.send(JSON.stringify({ type: 'subscribe', filters: ALL, resume: { epoch, cursor: START } })),
  );
  socket.on('message', (data: Buffer) => {
    text += data.toString();
    if (text.includes('"type":"live"')) socket.terminate();
  });
  socket.on('error', (error) => (text += error.message));
  return new Promise((resolve) => socket.on('close', () => resolve(text)));
}

async function sweep(ports: readonly string[]): Promise<readonly string[]> {
  const leaks = new Set<string>();
  const check = (route: string, text: string): void => {
    // A reply may quote the path that it was asked for.
    for (const found of text.match(PRIVATE) ?? []) if (!route.includes(found)) leaks.add(`${route}: ${found}`);
  };
  const sweepPort = async (port: string): Promise<void> => {
    for (const [method, path] of await listRoutes(port)) {
      const mayBeProxied = method === 'GET' && !port.endsWith('_ADMIN_PORT');
      for (const headers of mayBeProxied ? [{}, { 'x-forwarded-for': '127.0.0.1' }] : [{}]) {
        check(`${port} ${method} ${path}`, await ask(port, method, path, headers));
        if (path.startsWith('/ws/')) check(`${port} WebSocket ${path}`, await subscribe(port, path, headers));
      }
    }
  };
  await Promise.all(ports.map(sweepPort));
  return [...leaks];
}

test('Telltale does not take its own requests for a program without a token', async () => {
  const { findings } = await admin.call<HealthResponse>('GET', '/health');
  assert.equal(
    findings.find(({ code }) => code === 'subscriber-without-token'),
    undefined,
  );
});

test('no route of any service shows a device id, a reading or a username to a client without a token', async () => {
  assert.deepEqual(await sweep([...Object.keys(SERVICE_PORTS), GATEWAY_PORT]), []);
});

test('nor does the API with the public page switched on, which opens its relay of the alert stream', async () => {
  const relay = () => subscribe(API_PORT, '/ws/alerts', {});
  assert.match(await relay(), /401/);
  await admin.call('PATCH', '/public-page', { enabled: true, name: 'Acapulco' });
  await eventually(async () => assert.match(await relay(), /"type":"live"/));
  assert.deepEqual(await sweep([API_PORT]), []);
});

test('a subscriber without a token learns how to get one, and so does the admin', async () => {
  using subscriber = await connectSubscriber(`${urlOf('TELLTALE_BROADCASTER_PORT', 'ws')}/ws/alerts`);
  assert.match((await subscriber.told('subscribed')).notice ?? '', /telltale token/);
  for (const path of ['/v1/alerts/active', '/v1/alerts/feed.atom', '/alerts/stream', `/v1/alerts/${alertId}/cap`])
    assert.match(await ask('TELLTALE_BROADCASTER_PORT', 'GET', path, {}), /telltale token/, path);
  await eventually(async () => {
    const { findings } = await admin.call<HealthResponse>('GET', '/health');
    const finding = findings.find(({ code }) => code === 'subscriber-without-token');
    assert.equal(finding?.level, 'warning');
    assert.match(`${finding.cause} ${finding.fix}`, /127\.\d+\.\d+\.\d+.*telltale token/);
  });
});
