import type { Pool } from 'pg';
import { streetMapOrigins, streetMapSchema, type StreetMap } from '../../../contracts/api/street-map.ts';
import { failureResult, successResult } from '../../../core/result.ts';
import { ignoringUnknownFields } from '../../../core/unknown-fields.ts';
import { checkAllZonesAccess, type Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';

/** Null if no street map is set, or this release cannot read the setting. */
export async function loadStreetMap(database: Pick<Pool, 'query'>): Promise<StreetMap | null> {
  const { rows } = await database.query<{ definition: unknown }>('SELECT definition FROM street_map');
  return ignoringUnknownFields(streetMapSchema).safeParse(rows[0]?.definition).data ?? null;
}

/** @param map null returns to the offline map */
export async function setStreetMap(
  { database }: DatabaseStore,
  actor: Actor,
  map: StreetMap | null,
): Promise<Outcome<StreetMap | null>> {
  const forbidden = checkAllZonesAccess(actor);
  if (forbidden !== undefined) return failureResult(forbidden);
  return await changeWithAudit(database, actor, 'admin', async (client) => {
    await client.query('LOCK TABLE street_map IN EXCLUSIVE MODE');
    const before = await loadStreetMap(client);
    await client.query('DELETE FROM street_map');
    if (map !== null) await client.query('INSERT INTO street_map (definition) VALUES ($1)', [JSON.stringify(map)]);
    const change = { before: toAuditFields(before), after: toAuditFields(map) };
    const isUnchanged = JSON.stringify(before) === JSON.stringify(map);
    return successResult({
      result: map,
      audit: isUnchanged ? [] : [{ action: 'map.change', subject: 'map:street', ...change }],
    });
  });
}

/** Omits the URL, which may contain the provider's API key. */
const toAuditFields = (map: StreetMap | null) =>
  map && { kind: map.kind, origins: [...streetMapOrigins(map)], attribution: map.attribution };
