import type { Outcome } from '../../../control/outcome.ts';
import type { CallerPermissions } from '../../../control/identity/sessions/find-permissions.ts';

/** Upper bound on how long a revoked permission stays effective. */
const GOOD_FOR_MS = 4000;
const MOST_KEPT = 10_000;

interface Known {
  readonly rights: Promise<Outcome<CallerPermissions>>;
  readonly readAtMs: number;
}

/** What sessions and tokens may do, read again every few seconds and once for all who ask at the same time. */
export class PermissionsCache {
  readonly #known = new Map<string, Known>();

  async find(key: string, read: () => Promise<Outcome<CallerPermissions>>): Promise<Outcome<CallerPermissions>> {
    const nowMs = performance.now();
    const known = this.#known.get(key);
    if (known !== undefined && nowMs - known.readAtMs < GOOD_FOR_MS) return await known.rights;
    if (this.#known.size >= MOST_KEPT) this.#known.clear();
    const rights = read();
    this.#known.set(key, { rights, readAtMs: nowMs });
    try {
      return await rights;
    } catch (error) {
      // Nobody is told for seconds that the database was away for a moment.
      if (this.#known.get(key)?.rights === rights) this.#known.delete(key);
      throw error;
    }
  }

  /** After a change that the server itself has made. */
  invalidate(key: string): void {
    this.#known.delete(key);
  }
}
