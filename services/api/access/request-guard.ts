import type { IncomingMessage } from 'node:http';
import { parseAddress } from '../../../platform/http/client-address.ts';

export interface GuardOptions {
  /** Where people reach the API; undefined for this machine alone. */
  readonly publicUrl: URL | undefined;
}

export interface Denial {
  readonly status: number;
  readonly code: string;
  readonly detail: string;
  /** The same page at the public URL, if a browser can safely be redirected there. */
  readonly location?: string;
}

const FORWARDING = ['forwarded', 'x-forwarded-for', 'x-forwarded-host', 'x-real-ip'];
const LOOPBACK_NAMES = new Set(['localhost', '127.0.0.1', '[::1]']);
const READS = new Set(['GET', 'HEAD', 'OPTIONS']);
const HOW_TO_FIX =
  'Set TELLTALE_API_PUBLIC_URL (CONSOLE_URL in Docker Compose) to the address that people open. ' +
  'A reverse proxy must forward Host unchanged, with its port; in nginx: proxy_set_header Host $http_host;';

/**
 * Decides by where a request comes from, before anything else is looked at. Any page in a browser can reach this machine: a name
 * that points here, another port of the same host and a form of another site are all refused.
 */
export class RequestGuard {
  readonly #publicUrl: URL | undefined;

  constructor({ publicUrl }: GuardOptions) {
    this.#publicUrl = publicUrl;
  }

  /** @param cookie name of ours that the request may carry */
  explainDenial(request: IncomingMessage, cookie: string): Denial | undefined {
    const { headers, method = 'GET' } = request;
    const host = headers.host ?? '';
    const isLocal = isFromHere(request);
    if (!isLocal && !this.#isPublicHost(host)) return this.#denyHost(host, request.url ?? '/');
    const own = isLocal ? `http://${host.toLowerCase()}` : this.#publicUrl?.origin;
    const { origin } = headers;
    if (origin !== undefined && origin !== own) {
      return deny(`cross-origin request refused: it has "Origin: ${origin}" and "Host: ${host}". ${HOW_TO_FIX}`);
    }
    if (READS.has(method) || !hasCookie(headers.cookie, cookie)) return undefined;
    if (origin === undefined) return deny('a browser that changes something says from which page');
    const isForm = headers['content-type'] !== undefined && !/^application\/json\b/i.test(headers['content-type']);
    return isForm ? deny('a page that changes something sends application/json') : undefined;
  }

  /** Proxies may spell out the default port. */
  #isPublicHost(host: string): boolean {
    if (this.#publicUrl === undefined) return false;
    const { hostname, port, protocol } = this.#publicUrl;
    const withPort = `${hostname}:${port || (protocol === 'https:' ? '443' : '80')}`;
    return [this.#publicUrl.host, withPort].includes(host.toLowerCase());
  }

  #denyHost(host: string, path: string): Denial {
    const url = this.#publicUrl;
    const served = url === undefined ? 'only this machine is served' : `this server is ${url.origin}`;
    const denial = deny(
      `${served}, but the request came from another machine or a proxy with "Host: ${host}". ${HOW_TO_FIX}`,
    );
    // Only between loopback names of one port: behind a proxy that rewrites Host, a redirect would loop.
    const isAlias = url !== undefined && isLoopback(url.host) && isLoopback(host) && host.endsWith(`:${url.port}`);
    return isAlias && path.startsWith('/') ? { ...denial, location: `${url.origin}${path}` } : denial;
  }
}

/** Whether the public URL is meant for other machines. Docker Compose sets a loopback URL by default. */
export function isExposed(publicUrl: string | undefined): boolean {
  return publicUrl !== undefined && !isLoopback(new URL(publicUrl).host);
}

/** Whether somebody on this machine asks, through nothing in between. */
export function isFromHere({ headers, socket }: Pick<IncomingMessage, 'headers' | 'socket'>): boolean {
  const peer = parseAddress(socket.remoteAddress ?? '');
  const isDirect = peer?.range() === 'loopback' && FORWARDING.every((name) => headers[name] === undefined);
  return isDirect && isLoopback(headers.host ?? '');
}

const deny = (detail: string): Denial => ({ status: 403, code: 'forbidden', detail });

function isLoopback(host: string): boolean {
  return LOOPBACK_NAMES.has(host.toLowerCase().replace(/:\d{1,5}$/, ''));
}

function hasCookie(header: string | undefined, name: string): boolean {
  return (header ?? '').split(';').some((pair) => pair.trim().startsWith(`${name}=`));
}
