import type { PoolClient } from 'pg';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { errorOutcome, type OperationError } from '../../outcome.ts';
import type { DeviceAttributes } from './stored-device.ts';

export interface DeviceWithAttributes extends DeviceAttributes {
  readonly device: string;
}

const GIVEN = `json_to_recordset($1) AS given (device text, class text, name text, site text, owner text, status text, tags text[],
  lat float8, lon float8, alt_m float8)`;
const POSITION = 'ST_SetSRID(ST_MakePoint(given.lon, given.lat), 4326)::geography';

/** The only code that inserts devices. The caller has checked that all of them are new. */
export async function insertDevices(
  client: PoolClient,
  devices: readonly DeviceWithAttributes[],
  registryVersion: string,
): Promise<void> {
  if (devices.length === 0) return;
  await client.query(
    `INSERT INTO devices (id, class, name, site, owner, status, tags, position, altitude_m, registry_version)
     SELECT device, class, name, site, owner, status, tags, ${POSITION}, alt_m, $2 FROM ${GIVEN}`,
    [JSON.stringify(devices), registryVersion],
  );
}

export async function updateDevices(
  client: PoolClient,
  devices: readonly DeviceWithAttributes[],
  registryVersion: string,
): Promise<void> {
  if (devices.length === 0) return;
  await client.query(
    `UPDATE devices SET class = given.class, name = given.name, site = given.site, owner = given.owner, status = given.status,
       tags = given.tags, position = ${POSITION}, altitude_m = given.alt_m, version = version + 1, registry_version = $2
     FROM ${GIVEN} WHERE id = given.device`,
    [JSON.stringify(devices), registryVersion],
  );
}

/** Bumps the devices' registry version so that the projection reloads them. */
export async function touchDevices(client: PoolClient, ids: readonly string[], registryVersion: string): Promise<void> {
  if (ids.length === 0) return;
  await client.query('UPDATE devices SET registry_version = $2 WHERE id = ANY($1)', [ids, registryVersion]);
}

/** Rejects a change that leaves a device outside the actor's zones. */
export async function checkDevicesInZones(
  client: PoolClient,
  actor: Actor,
  ids: readonly string[],
): Promise<OperationError | undefined> {
  if (actor.zones === null) return undefined;
  const { rows } = await client.query<{ id: string }>(
    `SELECT d.id FROM devices d WHERE d.id = ANY($1) AND NOT ${deviceVisibleSql('$2')} ORDER BY d.id LIMIT 1`,
    [ids, actor.zones],
  );
  const [outside] = rows;
  if (outside === undefined) return undefined;
  return errorOutcome('forbidden', `${outside.id} would be outside the zones of ${actor.name}`).error;
}
