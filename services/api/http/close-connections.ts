import type { Socket } from 'node:net';
import type { FastifyInstance } from 'fastify';

const SWEEP_INTERVAL_MS = 50;

/**
 * Keeps an open browser from delaying the shutdown. Node closes idle connections only once, which leaves those that
 * have not sent a request yet and those whose request was still running.
 */
export function closeIdleConnectionsOnShutdown(server: FastifyInstance): void {
  const sockets = new Set<Socket>();
  server.server.on('connection', (socket: Socket) => {
    sockets.add(socket);
    socket.once('close', () => sockets.delete(socket));
  });
  server.addHook('preClose', (done) => {
    if (server.server.listening) {
      const sweep = setInterval(() => {
        server.server.closeIdleConnections();
        for (const socket of sockets) if (socket.bytesRead === 0) socket.destroy();
      }, SWEEP_INTERVAL_MS).unref();
      server.server.once('close', () => clearInterval(sweep));
    }
    done();
  });
}
