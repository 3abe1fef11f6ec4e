import type { Pool } from 'pg';
import type { DeviceOverview, ListedDevice } from '../../../contracts/api/devices.ts';
import { severitySchema } from '../../../core/alerts/alert.ts';
import type { Actor } from '../../actor.ts';
import { alertVisibleSql } from '../../alerting/alerts/stored-alert.ts';
import { readNewest, type NamedSeries } from '../../../platform/postgres/readings/read-series.ts';

type AlertRow = NonNullable<DeviceOverview['alert']> & { readonly device: string };

const FIRST_NUMERIC_METRICS = `
  SELECT DISTINCT ON (device_id) device_id AS device, metric_id AS "metricId", name, unit FROM metrics
  WHERE device_id = ANY($1) AND is_number IS NOT false ORDER BY device_id, metric_id`;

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
  const { rows: series } = await database.query<NamedSeries>(FIRST_NUMERIC_METRICS, [ids]);
  const newest = await readNewest(database, series);
  const alerts = await database.query<AlertRow>(ACTIVE_ALERTS, [ids, zones, severitySchema.options]);
  const latestByDevice = new Map(
    series.flatMap(({ device, name: metric, unit }, index) => {
      const { value, timeUs = 0 } = newest[index] ?? {};
      const at = new Date(Math.floor(timeUs / 1000)).toISOString();
      return typeof value === 'number' ? [[device, { metric, unit, value, at }] as const] : [];
    }),
  );
  const alertByDevice = new Map(alerts.rows.map(({ device, ...alert }) => [device, alert]));
  return devices.map((device) => ({
    ...device,
    latest: latestByDevice.get(device.id),
    alert: alertByDevice.get(device.id),
  }));
}
