import { constants, deflateRawSync } from 'node:zlib';

const FINAL_TEXT = 0x81;
const FINAL_BINARY = 0x82;
const COMPRESSED = 0x40;
/** The empty block that ends a flush, which RFC 7692 leaves out. */
const FLUSH_BYTES = 4;

/** A message for any number of sockets. It is framed, and compressed, at most once. */
export class WebSocketMessage {
  readonly #text: string;
  readonly #opcode: number;
  readonly #isCompressed: boolean;
  #plain: Buffer | undefined;
  #compressed: Buffer | undefined;

  constructor(text: string, isBinary: boolean, isCompressed: boolean) {
    this.#text = text;
    this.#opcode = isBinary ? FINAL_BINARY : FINAL_TEXT;
    this.#isCompressed = isCompressed;
  }

  frameFor(canInflate: boolean): Buffer {
    if (!canInflate || !this.#isCompressed) return (this.#plain ??= encodeFrame(this.#opcode, Buffer.from(this.#text)));
    return (this.#compressed ??= encodeFrame(this.#opcode | COMPRESSED, deflate(this.#text)));
  }
}

const deflate = (text: string): Buffer =>
  deflateRawSync(text, { finishFlush: constants.Z_SYNC_FLUSH }).subarray(0, -FLUSH_BYTES);

/** A single unmasked server frame (RFC 6455 section 5.2). */
function encodeFrame(firstByte: number, payload: Buffer): Buffer {
  const { length } = payload;
  if (length < 126) return Buffer.concat([Buffer.from([firstByte, length]), payload]);
  const isShort = length < 65_536;
  const head = Buffer.alloc(isShort ? 4 : 10);
  head.set([firstByte, isShort ? 126 : 127]);
  if (isShort) head.writeUInt16BE(length, 2);
  else head.writeBigUInt64BE(BigInt(length), 2);
  return Buffer.concat([head, payload]);
}
