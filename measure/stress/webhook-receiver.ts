import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';

/** A post to this path is received, and never answered. */
export const HANGING_PATH = '/hanging';

export class WebhookReceiver implements AsyncDisposable {
  readonly #server: Server;

  constructor(receive: (id: string, body: string, path: string) => void) {
    this.#server = createServer((request, response) => {
      const chunks: Buffer[] = [];
      request.on('data', (chunk: Buffer) => chunks.push(chunk));
      request.on('end', () => {
        receive(String(request.headers['webhook-id']), Buffer.concat(chunks).toString(), request.url ?? '');
        if (request.url !== HANGING_PATH) response.writeHead(204).end();
      });
    });
  }

  get url(): string {
    const { address, port } = this.#server.address() as AddressInfo;
    return `http://${address}:${port}`;
  }

  async start(port = 0, address = '127.0.0.1'): Promise<void> {
    await once(this.#server.listen(port, address), 'listening');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await new Promise((resolve) => this.#server.close(resolve).closeAllConnections());
  }
}
