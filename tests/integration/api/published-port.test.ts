import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, get, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { after, before, test } from 'node:test';
import { ALERT_STREAM_SUBPROTOCOL } from '../../../contracts/alerts/alert-stream.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { loadApiConfig } from '../../../services/api/config.ts';
import { openSubscriber } from '../../support/alert-subscriber.ts';
import { openApi, type RunningApi } from '../../support/running-api.ts';

let api: RunningApi;
let [port, broadcasterPort] = [0, 0];
before(async () => {
  [port, broadcasterPort] = [await findFreePort(), await findFreePort()];
  api = await openApi({
    TELLTALE_API_PORT: String(port),
    TELLTALE_API_PUBLIC_URL: `http://127.0.0.1:${port}`,
    TELLTALE_API_ALERTS_URL: `http://127.0.0.1:${broadcasterPort}`,
  });
});
after(() => api[Symbol.asyncDispose]());

/** A published port delivers requests from Docker's bridge. Here a forwarding header makes them non-local instead. */
async function getRemotely(path: string, headers: Readonly<Record<string, string>>) {
  const request = get(`${api.url}${path}`, { headers: { accept: 'text/html', 'x-real-ip': '192.0.2.1', ...headers } });
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  return { status: response.statusCode, headers: response.headers, body: await text(response) };
}

test('a page load on localhost is redirected to the loopback public URL', async () => {
  const { status, headers } = await getRemotely('/devices?zone=north', { host: `localhost:${port}` });
  assert.deepEqual([status, headers.location], [307, `${api.url}/devices?zone=north`]);
});

test('any other host gets an explanation: text for a page load, a problem document from the API', async () => {
  for (const host of [`telltale.test:${port}`, 'localhost:1']) {
    const page = await getRemotely('/', { host });
    assert.deepEqual([page.status, page.headers['content-type']], [403, 'text/plain; charset=utf-8']);
    assert.match(page.body, new RegExp(`"Host: ${host}".*CONSOLE_URL`));
    assert.match((await getRemotely('/v1/me', { host })).body, /"status":403,"code":"forbidden"/);
  }
});

test('with a loopback public URL an admin needs a password, but no second factor', async () => {
  const token = await api.signInAs({ handle: 'ana', role: 'admin' });
  const listDevices = () => getRemotely('/v1/devices', { authorization: `Bearer ${token}` });
  assert.match((await listDevices()).body, /password-missing/);
  await api.ask('PUT', '/v1/me/password', { token, body: { password: 'a long walk by the sea' } });
  assert.equal((await listDevices()).status, 200);
});

test('the alert relay names the broadcaster in Host, by which a service mesh routes', async () => {
  const hosts: unknown[] = [];
  await using mesh = createServer((request, response) => {
    hosts.push(request.headersDistinct['host']);
    response.writeHead(502, { connection: 'close' }).end();
  });
  await once(mesh.listen(broadcasterPort, '127.0.0.1'), 'listening');
  const { body } = await api.ask('POST', '/v1/sessions/alerts-token', { token: await api.signInAs({ handle: 'ben' }) });
  const protocols = [ALERT_STREAM_SUBPROTOCOL, `bearer.${String(body['token'])}`];
  await assert.rejects(openSubscriber(`ws://127.0.0.1:${port}/ws/alerts`, protocols, { origin: api.url }), /502/);
  assert.deepEqual(hosts, [[`127.0.0.1:${broadcasterPort}`]]);
});

test('a public URL that is more than an origin is refused at startup', () => {
  const required = {
    REDIS_URL: api.stores.server.url,
    DATABASE_URL: api.stores.databaseUrl,
    TELLTALE_API_KEY_RING: api.keyRing,
  };
  const load = (url: string) => loadApiConfig({ ...required, TELLTALE_API_PUBLIC_URL: url });
  for (const url of ['https://host.test/telltale', 'https://host.test/?a', 'https://ana@host.test']) {
    assert.throws(() => load(url), /TELLTALE_API_PUBLIC_URL.*must have no path/, url);
  }
  assert.throws(() => load('host.test'), /must be an http/);
  for (const url of ['https://host.test/', 'https://HOST.test:443', 'http://[::1]:8082']) load(url);
});
