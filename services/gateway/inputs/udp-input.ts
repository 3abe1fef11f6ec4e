import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { isIPv6 } from 'node:net';
import { listenError } from '../../../platform/http/listen.ts';
import type { Input, MessageHandler } from './input.ts';

/** Datagrams that arrive while the process is busy wait here. The system may grant less. */
const RECEIVE_BUFFER_BYTES = 4 * 1024 * 1024;

/** Receives the datagrams of Raspberry Shakes. */
export async function openUdpInput(host: string, port: number, onMessage: MessageHandler): Promise<Input> {
  const socket = createSocket({ type: isIPv6(host) ? 'udp6' : 'udp4', recvBufferSize: RECEIVE_BUFFER_BYTES });
  const path = `udp:${port}`;
  socket.on('message', (payload, { address }) => onMessage({ path, payload, from: address.replace(/^::ffff:/, '') }));
  try {
    await once(socket.bind(port, host), 'listening');
  } catch {
    socket.close();
    throw listenError({ host, port, setting: '--shake-port or --listen' });
  }
  let error: string | null = null;
  socket.on('error', ({ message }) => (error = message));
  return {
    status: () => ({ kind: 'udp', address: `${host}:${port}`, connected: true, error }),
    close: () => new Promise((resolve) => socket.close(resolve)),
  };
}
