import type { Socket } from 'node:net';
import { createServer, type Server, type TlsOptions, type TLSSocket } from 'node:tls';

const HANDSHAKE_TIMEOUT_MS = 30_000;

/** Creates a server that terminates TLS, and pipes each client to a connection of its own. When either closes, so does the other. */
export function createTlsProxy(options: TlsOptions, connectUpstream: () => Socket): Server {
  const server = createServer({ handshakeTimeout: HANDSHAKE_TIMEOUT_MS, noDelay: true, ...options }, (client) => {
    const upstream = connectUpstream().setNoDelay(true);
    for (const [from, to] of [
      [client, upstream],
      [upstream, client],
    ] as const) {
      from.on('error', () => from.destroy()).on('close', () => to.destroySoon());
      from.pipe(to);
    }
  });
  // A handshake that times out leaves its socket open.
  server.on('tlsClientError', (_error, socket: TLSSocket) => socket.destroy());
  return server;
}
