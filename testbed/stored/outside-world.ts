import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { connect, type AddressInfo } from 'node:net';
import { pipeline, type Duplex } from 'node:stream';
import { text } from 'node:stream/consumers';

export interface ReceivedRequest {
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  /** Base64. */
  readonly body: string;
}

/** Satisfies a webhook, Telegram, a Shelly relay and Google's token service. */
const SUCCESS = JSON.stringify({
  ok: true,
  result: { message_id: 1 },
  ison: false,
  access_token: 'a',
  expires_in: 3599,
});

/**
 * Stands for every server that a recorded installation sends to. It is also a proxy whose tunnels all lead to itself,
 * because the stored addresses have the port that it had during the recording.
 */
export class OutsideWorld implements AsyncDisposable {
  readonly requests: ReceivedRequest[] = [];
  /** Requests for these paths are told to come back in an hour. */
  down: RegExp | undefined;
  readonly #tunnels = new Set<Duplex>();
  readonly #server = createServer((request, response) => {
    this.#answer(request, response).catch(() => response.destroy());
  }).on('connect', (_request, socket) => {
    this.#tunnels.add(socket);
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    pipeline(socket, connect(this.port, '127.0.0.1'), socket, () => this.#tunnels.delete(socket));
  });

  async start(port = 0): Promise<this> {
    await once(this.#server.listen(port, '127.0.0.1'), 'listening');
    return this;
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  get url(): string {
    return `http://127.0.0.1:${this.port}`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const socket of this.#tunnels) socket.destroy();
    this.#server.closeAllConnections();
    await new Promise((resolve) => this.#server.close(resolve));
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const path = request.url ?? '';
    const headers = Object.fromEntries(Object.entries(request.headers).map(([name, value]) => [name, String(value)]));
    this.requests.push({ path, headers, body: await text(request.setEncoding('base64')) });
    if (this.down?.test(path) === true) response.writeHead(503, { 'retry-after': '3600' }).end();
    else if (path.startsWith('/relay/') && headers['authorization'] === undefined)
      response.writeHead(401, { 'www-authenticate': 'Basic realm="shelly1"' }).end();
    else response.writeHead(200, { 'content-type': 'application/json' }).end(SUCCESS);
  }
}
