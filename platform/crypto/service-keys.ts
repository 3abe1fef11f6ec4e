import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { readTextFile } from '../files/read-text-file.ts';
import { StartupError } from '../lifecycle/startup-error.ts';
import type { Logger } from '../log/logger.ts';

export interface ServiceHmacKey {
  readonly id: string;
  readonly secret: Buffer;
}

const NAME = /^[A-Za-z0-9_-][A-Za-z0-9._-]{0,31}$/;
const KEY_BYTES = 32;
/** Time for a new key to reach every service, including through a Kubernetes secret. */
const PROPAGATION_MS = 120_000;

/**
 * Shared HMAC keys for service-to-service requests: one file per key, 32 bytes in base64, reloaded when the folder
 * changes. All keys verify. The last by name signs, once it has had time to propagate.
 */
export class ServiceHmacKeyStore {
  readonly #folder: string;
  readonly #log: Logger;
  readonly #propagationMs: number;
  #keys: ReadonlyMap<string, ServiceHmacKey & { readonly sinceMs: number }> = new Map();
  #state = '';

  constructor(folder: string, log: Logger, propagationMs = PROPAGATION_MS) {
    this.#folder = folder;
    this.#log = log;
    this.#propagationMs = propagationMs;
    this.reload();
    if (this.#keys.size === 0) {
      throw new StartupError(
        `TELLTALE_API_SERVICE_KEYS_DIR: ${folder} has no key. Make one: openssl rand -base64 32 > ${join(folder, 'k1')}`,
      );
    }
  }

  /** Call every few seconds. Retains the current keys if the folder is unreadable or empty. */
  reload(): void {
    try {
      const names = readdirSync(this.#folder).filter((name) => NAME.test(name));
      const files = names.map((name) => ({
        name,
        path: join(this.#folder, name),
        file: statSync(join(this.#folder, name)),
      }));
      const state = files.map(({ name, file }) => `${name}:${file.mtimeMs}:${file.size}:${file.ino}`).join(' ');
      if (state === this.#state) return;
      const keys = files.flatMap(({ name: id, path, file }) => {
        const secret = Buffer.from(readTextFile(path).trim(), 'base64');
        if (!file.isFile() || secret.length !== KEY_BYTES) {
          this.#log.error({ path }, 'invalid service key: expected 32 bytes in base64');
          return [];
        }
        // An unchanged key retains its age when its file is rewritten along with the others.
        const previous = this.#keys.get(id);
        return [
          [
            id,
            { id, secret, sinceMs: previous?.secret.equals(secret) === true ? previous.sinceMs : file.mtimeMs },
          ] as const,
        ];
      });
      if (keys.length === 0) return;
      if (this.#state !== '') this.#log.info({ keys: keys.length }, 'service keys reloaded');
      this.#keys = new Map(keys);
      this.#state = state;
    } catch (error) {
      this.#log.error(
        { err: error, folder: this.#folder },
        'failed to read the service keys; still using the previous ones',
      );
    }
  }

  find(id: string): ServiceHmacKey | undefined {
    return this.#keys.get(id);
  }

  /** The key to sign with. */
  get current(): ServiceHmacKey {
    const all = [...this.#keys.values()].sort((a, b) => (a.id < b.id ? 1 : -1));
    const settledMs = Date.now() - this.#propagationMs;
    const current = all.find(({ sinceMs }) => sinceMs <= settledMs) ?? all.at(-1);
    if (current === undefined) throw new Error('no service key is loaded');
    return current;
  }
}
