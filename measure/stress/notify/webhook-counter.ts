import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { z } from 'zod';

const postSchema = z.object({ data: z.object({ alert: z.object({ began_at: z.string() }) }) });

/** A webhook receiver that counts notifications by id and records their arrival times. */
export class WebhookCounter implements AsyncDisposable {
  readonly #times = new Map<string, { readonly text: string; readonly atMs: number }>();
  #doubled = 0;
  #port = 0;
  readonly #server = createServer((request, response) => {
    const chunks: Buffer[] = [];
    request.on('data', (chunk: Buffer) => chunks.push(chunk));
    request.on('end', () => {
      response.writeHead(204).end();
      const id = String(request.headers['webhook-id']);
      if (this.#times.has(id)) this.#doubled += 1;
      else
        this.#times.set(id, {
          text: Buffer.concat(chunks).toString(),
          atMs: performance.timeOrigin + performance.now(),
        });
    });
  });

  get url(): string {
    return `http://127.0.0.1:${this.#port}`;
  }

  get messages(): number {
    return this.#times.size;
  }

  get doubled(): number {
    return this.#doubled;
  }

  /** Milliseconds from each alert's start to its notification, sorted ascending. */
  latencies(): readonly number[] {
    const latencies = [...this.#times.values()].map(
      ({ text, atMs }) => atMs - Date.parse(postSchema.parse(JSON.parse(text)).data.alert.began_at),
    );
    return latencies.sort((a, b) => a - b);
  }

  async start(): Promise<this> {
    this.#server.listen(0, '127.0.0.1');
    await once(this.#server, 'listening');
    this.#port = (this.#server.address() as AddressInfo).port;
    return this;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    await new Promise<void>((resolve) => this.#server.close(() => resolve()));
  }
}
