import { once } from 'node:events';
import { mkdir, open, readFile, rename, rm } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import { dirname, join } from 'node:path';
import type { z } from 'zod';
import { parseJsonWithSchema } from '../../core/text/parse-json-with.ts';
import { CommandFailure } from '../../platform/lifecycle/command-failure.ts';

const LOCK_FILE = 'lock';
/** The shortest limit for the path of a Unix socket among the supported systems. */
const MAX_SOCKET_PATH_BYTES = 100;

export const errorCodeOf = (error: unknown): string =>
  error instanceof Error && 'code' in error ? String(error.code) : String(error);

/**
 * Creates the directory and locks it by listening on a Unix socket in it. Unlike a pid file, the lock ends with the
 * process, and works across containers and reboots.
 */
export async function lockDataDirectory(directory: string): Promise<AsyncDisposable> {
  const server = createServer((socket) => socket.destroy()).unref();
  let path = join(directory, LOCK_FILE);
  try {
    await mkdir(directory, { recursive: true, mode: 0o700 });
    if (Buffer.byteLength(path) > MAX_SOCKET_PATH_BYTES) {
      process.chdir(directory);
      path = LOCK_FILE;
    }
    if (await isListening(path)) throw Object.assign(new Error('locked'), { code: 'EADDRINUSE' });
    await once(server.listen(path), 'listening');
  } catch (error) {
    const code = errorCodeOf(error);
    throw new CommandFailure(
      code === 'EADDRINUSE'
        ? `another gateway is running in ${directory}: stop it, or give this one its own directory with --data`
        : `cannot write to ${directory} (${code}): run as the user who owns it, or choose another directory with --data`,
    );
  }
  return { [Symbol.asyncDispose]: () => new Promise((resolve) => server.close(() => resolve())) };
}

/** Removes the socket if its process has died. */
async function isListening(path: string): Promise<boolean> {
  const socket = connect(path);
  try {
    await once(socket, 'connect');
    return true;
  } catch (error) {
    if (errorCodeOf(error) !== 'ENOENT') await rm(path, { force: true });
    return false;
  } finally {
    socket.destroy();
  }
}

export async function syncPath(path: string): Promise<void> {
  const file = await open(path, 'r');
  try {
    await file.sync();
  } finally {
    await file.close();
  }
}

/** After a crash or power cut the file has its old or its new content. Only the owner may read it. */
export async function writeFileAtomically(path: string, content: string | Uint8Array): Promise<void> {
  const temporary = `${path}.tmp`;
  try {
    const file = await open(temporary, 'w', 0o600);
    try {
      await file.writeFile(content);
      await file.sync();
    } finally {
      await file.close();
    }
    await rename(temporary, path);
  } catch (error) {
    await rm(temporary, { force: true });
    throw error;
  }
  await syncPath(dirname(path));
}

/** A JSON file that the gateway owns. Writes are serialised, and skipped if nothing changed. */
export class StateFile<Content> {
  readonly path: string;
  readonly #schema: z.ZodType<Content>;
  #written: string | undefined;
  #writing: Promise<unknown> = Promise.resolve();

  constructor(directory: string, name: string, schema: z.ZodType<Content>) {
    this.path = join(directory, name);
    this.#schema = schema;
  }

  /** Returns undefined if the file is missing, or damaged and `onDamaged` returns. */
  async read(onDamaged: (path: string) => void): Promise<Content | undefined> {
    try {
      this.#written = await readFile(this.path, 'utf8');
    } catch (error) {
      const code = errorCodeOf(error);
      if (code === 'ENOENT') return undefined;
      throw new CommandFailure(`cannot read ${this.path} (${code}): run as the user who set up this gateway`);
    }
    const content = parseJsonWithSchema(this.#schema, this.#written);
    if (content === undefined) onDamaged(this.path);
    return content;
  }

  write(content: Content): Promise<void> {
    const text = JSON.stringify(content);
    const done = this.#writing.then(async () => {
      if (text === this.#written) return;
      await writeFileAtomically(this.path, text);
      this.#written = text;
    });
    this.#writing = done.catch(() => undefined);
    return done;
  }
}
