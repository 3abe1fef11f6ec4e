import type { Socket } from 'node:net';
import type { buildConnector } from 'undici';
import { ProxyError, type OutboundProxy } from '../outbound-proxy.ts';
import { loadUndici } from './load-undici.ts';
import { buildPinningConnector, CertificatePinError } from './pinning-connector.ts';
import { ForbiddenAddressError, type SsrfGuard } from './ssrf-guard.ts';

const CONNECT_TIMEOUT_MS = 5000;

/** The connection failed before any request was sent. */
export class ConnectError extends Error {
  constructor(cause: unknown) {
    super('cannot connect', { cause });
  }
}

/** Connects only to addresses that the guard allows, directly or through the proxy. */
export function createGuardedConnector(
  guard: SsrfGuard,
  proxy: OutboundProxy | undefined,
  ca: string | undefined,
  { allowH2 = false, pin }: { readonly allowH2?: boolean; readonly pin?: string | null | undefined } = {},
): buildConnector.connector {
  const settings = { lookup: guard.lookup, timeout: CONNECT_TIMEOUT_MS, allowH2, ...(ca !== undefined && { ca }) };
  const connect = pin === undefined ? loadUndici().buildConnector(settings) : buildPinningConnector(settings, pin);
  return (options, callback) => {
    const fail = (error: unknown): void => callback(new ConnectError(error), null);
    const { hostname, port, protocol } = options;
    if (proxy?.appliesTo(hostname) === true) {
      const isTls = protocol === 'https:';
      guard
        .checkProxiedHost(hostname)
        .then(() => proxy.tunnel(hostname, Number(port) || (isTls ? 443 : 80)))
        .then((httpSocket) => {
          if (!isTls) return callback(null, httpSocket);
          connect({ ...options, httpSocket }, (...[error, socket]) =>
            error === null ? callback(null, socket) : fail(error),
          );
        })
        .catch(fail);
      return;
    }
    connect(options, (...[error, socket]) => {
      if (error !== null) return fail(error);
      const peer = socket.remoteAddress ?? 'an unknown address';
      if (guard.isAllowed(peer)) return callback(null, socket);
      socket.destroy();
      fail(new ForbiddenAddressError(peer));
    });
  };
}

export function openSocket(
  connect: buildConnector.connector,
  { host, hostname, port, protocol }: URL,
): Promise<Socket> {
  return new Promise((resolve, reject) => {
    connect({ host, hostname: hostname.replace(/^\[|\]$/g, ''), port, protocol }, (...[error, socket]) =>
      error === null ? resolve(socket) : reject(error),
    );
  });
}

export function explainConnectError(host: string, cause: unknown): string {
  if (cause instanceof ForbiddenAddressError || cause instanceof ProxyError) return cause.message;
  if (cause instanceof CertificatePinError) return cause.message;
  const { code = '' } = cause as { readonly code?: string };
  if (code === 'ENOTFOUND') return `${host} is not known: check its name, and this machine’s name server`;
  if (/CERT|SIGNATURE/.test(code)) return `the certificate of ${host} is not valid (${code})`;
  if (/TLS|SSL/.test(code)) return `the TLS handshake with ${host} failed (${code})`;
  return `${host} does not answer`;
}
