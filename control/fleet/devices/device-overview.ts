import type { Pool } from 'pg';
import type { DeviceOverview, ListedDevice } from '../../../contracts/api/devices.ts';
import { severitySchema } from '../../../core/alerts/alert.ts';
import type { Actor } from '../../actor.ts';
import { alertVisibleSql } from '../../alerting/alerts/stored-alert.ts';

type LatestRow = Omit<NonNullable<DeviceOverview['latest']>, 'at'> & { readonly device: string; readonly time: Date };
type AlertRow = NonNullable<DeviceOverview['alert']> & { readonly device: string };

const LATEST_READINGS = `
  SELECT m.device_id AS device, m.name AS metric, m.unit, r.value, r.time
  FROM (
    SELECT DISTINCT ON (device_id) device_id, metric_id, name, unit FROM metrics
    WHERE device_id = ANY($1) AND is_number IS NOT false ORDER BY device_id, metric_id) m
  JOIN LATERAL (
    SELECT value, time FROM readings WHERE device_id = m.device_id AND metric_id = m.metric_id ORDER BY time DESC LIMIT 1
  ) r ON r.value IS NOT NULL`;

const ACTIVE_ALERTS = `
  SELECT DISTINCT ON (a.subject) a.subject AS device, a.id, a.headline, a.severity, a.status FROM alerts a
  WHERE a.state = 'active' AND a.subject = ANY($1) AND ${alertVisibleSql('$2')}
  ORDER BY a.subject, a.status <> 'Actual', array_position($3::text[], a.severity), a.raised_at DESC`;

/** Adds the latest reading and the most severe active alert to devices that the actor is allowed to see. */
export async function loadDeviceOverviews(
  database: Pool,
  { zones }: Actor,
  devices: readonly ListedDevice[],
): Promise<DeviceOverview[]> {
  const ids = devices.map(({ id }) => id);
  const readings = await database.query<LatestRow>(LATEST_READINGS, [ids]);
  const alerts = await database.query<AlertRow>(ACTIVE_ALERTS, [ids, zones, severitySchema.options]);
  const latestByDevice = new Map(
    readings.rows.map(({ device, time, ...reading }) => [device, { ...reading, at: time.toISOString() }]),
  );
  const alertByDevice = new Map(alerts.rows.map(({ device, ...alert }) => [device, alert]));
  return devices.map((device) => ({
    ...device,
    latest: latestByDevice.get(device.id),
    alert: alertByDevice.get(device.id),
  }));
}
