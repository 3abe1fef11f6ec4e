import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createSecureServer, type Http2ServerRequest, type Http2ServerResponse } from 'node:http2';
import { createServer as createHttp1Server } from 'node:https';
import type { AddressInfo, Server, Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { before, test } from 'node:test';
import { createServer as createTlsServer } from 'node:tls';
import { createVapidKeys } from '../../../platform/crypto/vapid-keys.ts';
import { parseCidr } from '../../../platform/http/client-address.ts';
import { HostAddresses } from '../../../platform/sending/web/host-addresses.ts';
import { SsrfGuard } from '../../../platform/sending/web/ssrf-guard.ts';
import { SsrfSafeHttpClient } from '../../../platform/sending/web/ssrf-safe-http-client.ts';
import { WebPushClient } from '../../../platform/sending/web/web-push.ts';
import { PushKeys } from '../../../testbed/load/push-keys.ts';
import { openCertificates } from '../../support/certificates.ts';
import { eventually } from '../../support/eventually.ts';
import { ManualClock } from '../../support/manual-clock.ts';

const HOST = 'push.example';
const browser = new PushKeys();
let identity: { key: string; cert: string; ca: string };
before(async () => {
  await using certificates = await openCertificates();
  await certificates.issue('push', `DNS:${HOST}`);
  const read = (name: string) => readFileSync(certificates.path(name), 'utf8');
  identity = { key: read('push.key'), cert: read('push.pem'), ca: read('ca.pem') };
});

type Respond = (response: Http2ServerResponse, request: Http2ServerRequest) => unknown;

async function openPushService({ speaksHttp2 = true, maxConcurrentStreams = 100, allowed = '127.0.0.1' } = {}) {
  const service = {
    lookups: 0,
    sockets: [] as Socket[],
    texts: [] as string[],
    respond: ((response) => response.writeHead(201).end()) as Respond,
  };
  const receive = (request: Http2ServerRequest, response: Http2ServerResponse): void =>
    void buffer(request).then(
      (body) => {
        service.texts.push(browser.decrypt(body));
        service.respond(response, request);
      },
      () => undefined,
    );
  const server = speaksHttp2
    ? createSecureServer({ ...identity, allowHTTP1: true, settings: { maxConcurrentStreams } }, receive)
    : createHttp1Server(identity, receive as never);
  server.on('connection', (socket: Socket) => service.sockets.push(socket));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const addresses = new HostAddresses(() => {
    service.lookups += 1;
    return Promise.resolve([{ address: '127.0.0.1', family: 4 }]);
  });
  const guard = new SsrfGuard([parseCidr(allowed) ?? assert.fail()], addresses.resolve);
  const http = new SsrfSafeHttpClient(guard, undefined, { isMultiplexed: true });
  const client = new WebPushClient(
    { post: (request, classify) => http.post({ ...request, ca: identity.ca }, classify) },
    { ...createVapidKeys(), contact: 'mailto:test@example.org' },
  );
  const push = (n = 0, host = HOST, target: Server = server) =>
    client.send(
      { endpoint: `https://${host}:${(target.address() as AddressInfo).port}/subscription`, keys: browser.keys },
      { payload: { n }, ttlS: 0, topic: 'earthquake' },
    );
  return Object.assign(service, {
    push,
    /** Pushes that many at once, and checks that each arrived once. */
    pushAll: async (count: number) => {
      const results = await Promise.all(Array.from({ length: count }, (_, n) => push(n)));
      assert.deepEqual(
        results.filter(({ ok }) => !ok),
        [],
      );
      assert.deepEqual([service.texts.length, new Set(service.texts).size], [count, count]);
    },
    [Symbol.asyncDispose]: async () => {
      await http.close();
      for (const socket of service.sockets) socket.destroy();
      server.close();
    },
  });
}

test('256 pushes at once take one lookup and three connections', async () => {
  await using service = await openPushService();
  await service.pushAll(256);
  assert.deepEqual([service.lookups, service.sockets.length], [1, 3]);
});

test('a server that allows few requests at once, and closes its connections in order, gets each push once', async () => {
  await using service = await openPushService({ maxConcurrentStreams: 10 });
  service.respond = (response, request) => {
    response.writeHead(201).end();
    if (service.texts.length % 25 === 0) request.stream.session?.close();
  };
  await service.pushAll(60);
});

test('a server that allows one request at a time gets each push once, over all eight connections', async () => {
  await using service = await openPushService({ maxConcurrentStreams: 1 });
  await service.pushAll(60);
  assert.equal(service.sockets.length, 8);
});

test('a server that never states its limit gets no push, which therefore cannot have arrived', async (t) => {
  const server = createTlsServer({ ...identity, ALPNProtocols: ['h2'] });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  await using service = await openPushService();
  using clock = new ManualClock('setTimeout');
  const pushed = service.push(0, HOST, server);
  const [socket] = (await once(server, 'secureConnection')) as [Socket];
  await once(
    socket.on('error', () => undefined),
    'data',
  );
  clock.advance(5000);
  const sent = await pushed;
  assert.ok(!sent.ok && sent.mayHaveArrived !== true);
  assert.match(sent.failure, /does not answer$/);
});

test('a server without HTTP/2 gets its pushes too', async () => {
  await using service = await openPushService({ speaksHttp2: false });
  await service.pushAll(5);
});

test('after a connection breaks or falls silent, the push counts as unsure, and the next one gets through', async (t) => {
  await using service = await openPushService();
  const { respond } = service;
  const recover = async (failed: ReturnType<typeof service.push>, reason: RegExp): Promise<void> => {
    const sent = await failed;
    assert.ok(!sent.ok && sent.mayHaveArrived === true);
    assert.match(sent.failure, reason);
    service.respond = respond;
    assert.deepEqual(await service.push(), { ok: true });
  };
  service.respond = () => service.sockets[0]?.destroy();
  await recover(service.push(), /closed the connection/);

  service.respond = () => undefined;
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const unanswered = service.push();
  await new Promise((resolve) => (service.respond = resolve));
  t.mock.timers.tick(15_000);
  t.mock.timers.reset();
  await recover(unanswered, /does not answer in time/);
  await eventually(() => assert.equal(service.sockets.length, 3));
});

test("a push in a warning's last second has a lifetime, and Microsoft's reason is quoted", async () => {
  await using service = await openPushService();
  service.respond = (response, { headers }) =>
    response.writeHead(400, { 'X-WNS-Error-Description': `Ttl ${String(headers['ttl'])} is not wanted` }).end();
  assert.match(JSON.stringify(await service.push()), /answers 400: Ttl 1 is not wanted/);
});

test('the address guard and the certificate check also apply to HTTP/2', async () => {
  await using forbidden = await openPushService({ allowed: '127.0.0.2' });
  for (const host of [HOST, '127.0.0.1'])
    assert.match(JSON.stringify(await forbidden.push(0, host)), /private network/);
  await using service = await openPushService();
  assert.match(JSON.stringify(await service.push(0, 'other.example')), /certificate .* is not valid/);
  assert.deepEqual([forbidden.sockets.length, service.texts], [0, []]);
});
