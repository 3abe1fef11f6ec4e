import type { Pool } from 'pg';
import type { NamedRef } from '../../../contracts/api/common.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';

interface SeenDevice extends NamedRef {
  /** By metric; null where it has none. */
  readonly units: Readonly<Record<string, string | null>>;
}

/** Those of the devices that an actor may see, by id. */
export type SeenDevices = ReadonlyMap<string, SeenDevice>;

export async function loadSeenDevices(database: Pool, { zones }: Actor, ids: Iterable<string>): Promise<SeenDevices> {
  const { rows } = await database.query<SeenDevice>(
    `SELECT d.id, coalesce(d.name, d.id) AS name,
       (SELECT coalesce(json_object_agg(m.name, m.unit), '{}') FROM metrics m WHERE m.device_id = d.id) AS units
     FROM devices d WHERE d.id = ANY($2) AND ${deviceVisibleSql('$1')}`,
    [zones, [...new Set(ids)]],
  );
  return new Map(rows.map((row) => [row.id, row]));
}
