import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, type AddressInfo } from 'node:net';
import { test } from 'node:test';
import Fastify from 'fastify';
import { closeIdleConnectionsOnShutdown } from '../../../../services/api/http/close-connections.ts';

test(
  'shutdown finishes a running request, and waits for neither its connection nor an unused one',
  { timeout: 20_000 },
  async (t) => {
    const server = Fastify();
    closeIdleConnectionsOnShutdown(server);
    const events = new EventTarget();
    server.get('/', async () => {
      events.dispatchEvent(new Event('request'));
      await once(events, 'respond');
      return 'done';
    });
    await server.listen({ host: '127.0.0.1', port: 0 });
    const { port } = server.server.address() as AddressInfo;
    // Browsers open connections in advance, and keep used ones open.
    const [unused, busy] = [connect(port, '127.0.0.1'), connect(port, '127.0.0.1')];
    t.after(() => [unused, busy].map((socket) => socket.destroy()));
    busy.write('GET / HTTP/1.1\r\nHost: localhost\r\n\r\n');
    await once(events, 'request');
    const closed = server.close();
    await once(unused.resume(), 'close');
    events.dispatchEvent(new Event('respond'));
    assert.match(String(await once(busy, 'data')), /^HTTP\/1\.1 200 .*done$/s);
    await closed;
  },
);
