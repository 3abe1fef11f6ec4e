import type { Calibration } from '../../../contracts/api/calibrations.ts';
import { isoTimeSql } from '../devices/maintenance-periods.ts';
import { successResult } from '../../../core/result.ts';
import type { Queryable } from '../../../platform/postgres/readings/series-query.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { deviceNotFound } from '../devices/stored-device.ts';

const CALIBRATIONS = `
  SELECT c.id, device_id AS device, metric_id, m.name AS metric, m.unit, value_offset AS offset,
    to_char(calibrated_on, 'YYYY-MM-DD') AS calibrated_on, certificate, to_char(due_on, 'YYYY-MM-DD') AS due_on,
    ${isoTimeSql('in_force_from')} AS in_force_from,
    ${isoTimeSql('least(replaced_at, lead(in_force_from) OVER probe)')} AS ended_at,
    ${isoTimeSql('recorded_at')} AS recorded_at, recorded_by
  FROM calibrations c JOIN metrics m USING (device_id, metric_id) WINDOW probe AS (PARTITION BY device_id, metric_id ORDER BY c.id)`;

/** SQL for the calibrations of the device `d`, as a JSON array of `ProbeOffset`; null if there are none. */
export const DEVICE_OFFSETS_SQL = `(SELECT jsonb_agg(jsonb_build_object('metric', metric, 'offset', c.offset, 'due_on', due_on,
  'in_force_from', in_force_from, 'ended_at', ended_at) ORDER BY c.id) FROM (${CALIBRATIONS}) c WHERE c.device = d.id)`;

/** Selects the calibrations of the devices in $1, oldest first, each with the key of its series. */
export const SERIES_CALIBRATIONS_SQL = `
  SELECT device, metric_id AS "metricId", to_jsonb(c) - 'id' - 'metric_id' AS calibration
  FROM (${CALIBRATIONS}) c WHERE device = ANY($1) ORDER BY id`;

/** Lists all calibrations of the devices, oldest first. The caller checks that the actor may see the devices. */
export async function listCalibrations(database: Queryable, devices: readonly string[]): Promise<Calibration[]> {
  const { rows } = await database.query<{ calibration: Calibration }>(SERIES_CALIBRATIONS_SQL, [devices]);
  return rows.map(({ calibration }) => calibration);
}

export async function listDeviceCalibrations(
  { database }: DatabaseStore,
  { zones }: Actor,
  id: string,
): Promise<Outcome<{ readonly items: readonly Calibration[] }>> {
  const seen = await database.query(`SELECT FROM devices d WHERE id = $1 AND ${deviceVisibleSql('$2')}`, [id, zones]);
  return seen.rows.length === 0 ? deviceNotFound(id) : successResult({ items: await listCalibrations(database, [id]) });
}
