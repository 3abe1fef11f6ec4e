import { createCipheriv, createDecipheriv, createHmac, hkdfSync, randomBytes, timingSafeEqual } from 'node:crypto';

/** Where a secret is stored. Used as associated data, so that a ciphertext copied elsewhere cannot be decrypted. */
export interface SecretEncryptionContext {
  readonly table: string;
  readonly column: string;
  readonly row: string;
}

const KEY = /^([a-z0-9-]{1,32}):([A-Za-z0-9+/_-]{43}=?)$/;
const SEALED = /^([a-z0-9-]{1,32})\.([A-Za-z0-9_-]+)$/;
const IV_BYTES = 12;
const TAG_BYTES = 16;

export class KeyRingError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'KeyRingError';
  }
}

/**
 * Encrypts stored secrets with AES-256-GCM. The newest key encrypts, and each ciphertext names the key that decrypts
 * it, which allows rotation. Keyed hashes derive from the oldest key, which must stay in the ring while they are in
 * use.
 */
export class KeyRing {
  readonly #keys: ReadonlyMap<string, Buffer>;
  readonly #newest: string;
  readonly #hashRoot: Buffer;

  private constructor(keys: ReadonlyMap<string, Buffer>) {
    const names = [...keys.keys()];
    const [newest, oldest] = [names[0], keys.get(names.at(-1) ?? '')];
    if (newest === undefined || oldest === undefined) throw new KeyRingError('a key ring needs a key');
    this.#keys = keys;
    this.#newest = newest;
    this.#hashRoot = oldest;
  }

  /** Parses whitespace-separated `name:key` pairs, newest first. A key is 32 bytes in base64. */
  static parse(text: string): KeyRing {
    const keys = new Map<string, Buffer>();
    for (const part of text.trim().split(/\s+/)) {
      const [, name, key] = KEY.exec(part) ?? [];
      if (name === undefined || key === undefined) {
        throw new KeyRingError('each key is written as name:key, with 32 bytes in base64 (openssl rand -base64 32)');
      }
      if (keys.has(name)) throw new KeyRingError(`two keys have the name ${name}`);
      keys.set(name, Buffer.from(key, 'base64'));
    }
    return new KeyRing(keys);
  }

  /** Generates a new `name:key` entry. */
  static createKey(name: string): string {
    return `${name}:${randomBytes(32).toString('base64')}`;
  }

  get newest(): string {
    return this.#newest;
  }

  seal(secret: string, location: SecretEncryptionContext): string {
    const iv = randomBytes(IV_BYTES);
    const cipher = createCipheriv('aes-256-gcm', this.#keyFor(this.#newest), iv);
    cipher.setAAD(associatedData(this.#newest, location));
    const sealed = Buffer.concat([iv, cipher.update(secret, 'utf8'), cipher.final(), cipher.getAuthTag()]);
    return `${this.#newest}.${sealed.toString('base64url')}`;
  }

  /** Decrypts a secret. Throws if its key is missing, or if it was modified or encrypted for another location. */
  open(sealed: string, location: SecretEncryptionContext): string {
    const [, name, body] = SEALED.exec(sealed) ?? [];
    if (name === undefined || body === undefined) throw new KeyRingError('this is not an encrypted secret');
    const bytes = Buffer.from(body, 'base64url');
    if (bytes.length < IV_BYTES + TAG_BYTES) throw new KeyRingError('this sealed secret is too short');
    const decipher = createDecipheriv('aes-256-gcm', this.#keyFor(name), bytes.subarray(0, IV_BYTES));
    decipher.setAAD(associatedData(name, location));
    decipher.setAuthTag(bytes.subarray(-TAG_BYTES));
    try {
      return decipher.update(bytes.subarray(IV_BYTES, -TAG_BYTES), undefined, 'utf8') + decipher.final('utf8');
    } catch {
      throw new KeyRingError(
        `the secret in ${location.table}.${location.column} was changed, or belongs to another row`,
      );
    }
  }

  /** Whether the secret was encrypted with a key other than the newest. */
  isOutdated(sealed: string): boolean {
    return !sealed.startsWith(`${this.#newest}.`);
  }

  /** Deterministic HMAC of the text, which cannot be brute-forced without the key ring. */
  hash(purpose: string, text: string): Buffer {
    return createHmac('sha256', this.derive(purpose)).update(text, 'utf8').digest();
  }

  isHash(hash: Uint8Array, purpose: string, text: string): boolean {
    const expected = this.hash(purpose, text);
    return hash.length === expected.length && timingSafeEqual(hash, expected);
  }

  /** Derives a 32-byte key for one purpose with HKDF. */
  derive(purpose: string): Buffer {
    return Buffer.from(hkdfSync('sha256', this.#hashRoot, '', `telltale ${purpose}`, 32));
  }

  #keyFor(name: string): Buffer {
    const key = this.#keys.get(name);
    if (key === undefined) throw new KeyRingError(`the key ${name} is missing in the key ring`);
    return key;
  }
}

function associatedData(key: string, { table, column, row }: SecretEncryptionContext): Buffer {
  return Buffer.from(JSON.stringify([key, table, column, row]), 'utf8');
}
