import { connect, constants, type ClientHttp2Session, type IncomingHttpHeaders, type Settings } from 'node:http2';
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { ConnectError } from './guarded-connector.ts';

/** What servers are advised to allow at least (RFC 9113, section 6.5.2). More requests get another connection. */
const REQUESTS_PER_CONNECTION = 100;
const MAX_CONNECTIONS = 8;
const SETTINGS_TIMEOUT_MS = 5000;
/** Short, because a router may forget an idle connection without telling either end. */
const IDLE_MS = 10_000;
/** How long a server that offered only HTTP/1.1 is not asked again. */
const WITHOUT_HTTP2_MS = 3_600_000;
/** A server that closes a connection in order refuses the requests that it has not begun. */
const MAX_REFUSALS = 3;

export interface Http2Request {
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | Buffer;
  readonly signal: AbortSignal;
  /** A longer response body is cut off after about this many bytes. */
  readonly maxReplyBytes: number;
}

export interface RawResponse {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

interface Connection {
  /** Undefined if the server does not speak HTTP/2. */
  readonly session: Promise<ClientHttp2Session | undefined>;
  /** Takes no more requests, and closes once the present ones have ended. */
  readonly retire: () => void;
  requests: number;
  limit: number;
}

/** Posts thousands of requests over a few connections, where HTTP/1.1 needs a handshake for each one in flight. */
export class Http2Connections {
  readonly #connect: (url: URL) => Promise<Socket>;
  /** By origin: the connections that take new requests. */
  readonly #usable = new Map<string, Set<Connection>>();
  readonly #sessions = new Set<ClientHttp2Session>();
  readonly #withoutHttp2UntilMs = new Map<string, number>();

  /** @param connectTls must offer both versions of HTTP */
  constructor(connectTls: (url: URL) => Promise<Socket>) {
    this.#connect = connectTls;
  }

  /** Returns undefined, having sent nothing, if the server does not speak HTTP/2. */
  async post(url: URL, request: Http2Request): Promise<RawResponse | undefined> {
    if (url.protocol !== 'https:' || performance.now() < (this.#withoutHttp2UntilMs.get(url.origin) ?? 0))
      return undefined;
    for (let refusals = 0; refusals <= MAX_REFUSALS; refusals += 1) {
      let connection = this.#reserve(url);
      try {
        await connection.session;
        // A new connection's limit was a guess until now.
        if (connection.requests > connection.limit) {
          connection.requests -= 1;
          connection = this.#reserve(url);
        }
        const session = await connection.session;
        if (session === undefined) return undefined;
        const response = session.closed || session.destroyed ? 'refused' : await exchange(session, url, request);
        if (response !== 'refused') return response;
      } finally {
        connection.requests -= 1;
        // The connection may be dead, so the next request gets a new one.
        if (request.signal.aborted) connection.retire();
      }
    }
    throw new Error('the server refuses the request');
  }

  close(): void {
    for (const session of this.#sessions) session.destroy();
  }

  #reserve(url: URL): Connection {
    const connection = this.#choose(url);
    connection.requests += 1;
    return connection;
  }

  #choose(url: URL): Connection {
    const usable = this.#usable.get(url.origin) ?? new Set();
    this.#usable.set(url.origin, usable);
    for (const connection of usable) if (connection.requests < connection.limit) return connection;
    if (usable.size >= MAX_CONNECTIONS) return [...usable].reduce((a, b) => (b.requests < a.requests ? b : a));
    const retire = (): void => {
      if (usable.delete(connection)) connection.session.then((session) => session?.close(), retire);
    };
    const connection: Connection = {
      session: this.#open(url, retire, (limit) => (connection.limit = Math.min(limit, REQUESTS_PER_CONNECTION))),
      retire,
      requests: 0,
      limit: Math.min(REQUESTS_PER_CONNECTION, ...[...usable].map(({ limit }) => limit)),
    };
    connection.session.then((session) => session ?? retire(), retire);
    usable.add(connection);
    return connection;
  }

  async #open(
    url: URL,
    retire: () => void,
    setLimit: (limit: number) => void,
  ): Promise<ClientHttp2Session | undefined> {
    const socket = await this.#connect(url);
    if (!(socket instanceof TLSSocket) || socket.alpnProtocol !== 'h2') {
      socket.destroy();
      this.#withoutHttp2UntilMs.set(url.origin, performance.now() + WITHOUT_HTTP2_MS);
      return undefined;
    }
    const session = connect(url.origin, { createConnection: () => socket, settings: { enablePush: false } });
    this.#sessions.add(session);
    session.setTimeout(IDLE_MS, retire);
    session.on('remoteSettings', ({ maxConcurrentStreams = Infinity }: Settings) => setLimit(maxConcurrentStreams));
    session.on('goaway', retire).on('error', retire);
    session.on('close', () => {
      retire();
      this.#sessions.delete(session);
    });
    await waitForSettings(session);
    return session;
  }
}

/** The server may allow a single request at a time, and refuses those that exceed a limit that has not arrived yet. */
function waitForSettings(session: ClientHttp2Session): Promise<void> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => session.destroy(), SETTINGS_TIMEOUT_MS);
    session.once('remoteSettings', () => {
      clearTimeout(timer);
      resolve();
    });
    session.once('close', () => {
      clearTimeout(timer);
      reject(new ConnectError(new Error('the server sent no HTTP/2 settings')));
    });
  });
}

function exchange(
  session: ClientHttp2Session,
  { pathname, search }: URL,
  { headers, body, signal, maxReplyBytes }: Http2Request,
): Promise<RawResponse | 'refused'> {
  return new Promise((resolve, reject) => {
    const stream = session.request({
      ...headers,
      ':method': 'POST',
      ':path': pathname + search,
      'content-length': Buffer.byteLength(body),
    });
    const chunks: Buffer[] = [];
    let bytes = 0;
    let head: IncomingHttpHeaders | undefined;
    const finish = (): void => {
      if (head !== undefined)
        resolve({ status: Number(head[':status']), headers: head, text: Buffer.concat(chunks).toString() });
      else if (stream.rstCode === constants.NGHTTP2_REFUSED_STREAM) resolve('refused');
      else reject(new Error('no response'));
    };
    signal.addEventListener('abort', () => {
      finish();
      stream.destroy();
    });
    stream.on('response', (received) => (head = received));
    stream.on('data', (chunk: Buffer) => {
      chunks.push(chunk);
      if ((bytes += chunk.length) > maxReplyBytes) stream.close(constants.NGHTTP2_CANCEL);
    });
    stream.on('error', finish).on('close', finish).end(body);
  });
}
