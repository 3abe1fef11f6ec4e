/** Tells which adoption belongs to a sensor. Two sensors can have the same id on two gateways, but never the same origin. */
import type { Pool } from 'pg';
import type { GatewaySyncRequest, HeardSensor } from '../../../contracts/protocol/gateway.ts';
import { endsWithHashOf, withoutHash } from '../../../core/identity/name-hash.ts';
import { bumpRegistryVersion } from '../../../platform/postgres/registry-version.ts';
import { inTransaction } from '../../../platform/postgres/transaction.ts';

export interface AdoptedIdentity {
  readonly sensor: string;
  /** Null if only a gateway of 0.7.0 or earlier has had the sensor. */
  readonly origin: string | null;
}

export type HeardIdentity = Pick<HeardSensor, 'sensor' | 'origin' | 'plain_id'>;

const isProven = (adopted: AdoptedIdentity, { origin }: HeardIdentity): boolean =>
  origin !== undefined &&
  (adopted.origin === null ? endsWithHashOf(adopted.sensor, origin) : adopted.origin === origin);

/** False if the sensors are certainly different ones. */
export function mayBeSameSensor(adopted: AdoptedIdentity, heard: HeardIdentity): boolean {
  if (isProven(adopted, heard)) return true;
  if (adopted.origin !== null && heard.origin !== undefined) return false;
  return adopted.sensor === heard.sensor || adopted.sensor === heard.plain_id;
}

/**
 * The first of the revoked gateways' adoptions that a sensor continues.
 * @param others the sensors that its gateway hears
 * @returns `isCertain` is false if another sensor's name gives the same id, and no origin tells them apart
 */
export function findResumable<Adopted extends AdoptedIdentity>(
  heard: HeardIdentity,
  adoptions: readonly Adopted[],
  others: readonly HeardIdentity[],
): { readonly adoption: Adopted; readonly isCertain: boolean } | undefined {
  const proven = adoptions.find((each) => isProven(each, heard));
  if (proven !== undefined) return { adoption: proven, isCertain: true };
  const adoption = adoptions.find((each) => mayBeSameSensor(each, heard));
  if (adoption === undefined) return undefined;
  // A sleeping sensor is named by the adoption's own id.
  if (!others.some(({ sensor }) => sensor === heard.sensor)) return { adoption, isCertain: true };
  const hasRival =
    adoptions.some(({ sensor }) => withoutHash(sensor) === adoption.sensor) ||
    others.some((other) => other.sensor !== heard.sensor && mayBeSameSensor(adoption, other));
  return { adoption, isCertain: !hasRival };
}

/** The first origin of an adoption stays. Only a replacement changes it. */
const CHANGED_ORIGINS = `
  SELECT a.device_id, given.origin, given.metrics
  FROM jsonb_to_recordset($2) AS given (sensor text, origin text, metrics jsonb)
  JOIN gateway_devices a ON a.gateway_id = $1 AND a.sensor = given.sensor
  WHERE a.origin IS NULL OR a.origin = given.origin AND a.metric_origins IS DISTINCT FROM given.metrics`;

/** Stores what a gateway reports. Repeating it changes nothing, not even the registry version. */
export async function saveOrigins(
  database: Pool,
  gateway: string,
  origins: GatewaySyncRequest['origins'] = [],
): Promise<void> {
  if (origins.length === 0) return;
  const json = JSON.stringify(origins.map((each) => ({ ...each, metrics: Object.fromEntries(each.metrics) })));
  if ((await database.query(CHANGED_ORIGINS, [gateway, json])).rowCount === 0) return;
  await inTransaction(database, async (client) => {
    await client.query(
      `WITH written AS (
         UPDATE gateway_devices d SET origin = c.origin, metric_origins = c.metrics FROM (${CHANGED_ORIGINS}) c
         WHERE d.device_id = c.device_id RETURNING d.device_id)
       UPDATE devices SET registry_version = $3 WHERE id IN (TABLE written)`,
      [gateway, json, await bumpRegistryVersion(client)],
    );
  });
}
