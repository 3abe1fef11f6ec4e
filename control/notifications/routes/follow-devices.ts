import type { Pool } from 'pg';
import { uniteZones, zonesNeededByAccount } from '../../../core/notifications/recipient-zones.ts';
import { successResult } from '../../../core/result.ts';
import { SYSTEM_ACTOR } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import { updateFollowingZones } from './route-accounts.ts';

/**
 * Adds the sites that routes have come to cover because a device was added, moved or tagged, or its alerts would not
 * reach these accounts. It takes no site away, where an alert may still be active, and leaves it to an admin to give all
 * of them for the sake of a device without a site.
 */
export async function followDevices(database: Pool): Promise<void> {
  const { rows } = await database.query<{ handle: string }>(
    'SELECT handle FROM accounts JOIN route_accounts ON account_id = id WHERE follows_routes AND zones IS NOT NULL',
  );
  if (rows.length === 0) return;
  const handles = rows.map(({ handle }) => handle);
  await changeWithAudit(database, SYSTEM_ACTOR, 'admin', async (client) => {
    const audit = await updateFollowingZones(client, handles, ({ handle, zones }, routes, fleet) => {
      const devices = fleet.devices.filter((device) => device.zones.length > 0);
      return uniteZones([zones, zonesNeededByAccount(handle, routes, { ...fleet, devices }) ?? []]);
    });
    return successResult({ result: undefined, audit });
  });
}
