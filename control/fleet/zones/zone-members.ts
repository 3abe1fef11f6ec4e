import type { Pool } from 'pg';
import { Recent } from '../../recent.ts';

const GOOD_FOR_MS = 30_000;

/** Which zones each device is in, of those that are not retired. Found for all at once and kept for a while: it takes long for many. */
export class ZoneMembers {
  readonly #database: Pool;
  readonly #recent = new Recent<ReadonlyMap<string, readonly string[]>>(GOOD_FOR_MS);

  constructor(database: Pool) {
    this.#database = database;
  }

  async read(): Promise<ReadonlyMap<string, readonly string[]>> {
    return await this.#recent.find('', async () => {
      const { rows } = await this.#database.query<{ id: string; zones: readonly string[] }>(
        `SELECT d.id, ARRAY(SELECT z.id FROM zones z WHERE ST_Covers(z.area, d.position::geometry)) AS zones
         FROM devices d WHERE d.retired_at IS NULL`,
      );
      return new Map(rows.map(({ id, zones }) => [id, zones]));
    });
  }
}
