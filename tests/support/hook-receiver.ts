import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';

export interface ReceivedPost {
  readonly method: string;
  readonly path: string;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

export interface HookReply {
  readonly status: number;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
}

/** A receiver of webhooks that keeps what comes. */
export class HookReceiver implements AsyncDisposable {
  readonly posts: ReceivedPost[] = [];
  /** What the next posts are answered, and when; 204 once there is none left. `never` keeps the sender waiting. */
  readonly replies: (HookReply | Promise<HookReply> | 'never')[] = [];
  /** Answers when `replies` is empty. */
  respond: (post: ReceivedPost) => HookReply | Promise<HookReply> = () => ({ status: 204 });
  /** Otherwise it ignores the notifier's reads of ntfy's quota, which come at times that no test controls. */
  hasQuota = false;
  readonly #server: Server;
  #port = 0;

  constructor() {
    this.#server = createServer((request, response) => {
      if (!this.hasQuota && request.url?.endsWith('/v1/account') === true) return void response.writeHead(404).end();
      const chunks: Buffer[] = [];
      request.on('data', (chunk: Buffer) => chunks.push(chunk));
      request.on('end', () => {
        const post = {
          method: request.method ?? '',
          path: request.url ?? '',
          headers: request.headers,
          body: Buffer.concat(chunks),
        };
        this.posts.push(post);
        const reply = this.replies.shift() ?? this.respond(post);
        if (reply === 'never') return;
        void Promise.resolve(reply).then(({ status, headers, body }) => response.writeHead(status, headers).end(body));
      });
    });
  }

  /** Of the receiver, without a slash at its end. */
  get url(): string {
    return `http://127.0.0.1:${this.#port}`;
  }

  get port(): number {
    return this.#port;
  }

  async start(host = '127.0.0.1', port = 0): Promise<this> {
    this.#server.listen(port, host);
    await once(this.#server, 'listening');
    this.#port = (this.#server.address() as AddressInfo).port;
    return this;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    await new Promise<void>((resolve) => this.#server.close(() => resolve()));
  }
}

/** As standardwebhooks wants them. */
export const headersOf = ({ headers }: ReceivedPost): Record<string, string> =>
  Object.fromEntries(Object.entries(headers).map(([name, value]) => [name, String(value)]));

export const jsonOf = ({ body }: ReceivedPost): Readonly<Record<string, unknown>> =>
  JSON.parse(body.toString()) as Readonly<Record<string, unknown>>;
