import type { Agent, request } from 'undici';
import type { OutboundProxy } from '../outbound-proxy.ts';
import { sendFailure, type Sent } from '../sent.ts';
import { ConnectError, createGuardedConnector, explainConnectError, openSocket } from './guarded-connector.ts';
import { classifyHttpReply, type HttpReply } from './http-reply.ts';
import { Http2Connections, type RawResponse } from './http2-connections.ts';
import { loadUndici } from './load-undici.ts';
import { ForbiddenAddressError, portOf, type SsrfGuard } from './ssrf-guard.ts';

export interface HttpPostRequest {
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | Buffer;
  /** PEM certificates to trust instead of the system's. */
  readonly ca?: string | null | undefined;
  readonly secrets?: HttpReply['secrets'];
  /** Replaces POST. Not for a multiplexed client. */
  readonly method?: 'DELETE';
}

interface HttpGetRequest extends Omit<HttpPostRequest, 'body'> {
  /** For devices whose certificate can be pinned: see `buildPinningConnector`. */
  readonly pin?: string | null | undefined;
}

const REPLY_TIMEOUT_MS = 15_000;
export const MAX_REPLY_BYTES = 65_536;

/** Posts to URLs that users have configured. Follows no redirects, and connects only where the guard allows. */
export class SsrfSafeHttpClient {
  readonly #guard: SsrfGuard;
  readonly #proxy: OutboundProxy | undefined;
  /** One agent per trusted CA and pin. */
  readonly #agents = new Map<string | undefined, Agent>();
  readonly #http2: Map<string | undefined, Http2Connections> | undefined;

  /** @param isMultiplexed whether posts use HTTP/2 where it is offered, which suits thousands at once */
  constructor(guard: SsrfGuard, proxy?: OutboundProxy, { isMultiplexed = false } = {}) {
    this.#guard = guard;
    this.#proxy = proxy;
    if (isMultiplexed) this.#http2 = new Map();
  }

  async post(posted: HttpPostRequest, classify: (reply: HttpReply) => Sent = classifyHttpReply): Promise<Sent> {
    const reply = await this.#exchange(posted, posted.body);
    return 'ok' in reply ? reply : classify(reply);
  }

  /** Returns undefined if there is no response. */
  async get(target: Omit<HttpPostRequest, 'body'>): Promise<HttpReply | undefined> {
    const reply = await this.#exchange(target, null);
    return 'ok' in reply ? undefined : reply;
  }

  /** Returns the failure if there is no response. */
  async getOrFail(target: HttpGetRequest): Promise<HttpReply | Sent> {
    return await this.#exchange(target, null);
  }

  async #exchange(
    { url, headers, ca, pin, secrets = [], method: givenMethod }: HttpGetRequest,
    body: HttpPostRequest['body'] | null,
  ): Promise<HttpReply | Sent> {
    const target = new URL(url);
    const { host, hostname } = target;
    // AbortSignal.timeout would leave a timer running for every request long after its response.
    const timeout = new AbortController();
    const { signal } = timeout;
    const timer = setTimeout(() => timeout.abort(), REPLY_TIMEOUT_MS);
    try {
      this.#guard.checkHost(hostname, portOf(target));
      const multiplexed =
        body !== null &&
        (await this.#http2For(ca ?? undefined)?.post(target, {
          headers,
          body,
          signal,
          maxReplyBytes: MAX_REPLY_BYTES,
        }));
      const method = givenMethod ?? (body === null ? 'GET' : 'POST');
      const response =
        multiplexed ||
        (await requestHttp1(url, { method, headers, body, signal, dispatcher: this.#agentFor(ca ?? undefined, pin) }));
      const header = (name: string) => [response.headers[name]].flat()[0];
      const { status, text } = response;
      return {
        host,
        status,
        retryAfter: header('retry-after'),
        date: header('date'),
        challenge: header('www-authenticate'),
        // Microsoft's push service gives its reason only in a header.
        text: text || (header('x-wns-error-description') ?? ''),
        json: parseObject(text),
        secrets,
      };
    } catch (error) {
      if (error instanceof ConnectError || error instanceof ForbiddenAddressError) {
        return sendFailure(explainConnectError(host, error.cause ?? error), 'channel', { isAtConnect: true });
      }
      const reason = signal.aborted ? 'does not answer in time' : 'closed the connection without a valid response';
      return sendFailure(`${host} ${reason}`, 'channel', { mayHaveArrived: true });
    } finally {
      clearTimeout(timer);
    }
  }

  /**
   * Opens a connection, including the TLS handshake, and closes it without a request, which could have side effects.
   */
  async checkConnection(url: string, ca: HttpPostRequest['ca']): Promise<Sent> {
    const target = new URL(url);
    const { host, hostname } = target;
    const connect = createGuardedConnector(this.#guard, this.#proxy, ca ?? undefined);
    try {
      this.#guard.checkHost(hostname, portOf(target));
      (await openSocket(connect, target)).destroy();
      return { ok: true };
    } catch (error) {
      const cause = error instanceof ConnectError ? error.cause : error;
      return sendFailure(explainConnectError(host, cause), 'channel', { isAtConnect: true });
    }
  }

  async close(): Promise<void> {
    for (const connections of this.#http2?.values() ?? []) connections.close();
    await Promise.all([...this.#agents.values()].map((agent) => agent.destroy()));
  }

  #http2For(ca: string | undefined): Http2Connections | undefined {
    if (this.#http2?.has(ca) === false) {
      const connect = createGuardedConnector(this.#guard, this.#proxy, ca, { allowH2: true });
      this.#http2.set(ca, new Http2Connections((url) => openSocket(connect, url)));
    }
    return this.#http2?.get(ca);
  }

  #agentFor(ca: string | undefined, pin?: HttpGetRequest['pin']): Agent {
    const key = pin === undefined ? ca : `${pin} ${ca}`;
    const { Agent } = loadUndici();
    const agent =
      this.#agents.get(key) ?? new Agent({ connect: createGuardedConnector(this.#guard, this.#proxy, ca, { pin }) });
    this.#agents.set(key, agent);
    return agent;
  }
}

async function requestHttp1(url: string, options: Parameters<typeof request>[1]): Promise<RawResponse> {
  const { statusCode, headers, body } = await loadUndici().request(url, options);
  return { status: statusCode, headers, text: await readBodyPrefix(body) };
}

async function readBodyPrefix(body: AsyncIterable<Buffer>): Promise<string> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  try {
    for await (const chunk of body) {
      chunks.push(chunk);
      bytes += chunk.length;
      if (bytes > MAX_REPLY_BYTES) break;
    }
  } catch {
    // The status code has arrived and is valid even if the body is truncated.
  }
  return Buffer.concat(chunks).toString();
}

function parseObject(text: string): HttpReply['json'] {
  if (!text.trimStart().startsWith('{')) return {};
  try {
    return JSON.parse(text) as HttpReply['json'];
  } catch {
    return {};
  }
}
