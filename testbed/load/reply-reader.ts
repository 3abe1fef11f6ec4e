export interface HttpReply {
  readonly status: number;
  readonly body: string;
  readonly retryAfterS?: number;
}

const HEAD_END = '\r\n\r\n';
const STATUS = /^HTTP\/1\.1 (\d{3}) /;
const CONTENT_LENGTH = /\r\ncontent-length: *(\d+)\r\n/i;
const RETRY_AFTER = /\r\nretry-after: *(\d+)\r\n/i;

/** Parses the responses on a connection with one request in flight. */
export class HttpResponseParser {
  #text = '';

  /** Returns undefined until the response is complete. Throws on malformed or surplus bytes. */
  read(chunk: Buffer): HttpReply | undefined {
    this.#text += chunk.toString('latin1');
    const headEnd = this.#text.indexOf(HEAD_END);
    if (headEnd < 0) return undefined;
    const status = STATUS.exec(this.#text)?.[1];
    const length = status === '204' ? '0' : CONTENT_LENGTH.exec(this.#text.slice(0, headEnd + 2))?.[1];
    if (status === undefined || length === undefined) throw new Error('not an HTTP/1.1 reply with a Content-Length');
    const bodyStart = headEnd + HEAD_END.length;
    const end = bodyStart + Number(length);
    if (this.#text.length < end) return undefined;
    if (this.#text.length > end) throw new Error('more bytes than one reply');
    const body = this.#text.slice(bodyStart);
    const retryAfter = status.startsWith('2') ? undefined : RETRY_AFTER.exec(this.#text.slice(0, headEnd + 2))?.[1];
    this.#text = '';
    return { status: Number(status), body, ...(retryAfter !== undefined && { retryAfterS: Number(retryAfter) }) };
  }
}
