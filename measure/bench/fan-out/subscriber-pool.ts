import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { connect } from 'node:net';

const LENGTH_16 = 126;
const LENGTH_64 = 127;
const TEXT = 1;

/** Minimal parser for a server's WebSocket frames (RFC 6455 section 5), for load generation. */
class FrameReader {
  #partial: Buffer | undefined;

  /** Calls `onText` for each complete text frame. The bytes are valid only during the call. */
  read(chunk: Buffer, onText: (bytes: Buffer, start: number, end: number) => void): void {
    const bytes = this.#partial === undefined ? chunk : Buffer.concat([this.#partial, chunk]);
    this.#partial = undefined;
    let at = 0;
    while (at + 2 <= bytes.length) {
      const opcode = (bytes[at] ?? 0) & 0x0f;
      const short = (bytes[at + 1] ?? 0) & 0x7f;
      const start = at + 2 + (short === LENGTH_16 ? 2 : short === LENGTH_64 ? 8 : 0);
      if (start > bytes.length) break;
      const length =
        short === LENGTH_16
          ? bytes.readUInt16BE(at + 2)
          : short === LENGTH_64
            ? Number(bytes.readBigUInt64BE(at + 2))
            : short;
      if (start + length > bytes.length) break;
      if (opcode === TEXT) onText(bytes, start, start + length);
      at = start + length;
    }
    if (at < bytes.length) this.#partial = Buffer.from(bytes.subarray(at));
  }
}

export interface SubscriberPoolOptions {
  readonly port: number;
  readonly sockets: number;
  /** Omit it if every alert is public. */
  readonly token?: string;
  /** Message that each subscriber sends after connecting, if any. */
  readonly message: string | undefined;
}

export interface DeliveryCounts {
  /** Alerts delivered across all sockets. */
  readonly delivered: number;
  /** Per alert, in arrival order: how many sockets received it and when the last did (Unix milliseconds). */
  readonly alerts: readonly { readonly sockets: number; readonly lastAtMs: number }[];
}

/** Concurrent connection attempts; more would overflow the listen backlog. */
const CONNECT_BATCH = 50;
/** Sockets per source address, limited by ephemeral ports. */
const PER_ADDRESS = 20_000;
/** Offset of the second letter of `type`, which identifies `alert` and `live` without parsing JSON. */
const KIND_AT = '{"type":"'.length + 1;
const HEAD_END = '\r\n\r\n';

const nowMs = (): number => performance.timeOrigin + performance.now();

/** Minimal WebSocket subscribers, cheap enough that the server is the bottleneck. */
export class SubscriberPool {
  readonly #options: SubscriberPoolOptions;
  #alerts: { sockets: number; lastAtMs: number }[] = [];
  #counts: Uint32Array;
  #lives = 0;

  constructor(options: SubscriberPoolOptions) {
    this.#options = options;
    this.#counts = new Uint32Array(options.sockets);
  }

  /** Number of sockets that received the `live` message. */
  get lives(): number {
    return this.#lives;
  }

  get delivered(): number {
    return this.#alerts.reduce((sum, { sockets }) => sum + sockets, 0);
  }

  async open(): Promise<void> {
    const { sockets } = this.#options;
    for (let first = 0; first < sockets; first += CONNECT_BATCH) {
      const count = Math.min(CONNECT_BATCH, sockets - first);
      await Promise.all(Array.from({ length: count }, (_, index) => this.#connect(first + index)));
    }
  }

  /** Returns and resets the delivery counts. */
  take(): DeliveryCounts {
    const result = { delivered: this.delivered, alerts: this.#alerts };
    this.#alerts = [];
    this.#counts = new Uint32Array(this.#options.sockets);
    return result;
  }

  async #connect(index: number): Promise<void> {
    const { port, token, message } = this.#options;
    const localAddress = `127.0.0.${2 + Math.floor(index / PER_ADDRESS)}`;
    const socket = connect({ port, host: '127.0.0.1', localAddress, noDelay: true });
    socket.on('error', () => undefined);
    await once(socket, 'connect');
    socket.write(handshake(port));
    const reader = new FrameReader();
    const onText = (bytes: Buffer, start: number): void => this.#receive(index, bytes[start + KIND_AT]);
    await new Promise<void>((resolve, reject) => {
      let head = '';
      socket.once('close', () => reject(new Error(`the server ended a connection: ${head.split('\r\n')[0] ?? ''}`)));
      const onHead = (chunk: Buffer): void => {
        head += chunk.toString('latin1');
        const end = head.indexOf(HEAD_END);
        if (end < 0) return;
        socket.off('data', onHead);
        if (!head.startsWith('HTTP/1.1 101')) return reject(new Error(`the server answered ${head.split('\r\n')[0]}`));
        socket.on('data', (bytes: Buffer) => reader.read(bytes, onText));
        reader.read(Buffer.from(head.slice(end + HEAD_END.length), 'latin1'), onText);
        if (token !== undefined) socket.write(maskedText(JSON.stringify({ type: 'authenticate', token })));
        if (message !== undefined) socket.write(maskedText(message));
        resolve();
      };
      socket.on('data', onHead);
    });
  }

  #receive(index: number, kind: number | undefined): void {
    if (kind === 0x69 /* "i" of live */) this.#lives += 1;
    if (kind !== 0x6c /* "l" of alert */) return;
    const position = this.#counts[index] ?? 0;
    this.#counts[index] = position + 1;
    const alert = (this.#alerts[position] ??= { sockets: 0, lastAtMs: 0 });
    alert.sockets += 1;
    alert.lastAtMs = nowMs();
  }
}

function handshake(port: number): string {
  return [
    'GET /ws/alerts HTTP/1.1',
    `Host: 127.0.0.1:${port}`,
    'Upgrade: websocket',
    'Connection: Upgrade',
    `Sec-WebSocket-Key: ${randomBytes(16).toString('base64')}`,
    'Sec-WebSocket-Version: 13',
    HEAD_END,
  ]
    .join('\r\n')
    .replace(/(\r\n)+$/, HEAD_END);
}

/** A text frame of a client, whose mask is all zeros. */
function maskedText(text: string): Buffer {
  const content = Buffer.from(text);
  const head =
    content.length < 126
      ? Buffer.from([0x81, 0x80 | content.length])
      : Buffer.from([0x81, 0xfe, content.length >> 8, content.length & 0xff]);
  return Buffer.concat([head, Buffer.alloc(4), content]);
}
