import { successResult } from '../../../core/result.ts';
import { checkAllZonesAccess, type Actor } from '../../actor.ts';
import { changeRegistry, type RegistryWriteResult } from '../../change-registry.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { zoneNotFound } from './visible-zones.ts';
import { deviceInZoneSql } from './device-in-zone.ts';
import { membershipEvent } from './site-members.ts';
import { listSiteUsers } from './site-users.ts';

/**
 * Deletes a zone unless a rule refers to it. A site needs a global admin, and nothing else may name it either. Its
 * devices keep its name as a label.
 * @param expectedVersion undefined skips the version check
 */
export async function deleteZone(
  stores: DatabaseStore,
  actor: Actor,
  id: string,
  expectedVersion?: number,
): Promise<Outcome<RegistryWriteResult<{ readonly zone: string }>>> {
  return await changeRegistry(stores, actor, { needs: 'admin' }, async (client, registryVersion) => {
    const { rows } = await client.query<{ version: number; name: string; is_site: boolean }>(
      'SELECT version, name, is_site FROM zones WHERE id = $1 AND ($2::text[] IS NULL OR id = ANY($2))',
      [id, actor.zones],
    );
    if (rows[0] === undefined) return zoneNotFound(id);
    const { is_site: isSite, ...zone } = rows[0];
    const forbidden = isSite ? checkAllZonesAccess(actor) : undefined;
    if (forbidden !== undefined) return { ok: false, error: forbidden };
    if (expectedVersion !== undefined && expectedVersion !== zone.version) {
      const detail = `the zone ${id} was changed by someone else: expected version ${expectedVersion}, found ${zone.version}`;
      return errorOutcome('version-mismatch', detail);
    }
    const { rows: rules } = await client.query<{ id: string }>(
      `SELECT id FROM current_rules
       WHERE stored_definition->>'zone' = $1 OR stored_definition->'scope'->'zones' ? $1 ORDER BY id`,
      [id],
    );
    if (rules.length > 0) {
      return errorOutcome(
        'zone-in-use',
        `rules use the ${isSite ? 'site' : 'zone'} ${id}: change ${rules.map((rule) => rule.id).join(', ')} first`,
      );
    }
    const users = isSite ? await listSiteUsers(client, id) : [];
    if (users.length > 0)
      return errorOutcome('zone-in-use', `the site ${id} is in use: change ${users.join(', ')} first`);
    const members = await client.query<{ id: string }>(
      `UPDATE devices d SET registry_version = $2 FROM zones z WHERE z.id = $1 AND ${deviceInZoneSql()} RETURNING d.id`,
      [id, registryVersion],
    );
    await client.query('DELETE FROM zones WHERE id = $1', [id]);
    const left = isSite ? members.rows.map((device) => membershipEvent(device.id, id, null)) : [];
    return successResult({
      result: { zone: id },
      audit: [{ action: 'zone.delete', subject: `zone:${id}`, before: zone, after: null }, ...left],
    });
  });
}
