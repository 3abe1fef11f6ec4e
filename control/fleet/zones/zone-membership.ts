import type { Pool } from 'pg';
import { TtlCache } from '../../ttl-cache.ts';
import { deviceZonesSql } from './device-in-zone.ts';

const CACHE_TTL_MS = 30_000;

/** Maps each non-retired device to its zones. Cached, because the query is slow for a large fleet. */
export class ZoneMembershipCache {
  readonly #database: Pool;
  readonly #cache = new TtlCache<ReadonlyMap<string, readonly string[]>>(CACHE_TTL_MS);

  constructor(database: Pool) {
    this.#database = database;
  }

  async read(): Promise<ReadonlyMap<string, readonly string[]>> {
    return await this.#cache.get('', async () => {
      const { rows } = await this.#database.query<{ id: string; zones: readonly string[] }>(
        `SELECT d.id, ${deviceZonesSql()} AS zones
         FROM devices d WHERE d.retired_at IS NULL`,
      );
      return new Map(rows.map(({ id, zones }) => [id, zones]));
    });
  }
}
