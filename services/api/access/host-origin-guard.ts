import type { IncomingMessage } from 'node:http';
import { emailLinksApi } from '../../../contracts/api/endpoints/email-links.ts';

export interface HostOriginGuardOptions {
  /** The API's public URL; undefined allows local access only. */
  readonly publicUrl: URL | undefined;
}

export interface RequestDenial {
  readonly status: number;
  readonly code: string;
  readonly detail: string;
  /** The same page at the public URL, if a browser can safely be redirected there. */
  readonly location?: string;
}

const FORWARDING_HEADERS = ['forwarded', 'x-forwarded-for', 'x-forwarded-host', 'x-real-ip'];
const LOOPBACK_NAMES = new Set(['localhost', '127.0.0.1', '[::1]']);
const SAFE_METHODS = new Set(['GET', 'HEAD', 'OPTIONS']);
const HOW_TO_FIX =
  'Set TELLTALE_API_PUBLIC_URL (CONSOLE_URL in Docker Compose) to the address that people open. ' +
  'A reverse proxy must forward Host unchanged, with its port; in nginx: proxy_set_header Host $http_host;';

/**
 * Checks Host and Origin before any other processing. Any web page can send requests to this machine, so DNS rebinding,
 * other ports of the same host and cross-site forms are all rejected.
 */
export class HostOriginGuard {
  readonly #publicUrl: URL | undefined;

  constructor({ publicUrl }: HostOriginGuardOptions) {
    this.#publicUrl = publicUrl;
  }

  /**
   * Returns the reason to deny a request, if any.
   * @param cookie name of the session cookie
   */
  explainDenial(request: IncomingMessage, cookie: string): RequestDenial | undefined {
    const { headers, method = 'GET' } = request;
    const host = headers.host ?? '';
    const isLocal = isLocalRequest(request);
    if (!isLocal && !this.#isPublicHost(host)) return this.#denyHost(host, request.url ?? '/');
    const hasSession = hasCookie(headers.cookie, cookie);
    // ntfy's web app posts from its own origin, without cookies. The link's token is its only credential.
    if (!hasSession && request.url === emailLinksApi.acknowledge.path) return undefined;
    const own = isLocal ? `http://${host.toLowerCase()}` : this.#publicUrl?.origin;
    const { origin } = headers;
    if (origin !== undefined && origin !== own) {
      return deny(`cross-origin request refused: it has "Origin: ${origin}" and "Host: ${host}". ${HOW_TO_FIX}`);
    }
    if (SAFE_METHODS.has(method) || !hasSession) return undefined;
    if (origin === undefined) return deny('a state-changing request with a session cookie must have an Origin header');
    const isForm = headers['content-type'] !== undefined && !/^application\/json\b/i.test(headers['content-type']);
    return isForm ? deny('a state-changing request with a session cookie must send application/json') : undefined;
  }

  /** Proxies may spell out the default port. */
  #isPublicHost(host: string): boolean {
    if (this.#publicUrl === undefined) return false;
    const { hostname, port, protocol } = this.#publicUrl;
    const withPort = `${hostname}:${port || (protocol === 'https:' ? '443' : '80')}`;
    return [this.#publicUrl.host, withPort].includes(host.toLowerCase());
  }

  #denyHost(host: string, path: string): RequestDenial {
    const url = this.#publicUrl;
    const served = url === undefined ? 'only this machine is served' : `this server is ${url.origin}`;
    const denial = deny(
      `${served}, but the request came from another machine or a proxy with "Host: ${host}". ${HOW_TO_FIX}`,
    );
    // Redirect only between loopback names on the same port: behind a proxy that rewrites Host, a redirect would loop.
    const isAlias = url !== undefined && isLoopback(url.host) && isLoopback(host) && host.endsWith(`:${url.port}`);
    return isAlias && path.startsWith('/') ? { ...denial, location: `${url.origin}${path}` } : denial;
  }
}

/** Whether the public URL is meant for other machines. Docker Compose sets a loopback URL by default. */
export function isNonLoopbackUrl(publicUrl: string | undefined): boolean {
  return publicUrl !== undefined && !isLoopback(new URL(publicUrl).host);
}

/** Whether the request comes directly from this machine, without a proxy. */
export function isLocalRequest({ headers, socket }: Pick<IncomingMessage, 'headers' | 'socket'>): boolean {
  const isDirect =
    isLoopbackPeer(socket.remoteAddress ?? '') && FORWARDING_HEADERS.every((name) => headers[name] === undefined);
  return isDirect && isLoopback(headers.host ?? '');
}

/** A socket reports its peer in canonical form, so the address needs no parsing. */
const isLoopbackPeer = (peer: string): boolean =>
  peer === '::1' || peer.startsWith('127.') || peer.startsWith('::ffff:127.');

const deny = (detail: string): RequestDenial => ({ status: 403, code: 'forbidden', detail });

function isLoopback(host: string): boolean {
  return LOOPBACK_NAMES.has(host.toLowerCase().replace(/:\d{1,5}$/, ''));
}

function hasCookie(header: string | undefined, name: string): boolean {
  return (header ?? '').split(';').some((pair) => pair.trim().startsWith(`${name}=`));
}
