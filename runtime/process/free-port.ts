import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:net';

/**
 * Stay below the ephemeral range (from 32768 on Linux, 49152 elsewhere), where an outgoing connection could take the
 * port before it is used.
 */
const FIRST_PORT = 16_000;
const LAST_PORT = 32_000;
const MAX_ATTEMPTS = 100;

/**
 * Returns a port that is free on all IPv4 addresses, and reserves it against other callers until this process exits.
 */
export async function findFreePort(): Promise<number> {
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt += 1) {
    const port = randomInt(FIRST_PORT, LAST_PORT + 1);
    if ((await reservePort(port)) && (await isPortFree('0.0.0.0', port))) return port;
  }
  throw new Error(`no free port from ${FIRST_PORT} to ${LAST_PORT} in ${MAX_ATTEMPTS} attempts`);
}

/**
 * Reserves a TCP port across processes by binding the UDP port of the same number, which the OS releases however the
 * process ends. This stops `findFreePort` from handing out the port of a service that is restarting.
 * @returns false if the port is already reserved
 */
export async function reservePort(port: number): Promise<boolean> {
  const reservation = createSocket('udp4');
  reservation.unref();
  try {
    reservation.bind({ port, address: '127.0.0.1', exclusive: true });
    await once(reservation, 'listening');
    return true;
  } catch {
    reservation.close();
    return false;
  }
}

export async function isPortFree(host: string, port: number): Promise<boolean> {
  const server = createServer();
  try {
    server.listen({ host, port, exclusive: true });
    await once(server, 'listening');
    return true;
  } catch {
    return false;
  } finally {
    server.close();
  }
}
