import { isSeenBy, type Actor } from '../../actor.ts';
import type { DatabaseStore } from '../../stores.ts';

/** How far a clock is behind ours, in milliseconds; negative when it is ahead. */
export interface ListedClock {
  readonly offset_ms: number;
  readonly lowest_ms: number;
  readonly highest_ms: number;
  readonly envelopes: number;
  readonly updated_at: string;
  readonly device: string;
}

/** Those that are furthest off first. */
export async function listClocks(
  { database }: DatabaseStore,
  actor: Actor,
  limit: number,
): Promise<readonly ListedClock[]> {
  // Of a device that is not registered any more only who sees everything is told.
  const { rows } = await database.query<ListedClock>(
    `SELECT offset_ms, lowest_ms, highest_ms, envelopes::float8 AS envelopes,
            to_char(updated_at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"') AS updated_at, device_id AS device
     FROM device_clocks LEFT JOIN devices d ON d.id = device_id
     WHERE ${isSeenBy('$2')} ORDER BY abs(offset_ms) DESC, device_id LIMIT $1`,
    [limit, actor.zones],
  );
  return rows;
}
