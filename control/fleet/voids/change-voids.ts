import { MAX_VOIDS_PER_SERIES, type AddedVoid, type NewVoid, type ReadingVoid } from '../../../contracts/api/voids.ts';
import { findVoidAt } from '../../../core/records/voids.ts';
import { successResult } from '../../../core/result.ts';
import { listSeries, readLatestReadings } from '../../../platform/postgres/readings/read-series.ts';
import { formatTimestamptz } from '../../../platform/postgres/readings/series-query.ts';
import { refreshVoidedHours } from '../../../platform/postgres/readings/voided-rollups.ts';
import type { Actor } from '../../actor.ts';
import type { Warned } from '../../alerting/rules/unwatched-values.ts';
import { changeRegistry } from '../../change-registry.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import { deviceAuditSubject } from '../../security/audit/audit-entry.ts';
import type { DatabaseStore } from '../../stores.ts';
import { findDeviceAndCheckVersion } from '../devices/change-device.ts';
import { touchDevices } from '../devices/write-devices.ts';
import { listWatchingRules } from '../metrics/watching-rules.ts';
import { loadSeriesAs } from '../readings/series-views.ts';
import type { RecordStores } from '../records/retention-limits.ts';
import { planVoid } from './check-void.ts';
import { listVoids, periodOfVoid } from './list-voids.ts';

const STILL_UNKNOWN = {
  en: (metric: string) =>
    `limits and rules do not see the restored value of ${metric}: it cannot alert until its next reading`,
  es: (metric: string) =>
    `los límites y las reglas no ven el valor restaurado de ${metric}: no puede alertar hasta su próxima lectura`,
};

/** Deletes readings, or without bounds a metric. Nothing leaves storage, and no alert changes. */
export async function addVoid(
  stores: RecordStores,
  actor: Actor,
  device: string,
  { reason, ...selection }: NewVoid,
): Promise<Outcome<AddedVoid>> {
  const planned = await planVoid(stores, actor, device, selection);
  if (!planned.ok) return planned;
  const { series, period, check } = planned.value;
  // The registry lock also serialises changes of voids, so that `voided_hours` reflects them all.
  const changed = await changeRegistry(stores, actor, { needs: 'admin' }, async (client, version) => {
    const known = await findDeviceAndCheckVersion(client, actor, device);
    if (!known.ok) return known;
    const { rows } = await client.query<{ id: number }>(
      `INSERT INTO reading_voids (device_id, metric_id, from_at, to_at, reason, recorded_by) SELECT $1, $2, $3, $4, $5, $6
       WHERE (SELECT count(*) FROM reading_voids WHERE device_id = $1 AND metric_id = $2) < ${MAX_VOIDS_PER_SERIES}
       RETURNING id::float8`,
      [device, series.metricId, formatTimestamptz(period.fromUs), formatTimestamptz(period.toUs), reason, actor.name],
    );
    const added = (await listVoids(client, [device])).find(({ id }) => id === rows[0]?.id);
    if (added === undefined) {
      const cause = `${series.name} of ${device} has ${MAX_VOIDS_PER_SERIES} voids, which is the limit`;
      return errorOutcome('too-many-voids', `${cause}: undo some neighbouring ones, and delete their time as one`);
    }
    await refreshVoidedHours(client, series, period);
    await touchDevices(client, [device], version);
    const after = { ...describeForAudit(added), readings: check.readings, min: check.min, max: check.max };
    return successResult({
      result: { ...check, ...added },
      audit: [{ action: 'reading.void', subject: deviceAuditSubject(device), before: null, after }],
    });
  });
  return changed.ok ? successResult(changed.value.result) : changed;
}

/** Removes a void. The audit log keeps what it was. */
export async function undoVoid(
  stores: DatabaseStore,
  actor: Actor,
  device: string,
  id: number,
): Promise<Outcome<Warned<ReadingVoid>>> {
  const changed = await changeRegistry(stores, actor, { needs: 'admin' }, async (client, version) => {
    const known = await findDeviceAndCheckVersion(client, actor, device);
    if (!known.ok) return known;
    const undone = (await listVoids(client, [device])).find((each) => each.id === id);
    const { rows } = await client.query<{ metricId: number }>(
      'DELETE FROM reading_voids WHERE device_id = $1 AND id = $2 RETURNING metric_id AS "metricId"',
      [device, id],
    );
    if (undone === undefined || rows[0] === undefined) {
      return errorOutcome('not-found', `${device} has no void ${id}: it may have been undone already`);
    }
    await refreshVoidedHours(client, { device, metricId: rows[0].metricId }, periodOfVoid(undone));
    await touchDevices(client, [device], version);
    const before = describeForAudit(undone);
    return successResult({
      result: undone,
      audit: [{ action: 'reading.restore', subject: deviceAuditSubject(device), before, after: null }],
    });
  });
  if (!changed.ok) return changed;
  const { result } = changed.value;
  if (!(await isUnknownToRules(stores, device, result))) return successResult(result);
  return successResult({ ...result, warnings: [STILL_UNKNOWN[actor.language ?? 'en'](result.metric)] });
}

/** Whether an undone void had the newest reading of a watched metric. Detection does not get that value back. */
async function isUnknownToRules({ database }: DatabaseStore, device: string, undone: ReadingVoid): Promise<boolean> {
  const series = await loadSeriesAs(database, await listSeries(database, [device], [undone.metric]), 'kept');
  const [newest] = await readLatestReadings(database, series);
  const isRestored = newest !== undefined && findVoidAt([periodOfVoid(undone)], newest.timeUs) !== undefined;
  return isRestored && (await listWatchingRules(database, device, undone.metric)).length > 0;
}

const describeForAudit = ({ id, metric, from, to, reason }: ReadingVoid) => ({ void: id, metric, from, to, reason });
