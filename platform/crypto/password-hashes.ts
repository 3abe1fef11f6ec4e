import { hash, verify } from '@node-rs/argon2';

/** OWASP's minimum for argon2id: 19 MiB, two passes, one lane. Takes about 12 ms of CPU time. */
const OPTIONS = { memoryCost: 19_456, timeCost: 2, parallelism: 1 };
/** More concurrent hashes would starve file I/O in the libuv thread pool. */
const MAX_CONCURRENT_HASHES = 2;

/** Hashes and verifies passwords with argon2id. Unknown users take as long to verify as known ones. */
export class PasswordHasher {
  readonly #waiting: (() => void)[] = [];
  #running = 0;
  #dummyHash: Promise<string> | undefined;

  async hash(password: string): Promise<string> {
    return await this.#withSlot(async () => await hash(password.normalize('NFKC'), OPTIONS));
  }

  /** @param stored undefined if the user does not exist or has no password */
  async verify(stored: string | undefined, password: string): Promise<boolean> {
    this.#dummyHash ??= this.hash('nobody has this password');
    const compared = stored ?? (await this.#dummyHash);
    const matches = await this.#withSlot(async () => await verify(compared, password.normalize('NFKC')));
    return matches && stored !== undefined;
  }

  async #withSlot<T>(work: () => Promise<T>): Promise<T> {
    while (this.#running >= MAX_CONCURRENT_HASHES) await new Promise<void>((resolve) => this.#waiting.push(resolve));
    this.#running += 1;
    try {
      return await work();
    } finally {
      this.#running -= 1;
      this.#waiting.shift()?.();
    }
  }
}
