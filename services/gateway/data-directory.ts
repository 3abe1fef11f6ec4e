import { mkdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { z } from 'zod';
import { parseJsonWithSchema } from '../../core/text/parse-json-with.ts';
import { writeFileAtomically } from '../../platform/files/durable-files.ts';
import { takeSocketLock } from '../../platform/files/socket-lock.ts';
import { CommandFailure } from '../../platform/lifecycle/command-failure.ts';

const LOCK_FILE = 'lock';

export const errorCodeOf = (error: unknown): string =>
  error instanceof Error && 'code' in error ? String(error.code) : String(error);

/** Creates the directory and locks it. */
export async function lockDataDirectory(directory: string): Promise<AsyncDisposable> {
  const lock = await mkdir(directory, { recursive: true, mode: 0o700 })
    .then(() => takeSocketLock(join(directory, LOCK_FILE)))
    .catch((error: unknown) => {
      throw new CommandFailure(
        `cannot write to ${directory} (${errorCodeOf(error)}): run as the user who owns it, or choose another directory with --data`,
      );
    });
  if (lock !== undefined) return lock;
  throw new CommandFailure(
    `another gateway is running in ${directory}: stop it, or give this one its own directory with --data`,
  );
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
