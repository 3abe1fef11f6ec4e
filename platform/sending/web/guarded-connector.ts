import { buildConnector } from 'undici';
import type { OutboundProxy } from '../outbound-proxy.ts';
import { ForbiddenAddressError, type AddressGuard } from './address-guard.ts';

const CONNECT_TIMEOUT_MS = 5000;

/** The connection failed before any request was sent. */
export class ConnectError extends Error {
  constructor(cause: unknown) {
    super('cannot connect', { cause });
  }
}

/** Connects only to addresses that the guard allows, directly or through the proxy. */
export function createGuardedConnector(
  guard: AddressGuard,
  proxy: OutboundProxy | undefined,
  ca: string | undefined,
): buildConnector.connector {
  const connect = buildConnector({
    lookup: guard.lookup,
    timeout: CONNECT_TIMEOUT_MS,
    ...(ca !== undefined && { ca }),
  });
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
