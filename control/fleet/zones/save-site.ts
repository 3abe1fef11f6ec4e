import type { PoolClient } from 'pg';
import type { NamedRef } from '../../../contracts/api/common.ts';
import type { SavedSite } from '../../../contracts/api/sites.ts';
import { successResult } from '../../../core/result.ts';
import { checkAllZonesAccess, checkRole, type Actor } from '../../actor.ts';
import { changeRegistry, type RegistryWriteResult } from '../../change-registry.ts';
import { errorOutcome, fieldErrorOutcome, type Outcome } from '../../outcome.ts';
import { deviceAuditSubject, type AuditEvent } from '../../security/audit/audit-entry.ts';
import type { DatabaseStore } from '../../stores.ts';
import { addZonesToEarlierAlerts } from './earlier-alerts.ts';
import { membershipEvent } from './site-members.ts';

interface StoredSite extends NamedRef {
  readonly version: number;
}

/**
 * Adds or renames a site. Devices that already have the name as their `site` join it.
 * @param expectedVersion 0 for a new site; undefined skips the version check
 */
export async function saveSite(
  stores: DatabaseStore,
  actor: Actor,
  site: NamedRef,
  expectedVersion?: number,
): Promise<Outcome<RegistryWriteResult<SavedSite>>> {
  const refusal = checkRole('admin', actor) ?? checkAllZonesAccess(actor);
  if (refusal !== undefined) return { ok: false, error: refusal };
  return await changeRegistry(stores, actor, { needs: 'admin' }, async (client, registryVersion) => {
    const stored = await findSiteToSave(client, site, expectedVersion);
    if (!stored.ok) return stored;
    const before = stored.value;
    const isSame = before?.name === site.name;
    const after = { ...site, version: (before?.version ?? 0) + (isSame ? 0 : 1) };
    const audit = isSame ? [] : await writeSite(client, before, after, registryVersion);
    const { rows } = await client.query<{ id: string }>(
      'SELECT id FROM devices WHERE site = $1 AND retired_at IS NULL ORDER BY id',
      [site.name],
    );
    return successResult({ result: { ...after, devices: rows.map(({ id }) => id) }, audit });
  });
}

/** Returns the site as it is stored, or undefined for a new one, unless the id or the name cannot be used. */
async function findSiteToSave(
  client: PoolClient,
  { id, name }: NamedRef,
  expectedVersion: number | undefined,
): Promise<Outcome<StoredSite | undefined>> {
  const { rows } = await client.query<StoredSite & { readonly is_site: boolean }>(
    'SELECT id, name, version, is_site FROM zones WHERE id = $1 OR (is_site AND name = $2)',
    [id, name],
  );
  const stored = rows.find((zone) => zone.id === id);
  const namesake = rows.find((zone) => zone.id !== id);
  if (stored?.is_site === false) return fieldErrorOutcome('id', `${id} belongs to a zone with an area: choose another`);
  if (namesake !== undefined) return fieldErrorOutcome('name', `belongs to the site ${namesake.id}: choose another`);
  if (stored !== undefined && expectedVersion === 0)
    return errorOutcome('version-mismatch', `the site ${id} already exists, as "${stored.name}": choose another id`);
  const version = stored?.version ?? 0;
  if (expectedVersion !== undefined && expectedVersion !== version) {
    const detail = `the site ${id} was changed by someone else: expected version ${expectedVersion}, found ${version}`;
    return errorOutcome('version-mismatch', detail);
  }
  // A geofence may name a zone that does not exist yet.
  const { rows: geofences } = await client.query<{ id: string }>(
    `SELECT id FROM current_rules WHERE stored_definition->>'zone' = $1 ORDER BY id LIMIT 1`,
    [id],
  );
  const [geofence] = geofences;
  if (geofence === undefined) return successResult(stored);
  return fieldErrorOutcome('id', `${id} is the area of the geofence ${geofence.id}: choose another`);
}

/** Writes a site whose id and name are free, within the caller's registry transaction. */
export async function writeSite(
  client: PoolClient,
  before: StoredSite | undefined,
  { id, name, version }: StoredSite,
  registryVersion: string,
): Promise<readonly AuditEvent[]> {
  await client.query(
    `INSERT INTO zones (id, name, area, is_site, version, registry_version)
     VALUES ($1, $2, ST_GeomFromText('MULTIPOLYGON EMPTY', 4326), true, $3, $4)
     ON CONFLICT (id) DO UPDATE SET name = $2, version = $3, registry_version = $4`,
    [id, name, version, registryVersion],
  );
  const joined = await client.query<{ id: string }>(
    'UPDATE devices SET registry_version = $2 WHERE site = $1 RETURNING id',
    [name, registryVersion],
  );
  const relabelled = before === undefined ? [] : await relabel(client, before.name, name, registryVersion);
  if (joined.rows.length > 0) await addZonesToEarlierAlerts(client, [id]);
  const subject = `zone:${id}`;
  const saved: AuditEvent =
    before === undefined
      ? { action: 'zone.add', subject, before: null, after: { version, name, is_site: true } }
      : { action: 'zone.change', subject, before: { name: before.name }, after: { name } };
  return [saved, ...joined.rows.map((device) => membershipEvent(device.id, null, id)), ...relabelled];
}

/** Keeps the devices and the unused enrolment tokens of a renamed site in it. */
async function relabel(
  client: PoolClient,
  from: string,
  to: string,
  registryVersion: string,
): Promise<readonly AuditEvent[]> {
  await client.query('UPDATE enrolment_tokens SET site = $2 WHERE site = $1 AND used_at IS NULL', [from, to]);
  const { rows } = await client.query<{ id: string }>(
    'UPDATE devices SET site = $2, version = version + 1, registry_version = $3 WHERE site = $1 RETURNING id',
    [from, to, registryVersion],
  );
  return rows.map(({ id }) => ({
    action: 'device.change',
    subject: deviceAuditSubject(id),
    before: { site: from },
    after: { site: to },
  }));
}
