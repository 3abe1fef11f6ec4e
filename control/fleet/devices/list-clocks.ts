import { deviceVisibleSql, type Actor } from '../../actor.ts';
import type { DatabaseStore } from '../../stores.ts';

/** How far a device clock is behind the server, in milliseconds; negative if ahead. */
export interface DeviceClockOffset {
  readonly offset_ms: number;
  readonly lowest_ms: number;
  readonly highest_ms: number;
  readonly envelopes: number;
  readonly updated_at: string;
  readonly device: string;
}

/** Lists device clock offsets, largest first. */
export async function listClockOffsets(
  { database }: DatabaseStore,
  actor: Actor,
  limit: number,
): Promise<readonly DeviceClockOffset[]> {
  // Clocks of devices that are no longer registered are visible only to users without zone limits.
  const { rows } = await database.query<DeviceClockOffset>(
    `SELECT offset_ms, lowest_ms, highest_ms, envelopes::float8 AS envelopes,
            to_char(updated_at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"') AS updated_at, device_id AS device
     FROM device_clocks LEFT JOIN devices d ON d.id = device_id
     WHERE ${deviceVisibleSql('$2')} ORDER BY abs(offset_ms) DESC, device_id LIMIT $1`,
    [limit, actor.zones],
  );
  return rows;
}
