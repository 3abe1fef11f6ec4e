import { WAS_DELETED_SQL } from '../../../../control/fleet/metrics/metric-settings.ts';
import { DIAGNOSTIC } from '../../../../control/fleet/overview/tile-metrics.ts';
import { MISSED_REPORTS } from '../../../../core/telemetry/expected-interval.ts';
import { MIN_STALE_AFTER_S } from '../../../../core/telemetry/stale.ts';
import { isStaleSql } from '../../../../platform/postgres/readings/stale-sql.ts';
import { createDashboard } from '../dashboard.ts';
import { sqlMeasurementPanel, sqlTablePanel, sqlTilesPanel } from '../panels.ts';
import { CALIBRATED_SERIES } from '../sql.ts';

const IS_ON_WALL = `'wall' = ANY(d.tags) AND d.retired_at IS NULL`;
const DEVICE_NAME = 'coalesce(d.name, d.id)';
const STALE = 'Stale';

/** Leaves out positions, diagnostics, and the metrics that a unit correction has archived. */
const IS_MEASUREMENT = `coalesce(m.unit, '') NOT IN ('lat', 'lon') AND m.name !~* '${DIAGNOSTIC.source}' AND m.name !~ '[.]before-[0-9]+$'`;

/** A diagnostic also shows that its device is alive, so this has every metric. */
const NEWEST = `SELECT d.id AS device_id, m.metric_id, r.*, max(r.time) OVER (PARTITION BY d.id) AS device_time
    FROM devices d JOIN metrics m ON m.device_id = d.id
   CROSS JOIN LATERAL calibrated_latest(d.id, m.name) AS r
   WHERE ${IS_ON_WALL}`;

/** Seven significant digits hide the noise of 32-bit floats. A device without metrics has a tile too. */
const CURRENT = `WITH newest AS MATERIALIZED (
  ${NEWEST})
SELECT concat_ws(' ', ${DEVICE_NAME}, coalesce(m.label, m.name)) AS sensor,
       CASE WHEN latest.time IS NULL OR ${isStaleSql('latest.time', 'latest.device_time')} THEN '${STALE}'
            ELSE concat_ws(' ', to_char(coalesce(latest.value, latest.value_sum), '9.999999EEEE')::float8,
                           latest.value_string, latest.value_bool::text, replace(m.unit, 'Cel', '°C')) END AS value
  FROM devices d
  LEFT JOIN metrics m ON m.device_id = d.id AND NOT m.hidden AND ${IS_MEASUREMENT}
  LEFT JOIN newest latest ON (latest.device_id, latest.metric_id) = (m.device_id, m.metric_id)
 WHERE ${IS_ON_WALL} AND (m.merged_at IS NULL OR latest.time >= m.merged_at)
   AND (latest.time IS NOT NULL OR NOT ${WAS_DELETED_SQL})
 ORDER BY ${DEVICE_NAME}, d.id, m.metric_id`;

/** The id and the metric's name keep equal names and labels from sharing a line. A merged metric continues its target's line. */
const HISTORY = `SELECT s.time, concat_ws(' ', d.name, d.id, line.label, line.name, '(' || m.unit || ')') AS metric, s.value
  FROM devices d JOIN metrics m ON m.device_id = d.id
 CROSS JOIN LATERAL ${CALIBRATED_SERIES} AS s
  JOIN metrics line ON line.device_id = d.id AND NOT line.hidden
   AND line.metric_id = CASE WHEN s.time < m.merged_at THEN m.merged_into ELSE m.metric_id END
 WHERE ${IS_ON_WALL} AND ${IS_MEASUREMENT}
 ORDER BY 1`;

const ALERTS = `SELECT a.raised_at AS since, ${DEVICE_NAME} AS device, a.headline, a.severity, a.status
  FROM alerts a JOIN devices d ON d.id = a.subject
 WHERE a.state = 'active' AND ${IS_ON_WALL}
 ORDER BY a.raised_at DESC`;

/** It has no variables, because Grafana cannot share a dashboard with variables by link. */
export const wallDashboard = createDashboard({
  uid: 'telltale-wall',
  title: 'Telltale: wall',
  description: 'Current values, history and active alerts of the devices with the tag "wall".',
  from: 'now-24h',
  refresh: '1m',
  rows: [
    {
      title: 'Devices with the tag "wall"',
      lines: [
        [
          sqlTilesPanel({
            title: 'Current values',
            description: `Calibrated. "${STALE}" replaces a value after ${MISSED_REPORTS} reporting intervals without a reading, and at least ${MIN_STALE_AFTER_S} seconds.`,
            sql: CURRENT,
            warning: STALE,
          }),
        ],
        [sqlMeasurementPanel({ title: 'History', description: 'Calibrated mean of each metric.', sql: HISTORY })],
        [sqlTablePanel({ title: 'Active alerts', description: 'Alerts about these devices.', sql: ALERTS })],
      ],
    },
  ],
});
