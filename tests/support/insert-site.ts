import type { Pool } from 'pg';

/** Stores a site without an audit entry or a new registry version. */
export async function insertSite(database: Pool, id: string, name: string): Promise<void> {
  await database.query(
    `INSERT INTO zones (id, name, area, registry_version, is_site) VALUES ($1, $2, 'SRID=4326;MULTIPOLYGON EMPTY', 1, true)`,
    [id, name],
  );
}
