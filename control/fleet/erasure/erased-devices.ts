import type { Pool } from 'pg';
import type { ErasedDevice } from '../../../contracts/api/erasure.ts';
import { authorNameSql } from '../../identity/tokens/token-names.ts';
import type { ZoneScope } from '../../zone-scope.ts';

type Queryable = Pick<Pool, 'query'>;

/** SQL: the ids of the devices whose erasure is not finished. */
export const ERASING_DEVICES_SQL = 'SELECT device_id FROM erased_devices WHERE finished_at IS NULL';

/** SQL: the ids of the devices that a worker is about to delete, which include those of a removed demo. */
export const REMOVED_DEVICES_SQL = `${ERASING_DEVICES_SQL}
  UNION ALL SELECT device_id FROM demo_devices, demo WHERE state = 'removing'`;

/** SQL condition on `audit_entries` about a device: the entry is not about an erased device that had the same id. */
export const IS_ABOUT_PRESENT_DEVICE_SQL = `NOT EXISTS (
  SELECT FROM erased_devices e WHERE 'device:' || e.device_id = subject AND e.finished_at >= at)`;

/** Returns a function that tells when an id was last freed, in Unix milliseconds; -Infinity if it never was. */
export async function loadIdFreedTimes(database: Queryable, ids: readonly string[]) {
  const { rows } = await database.query<{ device: string; at: Date }>(
    `SELECT device_id AS device, max(finished_at) AS at FROM erased_devices
     WHERE device_id = ANY($1) AND finished_at IS NOT NULL GROUP BY 1`,
    [ids],
  );
  const times = new Map(rows.map(({ device, at }) => [device, at.getTime()]));
  return (device: string): number => times.get(device) ?? -Infinity;
}

export interface ErasedDeviceRow extends Omit<ErasedDevice, 'from' | 'to' | 'erased_at'> {
  readonly from: Date;
  readonly to: Date;
  readonly erased_at: Date;
}

/** @param zones placeholder of the caller's zones, such as `$1` */
export const erasedDeviceColumns = (zones: string): string => `
  device_id AS id, name, site, in_service_from AS "from", in_service_to AS "to", erased_at, erased_by AS by, reason, alerts,
  ${authorNameSql('erased_by')} AS by_name,
  ARRAY(SELECT zone FROM unnest(zones) zone WHERE ${zones}::text[] IS NULL OR zone = ANY(${zones})) AS zones`;

export const toErasedDevice = (row: ErasedDeviceRow): ErasedDevice => ({
  ...row,
  from: row.from.toISOString(),
  to: row.to.toISOString(),
  erased_at: row.erased_at.toISOString(),
});

/** Lists the erased devices of these zones that were in service during a period, in the order of their erasure. */
export async function listErasedDevices(
  database: Queryable,
  zones: ZoneScope,
  { fromMs, toMs }: { readonly fromMs: number; readonly toMs: number },
): Promise<ErasedDevice[]> {
  const { rows } = await database.query<ErasedDeviceRow>(
    `SELECT ${erasedDeviceColumns('$1')} FROM erased_devices e
     WHERE ($1::text[] IS NULL OR zones && $1) AND in_service_to > $2 AND in_service_from < $3 ORDER BY e.id`,
    [zones, new Date(fromMs), new Date(toMs)],
  );
  return rows.map(toErasedDevice);
}
