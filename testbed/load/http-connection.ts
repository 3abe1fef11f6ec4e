import { connect, type Socket } from 'node:net';
import { once } from 'node:events';
import { canBindLocalAddress, localAddressOf } from '../../firmware-sim/transport/local-address.ts';
import { HttpResponseParser, type HttpReply } from './reply-reader.ts';

export interface LoadConnectionCallbacks {
  /** Returns the next request; `later` idles until `resume`, and undefined closes the connection. */
  readonly next: () => Buffer | 'later' | undefined;
  readonly replied: (reply: HttpReply, sentAtMs: number, nowMs: number) => void;
  /** The connection ended with a request in flight. */
  readonly broken?: (reason: string) => void;
  readonly ended?: () => void;
}

export interface LoadConnection {
  open(): Promise<void>;
  /** Sends the next request, if there is one and the connection is free. */
  resume(): void;
  abort(reason: string): void;
}

/** Creates the connection with this index. */
export type Connect = (index: number, events: LoadConnectionCallbacks) => LoadConnection;

export function overHttp(port: number) {
  const canBind = canBindLocalAddress(new URL('http://127.0.0.1'), process.platform);
  return (index: number, events: LoadConnectionCallbacks) =>
    new HttpLoadConnection({ port, localAddress: canBind ? localAddressOf(index) : undefined }, events);
}

/** Larger than any ingest response, so that each arrives in one read. */
const READ_BUFFER_BYTES = 16_384;

export interface LoadTarget {
  readonly port: number;
  /** Source address. Rate limits apply per address, so a fleet needs many. */
  readonly localAddress: string | undefined;
}

/** Low-overhead keep-alive HTTP connection with one request in flight. */
export class HttpLoadConnection implements LoadConnection {
  readonly #socket: Socket;
  readonly #events: LoadConnectionCallbacks;
  readonly #reader = new HttpResponseParser();
  #sentAtMs = 0;
  #waiting = false;
  #ended = false;

  constructor({ port, localAddress }: LoadTarget, events: LoadConnectionCallbacks) {
    this.#events = events;
    this.#socket = connect({
      host: '127.0.0.1',
      port,
      ...(localAddress !== undefined && { localAddress }),
      noDelay: true,
      onread: {
        buffer: Buffer.allocUnsafe(READ_BUFFER_BYTES),
        callback: (length, buffer) => {
          this.#receive(Buffer.from(buffer.buffer, buffer.byteOffset, length));
          return true;
        },
      },
    });
  }

  async open(): Promise<void> {
    await once(this.#socket, 'connect');
    this.#socket.on('error', (error) => this.#end(error.message));
    this.#socket.on('close', () => this.#end('the connection was closed'));
  }

  get isIdle(): boolean {
    return !this.#waiting && !this.#ended;
  }

  resume(): void {
    if (this.isIdle) this.#send();
  }

  abort(reason: string): void {
    this.#end(reason);
  }

  #send(): void {
    const request = this.#events.next();
    if (request === 'later') return;
    if (request === undefined) {
      this.#end('');
      return;
    }
    this.#waiting = true;
    this.#sentAtMs = performance.now();
    this.#socket.write(request);
  }

  #receive(chunk: Buffer): void {
    if (this.#ended) return;
    let reply: HttpReply | undefined;
    try {
      reply = this.#reader.read(chunk);
    } catch (error) {
      this.#end(error instanceof Error ? error.message : String(error));
      return;
    }
    if (reply === undefined) return;
    if (!this.#waiting) {
      this.#end('a reply without a request');
      return;
    }
    this.#waiting = false;
    this.#events.replied(reply, this.#sentAtMs, performance.now());
    this.#send();
  }

  #end(reason: string): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#socket.destroy();
    if (this.#waiting) this.#events.broken?.(reason);
    this.#events.ended?.();
  }
}
