/** The framing of PostgreSQL's wire protocol: https://www.postgresql.org/docs/18/protocol-message-formats.html */

/** PostgreSQL's own limits. It ends the session of a client that exceeds them, and PGlite has only one session. */
const SMALL_MESSAGE_BYTES = 10_000;
const LARGE_MESSAGE_BYTES = 2 ** 30 - 2;
/** Query, FunctionCall, Parse, Bind and CopyData. */
const LARGE_TYPES = 'QFPBd';
/** Close, Describe, Execute, Flush, Sync, Terminate, CopyDone and CopyFail. */
const SMALL_TYPES = 'CDEHSXcf';

const LENGTH_BYTES = 4;
const PROTOCOL_MAJOR = 3;
const CANCEL_REQUEST = 80_877_102;
const SSL_REQUEST = 80_877_103;
const GSS_ENCRYPTION_REQUEST = 80_877_104;

export interface FrontendMessage {
  /** The letter of a message after the login, or `startup`, `encryption`, `cancel` or `invalid`. */
  readonly type: string;
  /** The whole message, with its type and length. */
  readonly bytes: Buffer;
}

/** @param type empty for a startup packet */
export function encodeMessage(type: string, body = ''): Buffer {
  const message = Buffer.concat([Buffer.from(type), Buffer.alloc(LENGTH_BYTES), Buffer.from(body)]);
  message.writeInt32BE(message.length - type.length, type.length);
  return message;
}

export const encodeFatalError = (sqlState: string, message: string): Buffer =>
  encodeMessage('E', `SFATAL\0VFATAL\0C${sqlState}\0M${message}\0\0`);

/** Splits the bytes of one connection into messages. */
export class MessageReader {
  #chunks: Buffer[] = [];
  /** Chunks are joined only once this many more bytes have arrived, so that a large message is copied once. */
  #missingBytes = 0;
  #hasStarted = false;

  /** Yields the messages that the chunk completes. Nothing can be read after an `invalid` one. */
  *read(chunk: Buffer): Generator<FrontendMessage, void, void> {
    this.#chunks.push(chunk);
    this.#missingBytes -= chunk.length;
    if (this.#missingBytes > 0) return;
    let bytes = this.#chunks.length === 1 ? chunk : Buffer.concat(this.#chunks);
    for (;;) {
      const size = this.#sizeOf(bytes);
      if (size === undefined) return yield { type: 'invalid', bytes };
      if (size > bytes.length) {
        this.#chunks = bytes.length === 0 ? [] : [bytes];
        this.#missingBytes = size - bytes.length;
        return;
      }
      const type = this.#hasStarted ? bytes.toString('latin1', 0, 1) : startupTypeOf(bytes);
      this.#hasStarted ||= type === 'startup';
      yield { type, bytes: bytes.subarray(0, size) };
      bytes = bytes.subarray(size);
    }
  }

  /** Returns the size of the first message, or of its header while that is incomplete. Undefined if it is invalid. */
  #sizeOf(bytes: Buffer): number | undefined {
    const typeBytes = this.#hasStarted ? 1 : 0;
    if (bytes.length < typeBytes + LENGTH_BYTES) return typeBytes + LENGTH_BYTES;
    const length = bytes.readInt32BE(typeBytes);
    if (!this.#hasStarted) return length >= 2 * LENGTH_BYTES && length <= SMALL_MESSAGE_BYTES ? length : undefined;
    return length >= LENGTH_BYTES && length <= maxLengthOf(bytes.toString('latin1', 0, 1)) ? 1 + length : undefined;
  }
}

function maxLengthOf(type: string): number {
  if (LARGE_TYPES.includes(type)) return LARGE_MESSAGE_BYTES;
  return SMALL_TYPES.includes(type) ? SMALL_MESSAGE_BYTES : 0;
}

function startupTypeOf(packet: Buffer): string {
  const code = packet.readInt32BE(LENGTH_BYTES);
  if (code === SSL_REQUEST || code === GSS_ENCRYPTION_REQUEST) return 'encryption';
  if (code === CANCEL_REQUEST) return 'cancel';
  return code >> 16 === PROTOCOL_MAJOR ? 'startup' : 'invalid';
}
