import { request as httpRequest } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { isIP, isIPv6, type Socket } from 'node:net';
import { isInNetworks, parseIpAddress, parseCidr } from '../http/client-address.ts';
import { basicAuthHeaderFromUrl } from './basic-auth.ts';

const CONNECT_TIMEOUT_MS = 5000;

export class ProxyError extends Error {}

/** An HTTP proxy that tunnels with CONNECT, so TLS stays end to end. */
export class OutboundProxy {
  readonly #url: URL;
  readonly #exceptions: readonly string[];

  /** @param noProxy hosts, domains and networks, separated by commas */
  constructor(url: string, noProxy = '') {
    this.#url = new URL(url);
    this.#exceptions = noProxy
      .toLowerCase()
      .split(/[\s,]+/)
      .filter(Boolean);
  }

  appliesTo(host: string): boolean {
    const address = isIP(host) === 0 ? undefined : parseIpAddress(host);
    return !this.#exceptions.some((exception) => {
      if (exception === '*') return true;
      if (address === undefined) return `.${host.toLowerCase()}`.endsWith(`.${exception.replace(/^\*?\./, '')}`);
      const network = parseCidr(exception);
      return network !== undefined && isInNetworks(address, [network]);
    });
  }

  async tunnel(host: string, port: number): Promise<Socket> {
    const { protocol, origin, host: proxy, hostname } = this.#url;
    const target = `${isIPv6(host) ? `[${host}]` : host}:${port}`;
    const authorization = basicAuthHeaderFromUrl(this.#url);
    const request = (protocol === 'https:' ? httpsRequest : httpRequest)(origin, {
      method: 'CONNECT',
      path: target,
      agent: false,
      // Node would otherwise verify the proxy's certificate against the Host header.
      servername: isIP(hostname) === 0 && !hostname.startsWith('[') ? hostname : '',
      headers: { host: target, ...(authorization && { 'proxy-authorization': authorization }) },
    });
    const timer = setTimeout(() => request.destroy(new Error('timeout')), CONNECT_TIMEOUT_MS);
    return await new Promise<Socket>((resolve, reject) => {
      request.on('error', ({ code, message }: NodeJS.ErrnoException) => {
        reject(new ProxyError(`the proxy ${proxy} does not answer (${code ?? message})`));
      });
      request.on('connect', ({ statusCode }, socket, head) => {
        if (statusCode !== 200) {
          socket.destroy();
          return reject(new ProxyError(`the proxy ${proxy} answers ${statusCode ?? 0} for ${target}`));
        }
        // An SMTP greeting can arrive in the same packet as the proxy's response.
        if (head.length > 0) socket.unshift(head);
        resolve(socket);
      });
      request.end();
    }).finally(() => clearTimeout(timer));
  }
}
