import type { SensorGroupsQuery } from '../../../contracts/api/overview.ts';
import type { ZoneScope } from '../../zone-scope.ts';
import { matchesText, type FleetRoster, type RosterDevice } from './fleet-roster.ts';

/** The devices other than stations that the caller may see and that match the filters, sorted by name. */
export async function selectSensors(
  roster: FleetRoster,
  zones: ZoneScope,
  { zone, text }: Pick<SensorGroupsQuery, 'zone' | 'text'>,
): Promise<readonly RosterDevice[]> {
  if (zone !== undefined && zones !== null && !zones.includes(zone)) return [];
  const devices = await roster.read(zone === undefined ? zones : [zone]);
  return devices.filter((device) => device.kind !== 'station' && matchesText(device, text));
}
