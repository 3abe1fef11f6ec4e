import assert from 'node:assert/strict';
import { once } from 'node:events';
import { copyFile, readFile } from 'node:fs/promises';
import { connect, createServer, type Socket } from 'node:net';
import { test } from 'node:test';
import { connect as connectTls } from 'node:tls';
import { Gauge, Registry } from 'prom-client';
import { AdminServer } from '../../../platform/http/admin-server.ts';
import { MutualTlsProxy } from '../../../platform/http/mutual-tls-proxy.ts';
import { FallbackHttpApp } from '../../../platform/http/portable/app.ts';
import { ServiceCertificate } from '../../../platform/http/service-certificate.ts';
import { createTlsProxy } from '../../../platform/http/tls-proxy.ts';
import { onWebSocketUpgrade } from '../../../platform/http/websocket-upgrade.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { createServer as createApiServer } from '../../../services/api/http/create-server.ts';
import { exchange, openConnection } from '../../../testbed/protocol/raw-http.ts';
import { openCertificates } from '../../support/certificates.ts';
import { eventually } from '../../support/eventually.ts';

const log = createLogger('test', 'silent');
const host = '127.0.0.1';

const head = (line: string, ...fields: readonly string[]): Buffer =>
  Buffer.from([`${line} HTTP/1.1`, `Host: ${host}`, ...fields, '', ''].join('\r\n'));

test('an unknown method that is pipelined ends the connection after the earlier response', async (t) => {
  const port = await findFreePort();
  const app = new FallbackHttpApp().any('/*', (response) => response.end('served'));
  t.after(() => app.close());
  await new Promise((resolve) => app.listen(host, port, 1, resolve));
  using connection = await openConnection(port);
  await connection.write(Buffer.concat([head('GET /'), head('BREW /')]));
  assert.equal((await connection.read())?.body, 'served');
  assert.equal(await connection.read(), undefined);
});

test('the API answers a stalled body with 408 after its request timeout', { timeout: 20_000 }, async () => {
  await using server = createApiServer(log, 100);
  const port = await findFreePort();
  await server.listen({ host, port });
  const stalled = head('POST /', 'Content-Type: application/json', 'Content-Length: 10');
  assert.equal((await exchange(port, stalled)).status, 408);
});

test('an upgrade whose body is announced after more headers than Node keeps is not accepted', async () => {
  await using server = createApiServer(log);
  let upgrades = 0;
  onWebSocketUpgrade(server.server, (_request, socket) => {
    upgrades += 1;
    socket.destroy();
  });
  const port = await findFreePort();
  await server.listen({ host, port });
  using connection = await openConnection(port);
  const filler = Array.from({ length: 2100 }, () => 'a:');
  await connection.write(head('GET /', 'Connection: Upgrade', 'Upgrade: websocket', ...filler, 'Content-Length: 10'));
  await connection.untilEnded();
  assert.equal(upgrades, 0);
});

test('a gauge that cannot be read fails the scrape, and not the process', async (t) => {
  const registry = new Registry();
  registry.registerMetric(
    new Gauge({ name: 'broken', help: 'Throws.', registers: [], collect: () => assert.fail('no value') }),
  );
  const port = await findFreePort();
  const server = new AdminServer({ host, port, setting: 'PORT', registry, unready: () => [] });
  t.after(() => server.close());
  await server.listen();
  const reply = await fetch(`http://${host}:${port}/metrics`);
  assert.equal(reply.status, 500);
  assert.match(await reply.text(), /no value/);
});

test('a TLS proxy closes a stalled handshake, and a client that stays after the upstream has closed', async (t) => {
  await using certificates = await openCertificates();
  await certificates.issue('proxy');
  const [cert, key, ca] = await Promise.all(
    ['proxy.pem', 'proxy.key', 'ca.pem'].map((name) => readFile(certificates.path(name))),
  );
  const upstreamPort = await findFreePort();
  await using upstream = createServer((socket) => socket.end('bye'));
  await once(upstream.listen(upstreamPort, host), 'listening');
  const clients: Socket[] = [];
  t.after(() => clients.forEach((client) => client.destroy()));

  for (const [options, open] of [
    [{ handshakeTimeout: 50 }, (port: number) => connect({ host, port, allowHalfOpen: true })],
    [{}, (port: number) => connectTls({ host, ca, socket: connect({ host, port, allowHalfOpen: true }) })],
  ] as const) {
    const port = await findFreePort();
    const proxy = createTlsProxy({ cert, key, ...options }, () => connect(upstreamPort, host));
    t.after(() => proxy.close());
    await once(proxy.listen(port, host), 'listening');
    clients.push(open(port).resume());
    const [accepted] = (await once(proxy, 'connection')) as [Socket];
    await eventually(() => assert.equal(accepted.destroyed, true));
  }
});

test(
  'a client that stalls in its handshake does not hold up the shutdown of a service',
  { timeout: 20_000 },
  async () => {
    await using certificates = await openCertificates();
    await certificates.issue('tls');
    for (const name of ['tls', 'ca'])
      await copyFile(certificates.path(`${name}.pem`), certificates.path(`${name}.crt`));
    const certificate = new ServiceCertificate(certificates.path('.'), log);
    const proxy = new MutualTlsProxy(certificate, { host, port: await findFreePort() });
    const port = await findFreePort();
    await proxy.listen({ host, port, setting: 'PORT' });
    using stalled = await openConnection(port);
    // Connections are accepted in order, so the stalled one is accepted once a later one has its handshake.
    const later = connectTls({ host, port, ...certificate.current }).on('error', () => undefined);
    await once(later, 'secureConnect');
    later.destroy();
    await proxy.close();
    await stalled.untilEnded();
  },
);
