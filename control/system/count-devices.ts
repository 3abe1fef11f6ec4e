import type { SystemStatus } from '../../contracts/api/platform.ts';
import { deviceVisibleSql, type Actor } from '../actor.ts';
import { DEVICE_STATES_BY_RANK, deviceStateRankSql, type DeviceStores } from '../fleet/devices/presence.ts';

/** Counts the devices visible to the actor, by state. */
export async function countDevicesByState(
  { database, contacts }: DeviceStores,
  actor: Actor,
): Promise<SystemStatus['devices']> {
  const fleet = await contacts.read();
  const { rows } = await database.query<{ rank: number; devices: number }>(
    `SELECT ${deviceStateRankSql('$2', '$3')} AS rank, count(*)::int AS devices FROM devices d
     WHERE d.retired_at IS NULL AND ${deviceVisibleSql('$1')} GROUP BY 1`,
    [actor.zones, fleet.online, fleet.late],
  );
  const counts = { total: 0, online: 0, late: 0, silent: 0, disabled: 0 };
  for (const { rank, devices } of rows) {
    const state = DEVICE_STATES_BY_RANK[rank];
    if (state === undefined) continue;
    counts[state] = devices;
    counts.total += devices;
  }
  return counts;
}
