import type { Socket } from 'node:net';
import type { buildConnector } from 'undici';
import { ProxyError, type OutboundProxy } from '../outbound-proxy.ts';
import { loadUndici } from './load-undici.ts';
import { buildPinningConnector, CertificatePinError } from './pinning-connector.ts';
import { ForbiddenAddressError, portOf, type SsrfGuard } from './ssrf-guard.ts';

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
  const build = (port: number): buildConnector.connector => {
    const lookup = guard.lookupFor(port);
    const settings = { lookup, timeout: CONNECT_TIMEOUT_MS, allowH2, ...(ca !== undefined && { ca }) };
    return pin === undefined ? loadUndici().buildConnector(settings) : buildPinningConnector(settings, pin);
  };
  // A lookup is not told the port. Connectors are reused, because each has a cache of TLS sessions.
  const connectors = new Map<number, buildConnector.connector>();
  return (options, callback) => {
    const fail = (error: unknown): void => callback(new ConnectError(error), null);
    const { hostname, protocol } = options;
    const port = portOf(options);
    const connect = connectors.get(port) ?? build(port);
    connectors.set(port, connect);
    if (proxy?.appliesTo(hostname) === true) {
      const isTls = protocol === 'https:';
      guard
        .checkProxiedHost(hostname, port)
        .then(() => proxy.tunnel(hostname, port))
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
      const refusal = guard.checkPeer(socket);
      if (refusal === undefined) callback(null, socket);
      else fail(refusal);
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
