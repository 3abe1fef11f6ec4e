import type { Socket } from 'node:net';
import type { WebSocket as Connection } from 'ws';
import type { WebSocket, WebSocketBehavior } from '../server-types.ts';
import type { PubSubTopics } from './topics.ts';

const SENT = 1;
const DROPPED = 2;
const FINAL_TEXT = 0x81;
const FINAL_BINARY = 0x82;
const ABNORMAL_CLOSURE = 1006;

/** Encodes a message as a single unmasked server frame (RFC 6455 section 5.2). */
export function encodeWebSocketFrame(message: string, isBinary = false): Buffer {
  const length = Buffer.byteLength(message);
  const head = length < 126 ? 2 : length < 65_536 ? 4 : 10;
  const frame = Buffer.allocUnsafe(head + length);
  frame.writeUInt8(isBinary ? FINAL_BINARY : FINAL_TEXT, 0);
  frame.writeUInt8(head === 2 ? length : head === 4 ? 126 : 127, 1);
  if (head === 4) frame.writeUInt16BE(length, 2);
  if (head === 10) frame.writeBigUInt64BE(BigInt(length), 2);
  frame.write(message, head);
  return frame;
}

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

  constructor(behavior: WebSocketBehavior<UserData>, socket: Socket, userData: UserData, topics: PubSubTopics) {
    this.#behavior = behavior;
    this.#socket = socket;
    this.#userData = userData;
    this.#topics = topics;
  }

  open(connection: Connection): void {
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

  send(message: string, isBinary = false): number {
    return this.write(encodeWebSocketFrame(message, isBinary));
  }

  write(frame: Buffer): number {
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
    this.#socket.write(frame, this.#onWritten);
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
