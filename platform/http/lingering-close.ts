import type { Socket } from 'node:net';

const LINGER_MS = 1000;

/**
 * Lingering close: discards input for up to a second, because closing a socket with unread data sends a reset, which
 * can destroy the last response.
 */
export function lingeringClose(socket: Socket): void {
  if (socket.destroyed) return;
  socket.end();
  socket.removeAllListeners('data');
  socket.on('data', () => undefined);
  socket.resume();
  const timer = setTimeout(() => socket.destroy(), LINGER_MS);
  timer.unref();
  socket.once('close', () => clearTimeout(timer));
}
