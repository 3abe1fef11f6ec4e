/** Queries a data centre's FDSN web services: one request at a time, with bounded replies. */
import { setTimeout as delay } from 'node:timers/promises';
import type { Agent } from 'undici';
import { failureResult, successResult, type Result } from '../../core/result.ts';
import type { OutboundProxy } from '../sending/outbound-proxy.ts';
import { redactServerReply } from '../sending/redact-server-reply.ts';
import { ConnectError, createGuardedConnector, explainConnectError } from '../sending/web/guarded-connector.ts';
import { loadUndici } from '../sending/web/load-undici.ts';
import { ForbiddenAddressError, portOf, type SsrfGuard } from '../sending/web/ssrf-guard.ts';
import { VERSION } from '../version.ts';

type FdsnService = 'station' | 'event' | 'dataselect';

export interface FdsnQueryOptions {
  readonly maxBytes: number;
  readonly signal?: AbortSignal | undefined;
  /** Pauses before repeating a request that failed for a passing reason. */
  readonly pausesMs?: readonly number[];
  /** Statuses that mean that nothing matches, besides 204. */
  readonly emptyStatuses?: readonly number[];
}

interface Failure {
  readonly reason: string;
  /** Set if the request may succeed later: the least time to wait. */
  readonly retryAfterMs?: number;
}

const PAUSES_MS = [1000, 4000, 15_000];
const LONGEST_PAUSE_MS = 60_000;
const SILENCE_MS = 60_000;
/** Ends a reply that trickles. */
const REPLY_MS = 300_000;
const MAX_ERROR_BYTES = 2000;

/** Follows no redirects, so that it contacts only the host that it was given. */
export class FdsnClient implements AsyncDisposable {
  readonly #base: string;
  readonly #guard: SsrfGuard | undefined;
  readonly #agent: Agent;
  #previous: Promise<unknown> = Promise.resolve();

  /**
   * @param url such as `https://service.earthscope.org`, with or without `/fdsnws`
   * @param guard for an address that comes from the console
   */
  constructor(url: string, guard?: SsrfGuard, proxy?: OutboundProxy) {
    this.#base = url.replace(/\/fdsnws(\/.*)?$|\/+$/, '');
    this.#guard = guard;
    const connect = guard && { connect: createGuardedConnector(guard, proxy, undefined) };
    const { Agent } = loadUndici();
    this.#agent = new Agent({ headersTimeout: SILENCE_MS, bodyTimeout: SILENCE_MS, ...connect });
  }

  /** The value is empty if nothing matches. The error names the host, the cause and, if there is one, the fix. */
  query(
    service: FdsnService,
    parameters: Readonly<Record<string, string | number>>,
    options: FdsnQueryOptions,
  ): Promise<Result<Buffer, string>> {
    const url = new URL(`${this.#base}/fdsnws/${service}/1/query`);
    for (const [name, value] of Object.entries(parameters)) url.searchParams.set(name, String(value));
    const reply = this.#previous.then(() => this.#getWithRetries(url, options));
    this.#previous = reply.catch(() => undefined);
    return reply;
  }

  async #getWithRetries(url: URL, options: FdsnQueryOptions): Promise<Result<Buffer, string>> {
    const { pausesMs = PAUSES_MS, signal } = options;
    for (let attempt = 0; ; attempt += 1) {
      const reply = await this.#get(url, options);
      if (Buffer.isBuffer(reply)) return successResult(reply);
      signal?.throwIfAborted();
      const pauseMs = Math.max(pausesMs[attempt] ?? Infinity, reply.retryAfterMs ?? Infinity);
      if (pauseMs > LONGEST_PAUSE_MS || this.#agent.destroyed) return failureResult(reply.reason);
      await delay(pauseMs, undefined, { signal });
    }
  }

  async #get(url: URL, { maxBytes, signal, emptyStatuses }: FdsnQueryOptions): Promise<Buffer | Failure> {
    const { host, hostname, pathname } = url;
    try {
      this.#guard?.checkHost(hostname, portOf(url));
      const { statusCode, headers, body } = await loadUndici().request(url, {
        dispatcher: this.#agent,
        headers: { 'user-agent': `Telltale/${VERSION}` },
        signal: AbortSignal.any([AbortSignal.timeout(REPLY_MS), ...(signal ? [signal] : [])]),
      });
      const isData = statusCode === 200 || statusCode === 204;
      const bytes = await readUpTo(body, isData ? maxBytes : MAX_ERROR_BYTES);
      if (isData && bytes.length <= maxBytes) return bytes;
      if (emptyStatuses?.includes(statusCode)) return Buffer.alloc(0);
      if (isData || statusCode === 413) return { reason: `${host} has too much data for one request: ask for less` };
      if (statusCode === 404) return { reason: `${host} has no service at ${pathname} (404): check its address` };
      if (statusCode >= 300 && statusCode < 400) {
        const target = URL.parse(String(headers['location']), url.href)?.origin ?? 'another address';
        return { reason: `${host} redirects to ${target}: choose that address instead, if you trust it` };
      }
      const text = bytes.toString().trim();
      const quote = text.startsWith('<') ? '' : redactServerReply(text, []);
      const reason = `${host} answers ${statusCode}${quote === '' ? '' : `: ${quote}`}`;
      if (statusCode !== 429 && statusCode < 500) return { reason };
      return { reason, retryAfterMs: (Number(headers['retry-after']) || 0) * 1000 };
    } catch (error) {
      const cause = error instanceof ConnectError ? error.cause : error;
      const reason = explainConnectError(host, cause);
      return cause instanceof ForbiddenAddressError ? { reason } : { reason, retryAfterMs: 0 };
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#agent.destroy();
  }
}

/** Stops after the first chunk that passes the limit. */
async function readUpTo(body: AsyncIterable<Buffer>, maxBytes: number): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of body) {
    chunks.push(chunk);
    length += chunk.length;
    if (length > maxBytes) break;
  }
  return Buffer.concat(chunks);
}
