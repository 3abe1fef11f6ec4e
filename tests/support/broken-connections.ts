import { once } from 'node:events';
import { readdir, readFile, readlink } from 'node:fs/promises';
import { connect, type Socket } from 'node:net';
import { seededRandom } from './seeded.ts';

/** The clients have loopback addresses of their own, which spreads them over the limits per address and identifies their sockets. */
const CLIENT_NETWORK = '127.0.1';
/** The same network in /proc/net/tcp, which reverses the bytes of an address. */
const CLIENT_IN_TABLE = /01007F:/;
const FAULTS = ['cut', 'reset', 'half-close', 'stall'] as const;

export interface Listener {
  readonly port: number;
  /** What a client sends before its first request. */
  readonly login?: Buffer;
  /** Each returns the bytes of a valid request. */
  readonly requests: readonly (() => Buffer)[];
  /** Makes a round trip to the listener's process, which has then had the chance to read what was sent before. */
  readonly ping: () => Promise<unknown>;
}

const below = (limit: number): number => Math.floor(seededRandom() * limit);

function pick<Item>(items: readonly Item[]): Item {
  const item = items[below(items.length)];
  if (item === undefined) throw new Error('there is nothing to pick');
  return item;
}

const untilReplied = (socket: Socket): Promise<unknown> =>
  new Promise((resolve) => socket.once('data', resolve).once('end', resolve).once('close', resolve));

/**
 * Sends one to three pipelined requests, and breaks the connection at some byte. All choices are drawn before the first wait.
 * Returns the port and the HTTP status that the client has read, if any.
 */
export async function breakConnection({ port, login, requests, ping }: Listener): Promise<string> {
  const pipelined = Array.from({ length: pick([1, 1, 2, 3]) }, () => pick(requests)());
  const bytes = Buffer.concat([login ?? Buffer.alloc(0), ...pipelined]);
  // Most bytes are in headers, but most states of a server begin after them.
  const sent = pick([below(bytes.length), Math.max(0, bytes.length - 1 - below(16)), bytes.length]);
  const [fault, waits, reads] = [pick(FAULTS), below(4) > 0, below(4) > 0];
  const localAddress = `${CLIENT_NETWORK}.${1 + below(250)}`;

  let received = '';
  const socket = connect({ host: '127.0.0.1', port, localAddress, noDelay: true, allowHalfOpen: true });
  try {
    await once(socket, 'connect');
    socket.on('error', () => undefined);
    if (reads) socket.on('data', (chunk: Buffer) => (received ||= chunk.toString('latin1', 0, 12)));
    socket.write(bytes.subarray(0, sent));
    if (waits && reads && sent === bytes.length) await untilReplied(socket);
    if (waits || fault === 'stall') await ping();
    if (fault === 'reset') socket.resetAndDestroy();
    if (fault === 'half-close') socket.end();
    if (fault === 'stall') socket.write(bytes.subarray(sent));
    if (fault === 'half-close' || fault === 'stall') await ping();
  } finally {
    socket.destroy();
  }
  return `${port} ${/^HTTP\/1\.1 (\d+)/.exec(received)?.[1] ?? 'none'}`;
}

/** Lists the process's sockets that belong to a connection of `breakConnection`, or that a reset has taken out of the kernel's tables. */
export async function findLeakedSockets(pid: number): Promise<string[]> {
  const descriptors = await readdir(`/proc/${pid}/fd`);
  const targets = await Promise.all(descriptors.map((fd) => readlink(`/proc/${pid}/fd/${fd}`).catch(() => '')));
  const rowsOf = async (table: string): Promise<string[][]> => {
    const text = await readFile(`/proc/net/${table}`, 'utf8').catch(() => '');
    return text.split('\n').map((line) => line.trim().split(/\s+/));
  };
  const internet = (await Promise.all(['tcp', 'tcp6', 'udp', 'udp6'].map(rowsOf))).flat();
  const inUse = new Set([
    ...internet.filter(([, , remote = '']) => !CLIENT_IN_TABLE.test(remote)).map((row) => row[9]),
    ...(await rowsOf('unix')).map((row) => row[6]),
  ]);
  return targets.flatMap((target) => /^socket:\[(\d+)\]$/.exec(target)?.[1] ?? []).filter((inode) => !inUse.has(inode));
}
