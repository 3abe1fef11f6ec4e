import type { IncomingMessage, Server } from 'node:http';
import { Socket } from 'node:net';
import type { Duplex } from 'node:stream';

/**
 * Whether node:http is still writing an earlier response to the socket, so that nobody else may take the socket over. It has
 * no public way to ask; `assignSocket` throws on the same condition.
 */
export const isResponding = (socket: Socket): boolean => Boolean(Reflect.get(socket, '_httpMessage'));

/**
 * The `shouldUpgradeCallback` of a server with WebSockets. Any other request that offers an upgrade, such as to HTTP/2, is
 * served as if it did not (RFC 9110, section 7.8). So is a handshake with a body, or one that is pipelined.
 */
export function isWebSocketUpgrade({ method, headers, socket }: IncomingMessage): boolean {
  const hasBody = headers['transfer-encoding'] !== undefined || Number(headers['content-length'] ?? 0) !== 0;
  return method === 'GET' && headers.upgrade?.toLowerCase() === 'websocket' && !hasBody && !isResponding(socket);
}

/** Passes on the sockets that node:http releases. Their errors are ignored, because a close event always follows. */
export function onWebSocketUpgrade(
  server: Server,
  handle: (request: IncomingMessage, socket: Socket, head: Buffer) => void,
): void {
  server.on('upgrade', (request: IncomingMessage, stream: Duplex, head: Buffer) => {
    stream.on('error', () => undefined);
    // Node passes a wrapper while a body is outstanding. Its length may be among the headers beyond `maxHeadersCount`.
    if (stream instanceof Socket) handle(request, stream, head);
    else stream.destroy();
  });
}
