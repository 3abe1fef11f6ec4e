import type { Pool } from 'pg';
import { bumpRegistryVersion } from '../../../platform/postgres/registry-version.ts';
import { inTransaction } from '../../../platform/postgres/transaction.ts';

const HAS_NEWER_POSITION = `d.class = 'mobile' AND (d.position_at IS NULL OR d.position_at < n.time)`;

/**
 * Updates the registry position of mobile devices to their newest report, by device time. All moves share one registry
 * version, because each version invalidates every process's caches.
 */
export class MobilePositionUpdater {
  readonly #database: Pool;

  constructor(database: Pool) {
    this.#database = database;
  }

  async check(): Promise<void> {
    // Do not bump the registry version if no device has moved.
    const { rowCount } = await this.#database.query(
      `SELECT 1 FROM newest_positions n JOIN devices d ON d.id = n.device_id WHERE ${HAS_NEWER_POSITION} LIMIT 1`,
    );
    if (rowCount === 0) return;
    await inTransaction(this.#database, async (client) => {
      const version = await bumpRegistryVersion(client);
      await client.query(
        `UPDATE devices d
         SET position = n.position, altitude_m = n.altitude_m, position_at = n.time, registry_version = $1
         FROM newest_positions n WHERE n.device_id = d.id AND ${HAS_NEWER_POSITION}`,
        [version],
      );
    });
  }
}
