import type { IncomingMessage, ServerResponse } from 'node:http';
import type { HttpResponse, UpgradeContext } from '../server-types.ts';
import { PendingUpgrade } from './pending-upgrade.ts';

const EMPTY_CHUNK = new ArrayBuffer(0);

export class FallbackHttpResponse implements HttpResponse {
  readonly #request: IncomingMessage;
  readonly #response: ServerResponse;
  readonly #abortHandlers: (() => void)[] = [];
  #status = '200 OK';
  readonly #fields: string[] = [];
  #isFinished = false;
  #isLast = false;

  constructor(request: IncomingMessage, response: ServerResponse) {
    this.#request = request;
    this.#response = response;
    response.once('close', () => {
      if (this.#isFinished) return;
      this.#isFinished = true;
      for (const handler of this.#abortHandlers) handler();
    });
  }

  /** Whether the response has ended or the client has disconnected. */
  get isFinished(): boolean {
    return this.#isFinished;
  }

  /** Whether this response closes the connection. */
  get isLast(): boolean {
    return this.#isLast;
  }

  cork(callback: () => void): this {
    callback();
    return this;
  }

  writeStatus(status: string): this {
    this.#status = status;
    return this;
  }

  writeHeader(name: string, value: string): this {
    this.#fields.push(name, value);
    return this;
  }

  write(chunk: string): boolean {
    if (!this.#response.headersSent) this.#writeHead([]);
    return this.#response.write(chunk);
  }

  end(body: string | Uint8Array = '', closeConnection = false): this {
    this.#isFinished = true;
    if (this.#response.headersSent) {
      this.#response.end(body);
      return this;
    }
    this.#isLast = closeConnection;
    const length = typeof body === 'string' ? Buffer.byteLength(body) : body.length;
    this.#writeHead(['Content-Length', String(length), ...(closeConnection ? ['Connection', 'close'] : [])]);
    this.#response.end(body);
    return this;
  }

  endWithoutBody(_reportedContentLength?: number, closeConnection = false): this {
    this.#isFinished = true;
    this.#isLast = closeConnection;
    this.#writeHead(closeConnection ? ['Connection', 'close'] : []);
    this.#response.end();
    return this;
  }

  close(): this {
    this.#request.socket.destroy();
    return this;
  }

  onData(handler: (chunk: ArrayBuffer, isLast: boolean) => void): this {
    this.#request.on('data', (chunk: Buffer) => handler(new Uint8Array(chunk).buffer, false));
    this.#request.once('end', () => handler(EMPTY_CHUNK, true));
    return this;
  }

  onAborted(handler: () => void): this {
    this.#abortHandlers.push(handler);
    return this;
  }

  onWritable(handler: (offset: number) => boolean): this {
    this.#response.on('drain', () => handler(0));
    return this;
  }

  getRemoteAddressAsText(): ArrayBuffer {
    return new Uint8Array(Buffer.from(this.#request.socket.remoteAddress ?? '')).buffer;
  }

  upgrade(userData: unknown, _key: string, protocol: string, _extensions: string, context: UpgradeContext): void {
    if (!(context instanceof PendingUpgrade)) throw new Error('this context is of another server');
    this.#isFinished = true;
    context.accept(userData, protocol);
  }

  #writeHead(extra: readonly string[]): void {
    const space = this.#status.indexOf(' ');
    const [code, reason] = [Number(this.#status.slice(0, space)), this.#status.slice(space + 1)];
    this.#response.writeHead(code, reason, [...this.#fields, ...extra]);
  }
}
