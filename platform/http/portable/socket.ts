import type { Socket } from 'node:net';
import type { WebSocket as Connection } from 'ws';
import type { WebSocket, WebSocketBehavior } from '../server-types.ts';
import { WebSocketMessage } from './message.ts';
import type { PubSubTopics } from './topics.ts';

const SENT = 1;
const DROPPED = 2;
const ABNORMAL_CLOSURE = 1006;

/**
 * Uses the ws package for reading and control frames, but frames outgoing messages itself, so that a broadcast is
 * framed once.
 */
export class FallbackWebSocket<UserData> implements WebSocket<UserData> {
  readonly #behavior: WebSocketBehavior<UserData>;
  readonly #socket: Socket;
  readonly #userData: UserData;
  readonly #topics: PubSubTopics;
  #connection: Connection | undefined;
  #lastSeenMs = performance.now();
  #isCorked = false;
  /** Backpressure was reported to the caller, which is waiting for `drain`. */
  #needsDrain = false;
  #isDropped = false;
  #isClosed = false;
  #canInflate = false;

  constructor(behavior: WebSocketBehavior<UserData>, socket: Socket, userData: UserData, topics: PubSubTopics) {
    this.#behavior = behavior;
    this.#socket = socket;
    this.#userData = userData;
    this.#topics = topics;
  }

  /** @param canInflate whether the client takes compressed messages */
  open(connection: Connection, canInflate: boolean): void {
    this.#canInflate = canInflate;
    this.#connection = connection;
    const touch = (): void => {
      this.#lastSeenMs = performance.now();
    };
    connection.on('message', (data: Buffer, isBinary) => {
      touch();
      if (!this.#isClosed) this.#behavior.message(this, new Uint8Array(data).buffer, isBinary);
    });
    connection.on('ping', () => {
      touch();
      if (!this.#isClosed) this.#behavior.ping(this);
    });
    connection.on('pong', touch);
    // Ignored: a close event always follows.
    connection.on('error', () => undefined);
    connection.on('close', (code) => this.closed(code));
    this.#behavior.open(this);
  }

  /** Runs the close handler once, whether or not the upgrade completed. */
  closed(code = ABNORMAL_CLOSURE): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#topics.leave(this);
    this.#behavior.close(this, code);
  }

  /** Pings a client after half the idle timeout, and disconnects it after the full timeout. */
  checkIdle(nowMs: number): void {
    const idleMs = nowMs - this.#lastSeenMs;
    const timeoutMs = this.#behavior.idleTimeout * 1000;
    if (idleMs > timeoutMs) this.#socket.destroy();
    else if (idleMs > timeoutMs / 2) this.#connection?.ping();
  }

  send(message: string, isBinary = false, compress = false): number {
    return this.write(new WebSocketMessage(message, isBinary, compress));
  }

  write(message: WebSocketMessage): number {
    if (this.#isClosed) return DROPPED;
    const limit = this.#behavior.maxBackpressure;
    if (this.#socket.writableLength > limit && this.#flush() > limit) {
      this.#drop();
      return DROPPED;
    }
    if (!this.#isCorked) {
      this.#isCorked = true;
      this.#socket.cork();
      process.nextTick(() => this.#flush());
    }
    this.#socket.write(message.frameFor(this.#canInflate), this.#onWritten);
    return SENT;
  }

  getBufferedAmount(): number {
    const waiting = this.#flush();
    this.#needsDrain ||= waiting > 0;
    return waiting;
  }

  end(code?: number, reason?: string): void {
    if (this.#isClosed) return;
    this.#flush();
    this.#connection?.close(code, reason);
    this.closed(code);
  }

  subscribe(topic: string): boolean {
    return !this.#isClosed && this.#topics.join(this, topic);
  }

  unsubscribe(topic: string): boolean {
    return this.#topics.leave(this, topic);
  }

  getUserData(): UserData {
    return this.#userData;
  }

  /** Flushes this tick's writes to the kernel. Returns the number of bytes still buffered. */
  #flush(): number {
    if (this.#isCorked) {
      this.#isCorked = false;
      this.#socket.uncork();
    }
    return this.#socket.writableLength;
  }

  readonly #onWritten = (): void => {
    if (!this.#needsDrain || this.#isClosed || this.#socket.writableLength > 0) return;
    this.#needsDrain = false;
    this.#behavior.drain(this);
  };

  #drop(): void {
    this.#behavior.dropped(this);
    if (this.#isDropped) return;
    this.#isDropped = true;
    // Deferred, because a broadcast may be iterating over the subscribers.
    setImmediate(() => this.#socket.destroy());
  }
}
