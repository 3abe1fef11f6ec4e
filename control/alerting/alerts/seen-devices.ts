import type { Pool } from 'pg';
import type { Named } from '../../../contracts/api/parts.ts';
import { isSeenBy, type Actor } from '../../actor.ts';

interface SeenDevice extends Named {
  /** By metric; null where it has none. */
  readonly units: Readonly<Record<string, string | null>>;
}

/** Those of the devices that an actor may see, by id. */
export type SeenDevices = ReadonlyMap<string, SeenDevice>;

export async function loadSeenDevices(database: Pool, { zones }: Actor, ids: Iterable<string>): Promise<SeenDevices> {
  const { rows } = await database.query<SeenDevice>(
    `SELECT d.id, coalesce(d.name, d.id) AS name,
       (SELECT coalesce(json_object_agg(m.name, m.unit), '{}') FROM metrics m WHERE m.device_id = d.id) AS units
     FROM devices d WHERE d.id = ANY($2) AND ${isSeenBy('$1')}`,
    [zones, [...new Set(ids)]],
  );
  return new Map(rows.map((row) => [row.id, row]));
}
