/**
 * Collects a request body of bounded size. uWebSockets reuses each chunk's memory after the callback, so chunks are
 * copied.
 */
export class BodyCollector {
  readonly #maxBytes: number;
  #chunks: Uint8Array[] = [];
  #length = 0;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  /** Returns false, and drops the collected chunks, if the body exceeds the limit. */
  add(chunk: ArrayBuffer): boolean {
    this.#length += chunk.byteLength;
    if (this.#length > this.#maxBytes) {
      this.#chunks = [];
      return false;
    }
    this.#chunks.push(new Uint8Array(chunk.slice(0)));
    return true;
  }

  /** Returns the body and releases it, so that a delayed response does not retain it. */
  take(): Uint8Array {
    const chunks = this.#chunks;
    this.#chunks = [];
    const [only] = chunks;
    if (only !== undefined && chunks.length === 1) return only;
    const all = new Uint8Array(this.#length);
    let at = 0;
    for (const chunk of chunks) {
      all.set(chunk, at);
      at += chunk.length;
    }
    return all;
  }
}
