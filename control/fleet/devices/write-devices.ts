import type { PoolClient } from 'pg';
import { failureResult, successResult } from '../../../core/result.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { errorOutcome, type OperationError, type Outcome } from '../../outcome.ts';
import { deviceAuditSubject, diffFields, type AuditEvent } from '../../security/audit/audit-entry.ts';
import { loadSiteIds, loadSiteMoveCheck, type SiteMove } from '../zones/site-members.ts';
import type { DeviceAttributes } from './stored-device.ts';

interface DeviceWithAttributes extends DeviceAttributes {
  readonly device: string;
}

interface DeviceChange {
  readonly device: string;
  readonly before: DeviceAttributes;
  readonly after: DeviceAttributes;
}

const GIVEN = `json_to_recordset($1) AS given (device text, class text, name text, site text, owner text, status text, tags text[],
  lat float8, lon float8, alt_m float8)`;
const POSITION = 'ST_SetSRID(ST_MakePoint(given.lon, given.lat), 4326)::geography';

/**
 * The only code that inserts devices. The caller has checked that all of them are new, and rolls back after an error.
 * @param tokenSite the `site` of the enrolment token, which was checked when the token was issued
 * @returns an audit event for each device
 */
export async function insertDevices(
  client: PoolClient,
  actor: Actor,
  devices: readonly DeviceWithAttributes[],
  registryVersion: string,
  tokenSite: string | null = null,
): Promise<Outcome<readonly AuditEvent[]>> {
  if (devices.length === 0) return successResult([]);
  await client.query(
    `INSERT INTO devices (id, class, name, site, owner, status, tags, position, altitude_m, registry_version)
     SELECT device, class, name, site, owner, status, tags, ${POSITION}, alt_m, $2 FROM ${GIVEN}`,
    [JSON.stringify(devices), registryVersion],
  );
  const siteIdOf = await loadSiteIds(
    client,
    devices.map(({ site }) => site),
  );
  const moves = devices.map(({ device, site }) => ({ device, from: tokenSite, to: site }));
  const refusal = (await checkSiteMoves(client, actor, moves)) ?? (await checkDevicesInZones(client, actor, devices));
  if (refusal !== undefined) return failureResult(refusal);
  return successResult(
    devices.map(({ device, ...attributes }) => {
      const siteId = siteIdOf(attributes.site);
      const after = { ...attributes, ...(siteId !== null && { site_id: siteId }) };
      return { action: 'device.add', subject: deviceAuditSubject(device), before: null, after };
    }),
  );
}

/**
 * Writes the attributes of existing devices. The caller rolls back after an error.
 * @returns an audit event for each device that changes, with `site_id` if it has joined or left a site
 */
export async function updateDevices(
  client: PoolClient,
  actor: Actor,
  changes: readonly DeviceChange[],
  registryVersion: string,
): Promise<Outcome<readonly AuditEvent[]>> {
  if (changes.length === 0) return successResult([]);
  await client.query(
    `UPDATE devices SET class = given.class, name = given.name, site = given.site, owner = given.owner, status = given.status,
       tags = given.tags, position = ${POSITION}, altitude_m = given.alt_m, version = version + 1, registry_version = $2
     FROM ${GIVEN} WHERE id = given.device`,
    [JSON.stringify(changes.map(({ device, after }) => ({ device, ...after }))), registryVersion],
  );
  const moves = changes.map(({ device, before, after }) => ({ device, from: before.site, to: after.site }));
  const siteIdOf = await loadSiteIds(
    client,
    moves.flatMap(({ from, to }) => [from, to]),
  );
  const refusal = (await checkSiteMoves(client, actor, moves)) ?? (await checkDevicesInZones(client, actor, changes));
  if (refusal !== undefined) return failureResult(refusal);
  const withSiteId = (attributes: DeviceAttributes) => ({ ...attributes, site_id: siteIdOf(attributes.site) });
  return successResult(
    changes.flatMap(({ device, before, after }): AuditEvent[] => {
      const compared = diffFields(withSiteId(before), withSiteId(after));
      return compared === undefined
        ? []
        : [{ action: 'device.change', subject: deviceAuditSubject(device), ...compared }];
    }),
  );
}

/** Bumps the devices' registry version so that the projection reloads them. */
export async function touchDevices(client: PoolClient, ids: readonly string[], registryVersion: string): Promise<void> {
  if (ids.length === 0) return;
  await client.query('UPDATE devices SET registry_version = $2 WHERE id = ANY($1)', [ids, registryVersion]);
}

async function checkSiteMoves(
  client: PoolClient,
  actor: Actor,
  moves: readonly SiteMove[],
): Promise<OperationError | undefined> {
  if (moves.every(({ from, to }) => from === to)) return undefined;
  const check = await loadSiteMoveCheck(client, actor);
  return moves.map((move) => check(move)).find(Boolean);
}

/** Rejects a change that leaves a device outside the actor's zones. */
async function checkDevicesInZones(
  client: PoolClient,
  actor: Actor,
  devices: readonly { readonly device: string }[],
): Promise<OperationError | undefined> {
  if (actor.zones === null) return undefined;
  const { rows } = await client.query<{ id: string }>(
    `SELECT d.id FROM devices d WHERE d.id = ANY($1) AND NOT ${deviceVisibleSql('$2')} ORDER BY d.id LIMIT 1`,
    [devices.map(({ device }) => device), actor.zones],
  );
  const [outside] = rows;
  if (outside === undefined) return undefined;
  return errorOutcome('forbidden', `${outside.id} would be outside the zones of ${actor.name}`).error;
}
