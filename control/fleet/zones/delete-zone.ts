import { successResult } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { changeRegistry, type RegistryWriteResult } from '../../change-registry.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { zoneNotFound } from './visible-zones.ts';

/**
 * Deletes a zone unless a rule refers to it.
 * @param expectedVersion undefined skips the version check
 */
export async function deleteZone(
  stores: DatabaseStore,
  actor: Actor,
  id: string,
  expectedVersion?: number,
): Promise<Outcome<RegistryWriteResult<{ readonly zone: string }>>> {
  return await changeRegistry(stores, actor, { needs: 'admin' }, async (client) => {
    const { rows } = await client.query<{ version: number; name: string }>(
      'DELETE FROM zones WHERE id = $1 AND ($2::text[] IS NULL OR id = ANY($2)) RETURNING version, name',
      [id, actor.zones],
    );
    const [zone] = rows;
    if (zone === undefined) return zoneNotFound(id);
    if (expectedVersion !== undefined && expectedVersion !== zone.version) {
      const detail = `the zone ${id} was changed by someone else: expected version ${expectedVersion}, found ${zone.version}`;
      return errorOutcome('version-mismatch', detail);
    }
    const { rows: rules } = await client.query<{ id: string }>(
      `SELECT id FROM (SELECT DISTINCT ON (id) id, definition FROM rules ORDER BY id, version DESC) newest
       WHERE definition->>'zone' = $1 OR definition->'scope'->'zones' ? $1 ORDER BY id`,
      [id],
    );
    if (rules.length > 0) {
      return errorOutcome(
        'zone-in-use',
        `rules use the zone ${id}: change ${rules.map((rule) => rule.id).join(', ')} first`,
      );
    }
    return successResult({
      result: { zone: id },
      audit: [{ action: 'zone.delete', subject: `zone:${id}`, before: { ...zone }, after: null }],
    });
  });
}
