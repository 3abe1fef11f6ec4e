import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { createServer, request } from 'node:http';
import { connect, type Socket } from 'node:net';
import { test } from 'node:test';
import { EventSource } from 'undici';
import { WebSocket } from 'ws';
import { AlertClient } from '../../../clients/js/src/index.ts';
import { startAlertStream } from '../../support/alert-stream.ts';
import { eventually } from '../../support/eventually.ts';

/** As nginx and others stand before a broadcaster: while it is away they answer 502. */
class Proxy implements AsyncDisposable {
  readonly refused = { requests: 0, sockets: 0 };
  readonly #server = createServer();
  readonly #sockets = new Set<Socket>();
  #isAway = false;

  static async open(behindPort: number): Promise<Proxy> {
    const proxy = new Proxy();
    const server = proxy.#server;
    server.on('connection', (socket: Socket) => {
      proxy.#sockets.add(socket);
      socket.on('error', () => undefined).once('close', () => proxy.#sockets.delete(socket));
    });
    server.on('request', ({ url, headers }, response) => {
      if (proxy.#isAway) {
        proxy.refused.requests += 1;
        response.writeHead(502).end();
        return;
      }
      const asked = request({ port: behindPort, path: url, headers }, (reply) => {
        response.writeHead(reply.statusCode ?? 500, reply.headers);
        reply.on('error', () => undefined).pipe(response);
      });
      asked.on('error', () => response.destroy()).end();
      response.once('close', () => asked.destroy());
    });
    server.on('upgrade', ({ rawHeaders, url }, socket: Socket, head: Buffer) => {
      if (proxy.#isAway) {
        proxy.refused.sockets += 1;
        socket.end('HTTP/1.1 502 Bad Gateway\r\nContent-Length: 0\r\nConnection: close\r\n\r\n');
        return;
      }
      const behind = connect(behindPort, '127.0.0.1');
      const fields = rawHeaders.map((text, index) => text + (index % 2 === 0 ? ': ' : '\r\n')).join('');
      behind.write(`GET ${url ?? '/'} HTTP/1.1\r\n${fields}\r\n`);
      behind.write(head);
      behind.on('error', () => socket.destroy()).pipe(socket);
      socket.once('close', () => behind.destroy()).pipe(behind);
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    return proxy;
  }

  get host(): string {
    const address = this.#server.address();
    assert.ok(address !== null && typeof address === 'object');
    return `127.0.0.1:${address.port}`;
  }

  set isAway(isAway: boolean) {
    this.#isAway = isAway;
    if (isAway) for (const socket of this.#sockets) socket.destroy();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.isAway = true;
    await new Promise((resolve) => this.#server.close(resolve));
  }
}

/** The one of docs/alerts.md. */
async function runSample(host: string, tell: (headline: string) => void): Promise<Disposable> {
  const page = await readFile('docs/alerts.md', 'utf8');
  const sample = /^```js\n((?:(?!```).)*EventSource.*?)^```$/ms.exec(page)?.[1] ?? '';
  const opened = new Set<EventSource>();
  class KeptSource extends EventSource {
    constructor(url: string) {
      super(url);
      opened.add(this);
    }
  }
  // oxlint-disable-next-line typescript/no-implied-eval -- a page runs it like this
  const run = new Function('EventSource', 'console', sample.replace('127.0.0.1:8081', host)) as (
    source: typeof KeptSource,
    console: { log: typeof tell },
  ) => void;
  run(KeptSource, { log: tell });
  return {
    [Symbol.dispose]: () => {
      for (const each of opened) each.close();
    },
  };
}

test('after a 502 of a proxy the sample for EventSource and the client come back, and miss nothing', async () => {
  await using platform = await startAlertStream();
  await using proxy = await Proxy.open(platform.broadcaster.port);
  const told = { sample: [] as string[], client: [] as string[] };
  using _sample = await runSample(proxy.host, (headline) => told.sample.push(headline));
  const client = new AlertClient({ url: `ws://${proxy.host}/ws/alerts`, WebSocket });
  client.on('alert', ({ headline }) => told.client.push(headline));
  try {
    const raise = (headline: string) =>
      platform.log.append('raised', { subject: headline, headline, status: 'Actual' });
    await eventually(async () => {
      assert.equal(client.state, 'live');
      assert.equal(await platform.broadcaster.metric('sse_connections'), 1);
    });
    await raise('before');
    await eventually(() => assert.deepEqual(told, { sample: ['before'], client: ['before'] }));
    proxy.isAway = true;
    await eventually(() =>
      assert.ok(Math.min(proxy.refused.requests, proxy.refused.sockets) > 0, 'not both have come back'),
    );
    await raise('meanwhile');
    proxy.isAway = false;
    const all = ['before', 'meanwhile'];
    await eventually(() => assert.deepEqual(told, { sample: all, client: all }));
  } finally {
    client.close();
  }
});
