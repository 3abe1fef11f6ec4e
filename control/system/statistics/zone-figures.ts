import type { Pool } from 'pg';
import type { NamedRef } from '../../../contracts/api/common.ts';
import type { Statistics } from '../../../contracts/api/statistics.ts';
import type { ZoneMembershipCache } from '../../fleet/zones/zone-membership.ts';
import { countAlertsByZone } from './alert-figures.ts';
import type { IntakeStep } from './intake-figures.ts';
import { countRefusedByDevice } from './refusal-figures.ts';
import type { StatisticsScope } from './statistics-scope.ts';

type ZoneFigures = Statistics['zones'][number];

const MOST_ZONES = 500;

/** Each zone of the scope, and the devices that are in none where everything is meant. */
export async function loadZoneFigures(
  database: Pool,
  members: ZoneMembershipCache,
  scope: StatisticsScope,
  intake: readonly IntakeStep[],
): Promise<readonly ZoneFigures[]> {
  if (scope.device !== undefined) return [];
  const { rows: zones } = await database.query<NamedRef>(
    `SELECT id, name FROM zones WHERE $1::text[] IS NULL OR id = ANY($1) ORDER BY name, id LIMIT ${MOST_ZONES}`,
    [scope.zones],
  );
  const alerts = await countAlertsByZone(database, scope);
  const refused = await countRefusedByDevice(database, scope);
  const devices = new Map<string | null, { count: number; refused: number }>();
  for (const [device, its] of await members.read()) {
    for (const zone of its.length === 0 ? [null] : its) {
      const known = devices.get(zone) ?? { count: 0, refused: 0 };
      devices.set(zone, { count: known.count + 1, refused: known.refused + (refused.get(device) ?? 0) });
    }
  }
  const shown: readonly (NamedRef | null)[] = scope.zones === null && devices.has(null) ? [...zones, null] : zones;
  return shown.map((zone) => {
    const id = zone?.id ?? null;
    const { count = 0, refused: refusedThere = 0 } = devices.get(id) ?? {};
    const own = intake.filter((step) => (id === null ? step.zones.length === 0 : step.zones.includes(id)));
    return {
      zone,
      devices: count,
      availability: availabilityOf(own),
      alerts: alerts.get(id) ?? 0,
      refused: refusedThere,
    };
  });
}

/** Null where there was no device. */
export function availabilityOf(intake: readonly Pick<IntakeStep, 'devices' | 'heard'>[]): number | null {
  const devices = intake.reduce((sum, step) => sum + step.devices, 0);
  return devices === 0 ? null : intake.reduce((sum, step) => sum + step.heard, 0) / devices;
}
