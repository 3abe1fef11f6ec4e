import type { Pool, PoolClient } from 'pg';
import type { ErasedDevice, ErasurePreview, NewErasure } from '../../../contracts/api/erasure.ts';
import { successResult } from '../../../core/result.ts';
import { checkRole, type Actor } from '../../actor.ts';
import { changeRegistry, type RegistryWriteResult } from '../../change-registry.ts';
import { errorOutcome, type OperationError, type Outcome } from '../../outcome.ts';
import { deviceAuditSubject } from '../../security/audit/audit-entry.ts';
import type { DatabaseStore } from '../../stores.ts';
import { deviceNotFound, loadStoredDevices, rejectErasingDevice } from '../devices/stored-device.ts';
import { loadSiteHistory } from '../records/audited-history.ts';
import { deviceZonesSql } from '../zones/device-in-zone.ts';
import {
  erasedDeviceColumns,
  IS_ABOUT_PRESENT_DEVICE_SQL,
  toErasedDevice,
  type ErasedDeviceRow,
} from './erased-devices.ts';
import { countOwnReferences } from './release-references.ts';

type Queryable = Pick<Pool, 'query'>;

/** SQL condition: `alerts a` is one device's own. A quorum's subject is an event. */
export const isAlertOfDeviceSql = (devices: string): string =>
  `(a.subject IN (${devices}) AND a.rule_kind IS DISTINCT FROM 'quorum')`;

const SELECT_RECORDS = `
  SELECT json_build_object(
      'reviews', (SELECT count(*) FROM audit_entries
                  WHERE subject = $2 AND action = 'report.review' AND ${IS_ABOUT_PRESENT_DEVICE_SQL}),
      'calibrations', (SELECT count(*) FROM calibrations WHERE device_id = $1),
      'quorum_votes', (SELECT count(DISTINCT a.id) FROM alert_transitions t JOIN alerts a ON a.id = t.alert_id
                       WHERE t.evidence->'readings' @> jsonb_build_array(jsonb_build_object('device', $1::text))
                         AND a.rule_kind = 'quorum')) AS records,
    $1 IN (TABLE demo_devices) AS demo,
    (SELECT count(*)::int FROM alerts a WHERE ${isAlertOfDeviceSql('$1')}) AS alerts`;

/** Uploaded readings and their alerts can be older than the device. */
const INSERT_ERASURE = `
  INSERT INTO erased_devices (device_id, name, site, zones, in_service_from, in_service_to, alerts, thumbprints, reason, erased_by)
  SELECT d.id, d.name, d.site, ARRAY(SELECT DISTINCT unnest(${deviceZonesSql()} || $6::text[]) ORDER BY 1),
    least(d.created_at, (SELECT min(raised_at) FROM alerts a WHERE ${isAlertOfDeviceSql('$1')}), (
      SELECT min(oldest.time) FROM metrics m CROSS JOIN LATERAL (
        SELECT time FROM readings_hour h WHERE h.device_id = $1 AND h.metric_id = m.metric_id ORDER BY time LIMIT 1) oldest
      WHERE m.device_id = $1 AND oldest.time + interval '1 hour' <= d.created_at)),
    d.retired_at, $2, ARRAY(SELECT thumbprint FROM device_keys WHERE device_id = $1), $3, $4
  FROM devices d WHERE d.id = $1
  RETURNING ${erasedDeviceColumns('$5')}`;

/** Tells what erasing a device would delete, and what prevents it. */
export async function previewErasure(
  { database }: { readonly database: Queryable },
  actor: Actor,
  id: string,
): Promise<Outcome<ErasurePreview>> {
  const forbidden = checkRole('admin', actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  const device = (await loadStoredDevices(database, actor, [id])).get(id);
  if (device?.is_seen !== true) return deviceNotFound(id);
  const { rows } = await database.query<Pick<ErasurePreview, 'records' | 'demo' | 'alerts'>>(SELECT_RECORDS, [
    id,
    deviceAuditSubject(id),
  ]);
  const [found] = rows;
  if (found === undefined) throw new Error('the query of records returned no row');
  return successResult({ running: device.is_erasing, ...found, ...(await countOwnReferences(database, id)) });
}

/** Returns why a device with this preview cannot be erased, if anything prevents it. */
export function checkErasable(id: string, { running, demo, records }: ErasurePreview): OperationError | undefined {
  if (running) return rejectErasingDevice(id).error;
  if (demo) {
    const detail = `${id} belongs to the demo: remove the whole demo instead, with "telltale demo remove"`;
    return errorOutcome('device-has-records', detail).error;
  }
  const counts = [
    [records.reviews, 'report review'],
    [records.calibrations, 'calibration'],
    [records.quorum_votes, 'quorum vote'],
  ] as const;
  const named = counts.flatMap(([count, noun]) => (count === 0 ? [] : `${count} ${noun}${count === 1 ? '' : 's'}`));
  if (named.length === 0) return undefined;
  const detail =
    `${id} cannot be erased, because others rely on its records: ${named.join(', ')}. ` +
    'Retire it instead, and delete any wrong readings';
  return errorOutcome('device-has-records', detail).error;
}

/**
 * Retires a device and queues its erasure. A worker then deletes its data in batches, and resumes after a restart
 * (services/worker/removal).
 */
export async function eraseDevice(
  stores: DatabaseStore,
  actor: Actor,
  id: string,
  { reason }: NewErasure,
): Promise<Outcome<RegistryWriteResult<ErasedDevice>>> {
  return await changeRegistry(stores, actor, { needs: 'admin', revokesAccess: true }, async (client, version) => {
    const preview = await previewErasure({ database: client }, actor, id);
    if (!preview.ok) return preview;
    const refusal = checkErasable(id, preview.value);
    if (refusal !== undefined) return { ok: false, error: refusal };
    const { alerts } = preview.value;
    await retire(client, id, version);
    // Moving it to another site must not keep the erasure out of the first one's reports.
    const sites = (await loadSiteHistory(client, [id], 0))(id).flatMap(({ value }) => value ?? []);
    const values = [id, alerts, reason, actor.name, actor.zones, sites];
    const [erased] = (await client.query<ErasedDeviceRow>(INSERT_ERASURE, values)).rows.map(toErasedDevice);
    if (erased === undefined) throw new Error('the erasure was not stored');
    const before = { name: erased.name, site: erased.site, alerts };
    return successResult({
      result: erased,
      audit: [{ action: 'device.erase', subject: deviceAuditSubject(id), before, after: { reason } }],
    });
  });
}

async function retire(client: PoolClient, id: string, registryVersion: string): Promise<void> {
  await client.query(
    `UPDATE devices SET disabled = true, retired_at = coalesce(retired_at, now()), version = version + 1, registry_version = $2
     WHERE id = $1`,
    [id, registryVersion],
  );
}
