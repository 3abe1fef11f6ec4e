const HEAD_END = Buffer.from('\r\n\r\n');

/** Tracks the frame boundaries in one direction of a WebSocket (RFC 6455), so that the relay can insert a frame. */
export class FrameBoundaryTracker {
  /** Last bytes of the handshake, used to detect its end; undefined once frames have started. */
  #head: Buffer | undefined;
  #frameHead = Buffer.alloc(0);
  #payloadLeft = 0;

  /** A server's bytes start with its handshake response, a client's with a frame. */
  constructor(sender: 'server' | 'client' = 'server') {
    this.#head = sender === 'server' ? Buffer.alloc(0) : undefined;
  }

  /** Whether the next byte begins a frame. */
  get isBetweenFrames(): boolean {
    return this.#head === undefined && this.#payloadLeft === 0 && this.#frameHead.length === 0;
  }

  /**
   * Consumes a chunk.
   * @returns the offset at which the first frame ends; undefined if none ends in this chunk
   */
  push(chunk: Buffer): number | undefined {
    let at = this.#head === undefined ? 0 : this.#skipHead(chunk, this.#head);
    let firstEnd = at > 0 && at <= chunk.length && this.isBetweenFrames ? at : undefined;
    while (at < chunk.length) {
      if (this.#payloadLeft > 0) {
        const taken = Math.min(this.#payloadLeft, chunk.length - at);
        this.#payloadLeft -= taken;
        at += taken;
      } else {
        this.#frameHead = Buffer.concat([this.#frameHead, chunk.subarray(at, at + 1)]);
        at += 1;
        const length = payloadLength(this.#frameHead);
        if (length === undefined) continue;
        this.#frameHead = Buffer.alloc(0);
        this.#payloadLeft = length;
      }
      if (firstEnd === undefined && this.isBetweenFrames) firstEnd = at;
    }
    return firstEnd;
  }

  /** Returns the offset of the first frame, or the chunk's length if the handshake continues. */
  #skipHead(chunk: Buffer, before: Buffer): number {
    const seen = Buffer.concat([before, chunk]);
    const end = seen.indexOf(HEAD_END);
    if (end === -1) {
      this.#head = seen.subarray(-(HEAD_END.length - 1));
      return chunk.length;
    }
    this.#head = undefined;
    return end + HEAD_END.length - before.length;
  }
}

/** Payload length including any masking key; undefined while the length field is incomplete. */
function payloadLength(head: Buffer): number | undefined {
  if (head.length < 2) return undefined;
  const short = (head[1] ?? 0) & 0x7f;
  const mask = (head[1] ?? 0) & 0x80 ? 4 : 0;
  if (short < 126) return short + mask;
  if (short === 126) return head.length < 4 ? undefined : head.readUInt16BE(2) + mask;
  return head.length < 10 ? undefined : Number(head.readBigUInt64BE(2)) + mask;
}
