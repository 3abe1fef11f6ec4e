const LENGTH_16 = 126;
const LENGTH_64 = 127;
const TEXT = 1;

/** Minimal parser for a server's WebSocket frames (RFC 6455 section 5), for load generation. */
export class FrameReader {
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
