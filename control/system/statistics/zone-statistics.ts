import type { Pool } from 'pg';
import type { NamedRef } from '../../../contracts/api/common.ts';
import type { Statistics } from '../../../contracts/api/statistics.ts';
import type { ZoneMembershipCache } from '../../fleet/zones/zone-membership.ts';
import { countAlertsByZone } from './alert-statistics.ts';
import type { IntakeBucket } from './intake-statistics.ts';
import { countRejectionsByDevice } from './rejection-statistics.ts';
import type { StatisticsScope } from './statistics-scope.ts';

type ZoneStatistics = Statistics['zones'][number];

const MAX_ZONES = 500;

/**
 * Returns the totals of each zone in the scope, plus a row for devices outside all zones if the scope is unfiltered.
 */
export async function loadZoneStatistics(
  database: Pool,
  membership: ZoneMembershipCache,
  scope: StatisticsScope,
  intake: readonly IntakeBucket[],
): Promise<readonly ZoneStatistics[]> {
  if (scope.device !== undefined) return [];
  const { rows: zones } = await database.query<NamedRef>(
    `SELECT id, name FROM zones WHERE $1::text[] IS NULL OR id = ANY($1) ORDER BY name, id LIMIT ${MAX_ZONES}`,
    [scope.zones],
  );
  const alerts = await countAlertsByZone(database, scope);
  const refused = await countRejectionsByDevice(database, scope);
  const devices = new Map<string | null, { count: number; refused: number }>();
  for (const [device, deviceZones] of await membership.read()) {
    for (const zone of deviceZones.length === 0 ? [null] : deviceZones) {
      const known = devices.get(zone) ?? { count: 0, refused: 0 };
      devices.set(zone, { count: known.count + 1, refused: known.refused + (refused.get(device) ?? 0) });
    }
  }
  const shown: readonly (NamedRef | null)[] = scope.zones === null && devices.has(null) ? [...zones, null] : zones;
  return shown.map((zone) => {
    const id = zone?.id ?? null;
    const { count = 0, refused: rejected = 0 } = devices.get(id) ?? {};
    const own = intake.filter((step) => (id === null ? step.zones.length === 0 : step.zones.includes(id)));
    return {
      zone,
      devices: count,
      availability: availabilityOf(own),
      alerts: alerts.get(id) ?? 0,
      refused: rejected,
    };
  });
}

/** Returns uptime from 0 to 1, or null if there were no devices. */
export function availabilityOf(intake: readonly Pick<IntakeBucket, 'devices' | 'heard'>[]): number | null {
  const devices = intake.reduce((sum, step) => sum + step.devices, 0);
  return devices === 0 ? null : intake.reduce((sum, step) => sum + step.heard, 0) / devices;
}
