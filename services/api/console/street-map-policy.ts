import { setTimeout as delay } from 'node:timers/promises';
import type { FastifyReply } from 'fastify';
import { streetMapOrigins } from '../../../contracts/api/street-map.ts';
import type { DatabaseStore } from '../../../control/stores.ts';
import { loadStreetMap } from '../../../control/system/street-map/street-map.ts';
import { TtlCache } from '../../../control/ttl-cache.ts';
import { stretchable } from '../../../platform/lifecycle/deadlines.ts';

const CACHE_TTL_MS = 1000;
/** The console must open while the database is down, so a page waits only this long for the setting. */
const MAX_WAIT_MS = 500;

/** Extends the Content Security Policy of the console's pages by the origins of the street map. */
export class StreetMapPolicy {
  readonly #stores: DatabaseStore;
  readonly #cache = new TtlCache<void>(CACHE_TTL_MS);
  #origins: readonly string[] = [];

  constructor(stores: DatabaseStore) {
    this.#stores = stores;
  }

  async reload(): Promise<void> {
    this.#cache.invalidate('');
    await this.#refresh();
  }

  async apply(reply: FastifyReply): Promise<void> {
    await Promise.race([this.#refresh(), delay(stretchable(MAX_WAIT_MS), undefined, { ref: false })]);
    if (this.#origins.length === 0) return;
    const policy = String(reply.getHeader('content-security-policy'));
    void reply.header('content-security-policy', `${policy};connect-src 'self' ${this.#origins.join(' ')}`);
  }

  /** Keeps the last known origins if the database fails. */
  async #refresh(): Promise<void> {
    await this.#cache.get('', async () => {
      const map = await loadStreetMap(this.#stores.database).catch(() => undefined);
      if (map !== undefined) this.#origins = map === null ? [] : streetMapOrigins(map);
    });
  }
}
