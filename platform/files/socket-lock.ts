/** A lock is a Unix socket that its holder listens on. Unlike a pid file, it ends with the process, and works across containers and reboots. */
import { once } from 'node:events';
import { rm } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import { basename, dirname } from 'node:path';

/** The shortest limit for the path of a Unix socket among the supported systems. */
const MAX_SOCKET_PATH_BYTES = 100;

/** Node resolves a socket's path before the call returns, so a long one is reached from its folder. */
function atSocket<T>(path: string, use: (shortPath: string) => T): T {
  if (Buffer.byteLength(path) <= MAX_SOCKET_PATH_BYTES) return use(path);
  const before = process.cwd();
  process.chdir(dirname(path));
  try {
    return use(basename(path));
  } finally {
    process.chdir(before);
  }
}

export async function isSocketLocked(path: string): Promise<boolean> {
  const socket = atSocket(path, (shortPath) => connect(shortPath));
  return await once(socket, 'connect')
    .then(() => true)
    .catch(() => false)
    .finally(() => socket.destroy());
}

/** Returns undefined if another process holds the lock. Throws if the socket cannot be created. */
export async function takeSocketLock(path: string): Promise<AsyncDisposable | undefined> {
  if (await isSocketLocked(path)) return undefined;
  await rm(path, { force: true });
  const server = createServer((socket) => socket.destroy()).unref();
  atSocket(path, (shortPath) => server.listen(shortPath));
  try {
    await once(server, 'listening');
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'EADDRINUSE') return undefined;
    throw error;
  }
  return { [Symbol.asyncDispose]: () => atSocket(path, () => server[Symbol.asyncDispose]()) };
}
