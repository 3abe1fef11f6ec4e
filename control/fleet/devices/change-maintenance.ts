import type { PoolClient } from 'pg';
import type { NewMaintenance } from '../../../contracts/operations/device-action.ts';
import type { Actor } from '../../actor.ts';
import { deviceAuditSubject, diffFields, type AuditEvent } from '../../security/audit/audit-entry.ts';
import { isoTimeSql } from './maintenance-periods.ts';
import { touchDevices } from './write-devices.ts';

/** Whole milliseconds, like the API's times. Not `now()`, which predates the wait for the registry lock. */
const NOW = `date_trunc('milliseconds', statement_timestamp())`;

interface CurrentPeriod {
  readonly device: string;
  readonly ends_at: string;
  readonly note: string | null;
}

async function loadCurrentPeriods(client: PoolClient, ids: readonly string[]): Promise<readonly CurrentPeriod[]> {
  const { rows } = await client.query<CurrentPeriod>(
    `SELECT device_id AS device, ${isoTimeSql('ends_at')} AS ends_at, note FROM device_maintenance
     WHERE device_id = ANY($1) AND ends_at > ${NOW}`,
    [ids],
  );
  return rows;
}

/** Starts a period. A device that is already in maintenance gets the new end time, and the note if one is given. */
export async function startMaintenance(
  client: PoolClient,
  actor: Actor,
  ids: readonly string[],
  { ends_at: given, note }: NewMaintenance,
  registryVersion: string,
): Promise<readonly AuditEvent[]> {
  const endsAt = new Date(given).toISOString();
  const current = new Map((await loadCurrentPeriods(client, ids)).map(({ device, ...period }) => [device, period]));
  await client.query(
    `UPDATE device_maintenance p SET ends_at = $2, note = CASE WHEN $4 THEN $3 ELSE note END
     WHERE device_id = ANY($1) AND starts_at = (SELECT max(starts_at) FROM device_maintenance WHERE device_id = p.device_id)`,
    [[...current.keys()], endsAt, note ?? null, note !== undefined],
  );
  await client.query(
    `INSERT INTO device_maintenance (device_id, starts_at, ends_at, note, started_by)
     SELECT unnest($1::text[]), least(${NOW}, $2), $2, $3, $4
     ON CONFLICT (device_id, starts_at) DO UPDATE SET ends_at = excluded.ends_at, note = excluded.note`,
    [ids.filter((id) => !current.has(id)), endsAt, note ?? null, actor.name],
  );
  await touchDevices(client, ids, registryVersion);
  return ids.flatMap((id) => {
    const before = current.get(id);
    const after = { ends_at: endsAt, note: note === undefined ? (before?.note ?? null) : note };
    const compared = before === undefined ? { before: null, after } : diffFields(before, after);
    return compared === undefined
      ? []
      : [{ action: 'device.start-maintenance', subject: deviceAuditSubject(id), ...compared }];
  });
}

export async function endMaintenance(
  client: PoolClient,
  ids: readonly string[],
  registryVersion: string,
): Promise<readonly AuditEvent[]> {
  const current = await loadCurrentPeriods(client, ids);
  await client.query(
    `UPDATE device_maintenance SET ends_at = greatest(starts_at, ${NOW}) WHERE device_id = ANY($1) AND ends_at > ${NOW}`,
    [ids],
  );
  await touchDevices(
    client,
    current.map(({ device }) => device),
    registryVersion,
  );
  return current.map(({ device, ...before }) => ({
    action: 'device.end-maintenance',
    subject: deviceAuditSubject(device),
    before,
    after: null,
  }));
}
