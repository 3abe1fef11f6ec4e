import type { PoolClient } from 'pg';
import { DEMO_HISTORY_MS, DEMO_SENSOR_IDS, DEMO_SENSORS, DEMO_SITES } from '../../../core/demo/demo-sensors.ts';
import { successResult } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { writeDeviceRegistrations, type DeviceRegistration } from '../../fleet/devices/register-devices.ts';
import { writeSite } from '../../fleet/zones/save-site.ts';
import type { Outcome } from '../../outcome.ts';
import type { AuditEvent } from '../../security/audit/audit-entry.ts';

/** The site label of the fridge and the tank in release 0.6.0. */
const FORMER_LABEL = 'Demo';

/**
 * Adds the sites of the demo's sensors, and dates the sensors back to the start of their history. It does so once, so
 * that a site that the user has deleted stays away.
 */
export async function writeDemoSites(
  client: PoolClient,
  actor: Actor,
  devices: readonly DeviceRegistration[],
  registryVersion: string,
): Promise<Outcome<readonly AuditEvent[]>> {
  const sensors = devices.filter(({ id }) => DEMO_SENSOR_IDS.includes(id));
  const sites = DEMO_SITES.filter(({ name }) => sensors.some(({ site }) => site === name));
  if (sites.length === 0) return successResult([]);
  const { rowCount } = await client.query('UPDATE demo SET has_sites = true WHERE NOT has_sites');
  if (rowCount === 0) return successResult([]);

  const { rows: stored } = await client.query<{ id: string; site: string | null }>(
    `UPDATE devices SET created_at = least(created_at, now() - $2 * interval '1 millisecond')
     WHERE id = ANY($1) AND id IN (TABLE demo_devices) AND retired_at IS NULL RETURNING id, site`,
    [DEMO_SENSOR_IDS, DEMO_HISTORY_MS],
  );
  const unplaced = DEMO_SENSORS.filter(({ id }) =>
    stored.some((device) => device.id === id && device.site === FORMER_LABEL),
  ).map(({ id, site }) => ({ id, site, position: null, keys: [], apiKeys: [] }));
  const placed = await writeDeviceRegistrations(client, actor, unplaced, registryVersion, 'known');
  if (!placed.ok) return placed;

  const audit = [...placed.value.audit];
  const { rows: zones } = await client.query<{ id: string; name: string }>(
    'SELECT id, name FROM zones WHERE id = ANY($1) OR name = ANY($2)',
    [sites.map(({ id }) => id), sites.map(({ name }) => name)],
  );
  for (const site of sites) {
    if (zones.some(({ id, name }) => id === site.id || name === site.name)) continue;
    audit.push(...(await writeSite(client, undefined, { ...site, version: 1 }, registryVersion)));
  }
  return successResult(audit);
}
