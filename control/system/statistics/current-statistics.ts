import type { Statistics } from '../../../contracts/api/statistics.ts';
import { deviceVisibleSql } from '../../actor.ts';
import type { DeviceStores } from '../../fleet/devices/presence.ts';
import type { StatisticsScope } from './statistics-scope.ts';

const SECOND_US = 1e6;

/** Returns the current device counts and the recent message and reading rates of the online devices. */
export async function loadCurrentStatistics(
  { database, contacts }: DeviceStores,
  { zones, device }: Pick<StatisticsScope, 'zones' | 'device'>,
): Promise<Statistics['now']> {
  const fleet = await contacts.read();
  const { rows } = await database.query<{ devices: number; online: readonly string[] }>(
    `SELECT count(*)::int AS devices, coalesce(array_agg(d.id) FILTER (WHERE NOT d.disabled AND d.id = ANY($3::text[])), '{}') AS online
     FROM devices d WHERE d.retired_at IS NULL AND ($2::text IS NULL OR d.id = $2) AND ${deviceVisibleSql('$1')}`,
    [zones, device ?? null, [...fleet.online, ...fleet.late]],
  );
  const { devices, online } = rows[0] ?? { devices: 0, online: [] };
  let [packsPerS, readingsPerS] = [0, 0];
  for (const id of online) {
    const contact = fleet.find(id);
    if (contact?.periodUs === undefined) continue;
    const own = SECOND_US / Math.max(1, contact.periodUs);
    packsPerS += own;
    readingsPerS += (own * contact.readings) / contact.packs;
  }
  return { devices, online: online.length, readings_per_s: readingsPerS, packs_per_s: packsPerS };
}
