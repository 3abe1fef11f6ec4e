import { createDashboard, sqlVariable } from '../dashboard.ts';
import {
  geomapPanel,
  quantileQueries,
  sqlStatPanel,
  sqlTimeSeriesPanel,
  sqlTablePanel,
  timeSeriesPanel,
} from '../panels.ts';
import { anySelected } from '../sql.ts';
import { deviceInZoneSql } from '../../../../control/fleet/zones/device-in-zone.ts';

/**
 * Devices in the selected zones; `none` selects those outside all zones. The join is driven from zones through the
 * position index, because the reverse order would prepare each zone's polygon again for every device.
 */
const SELECTED_DEVICES = `(
  SELECT devices.* FROM devices
    LEFT JOIN (
      SELECT inside.id, bool_or(z.id = ${anySelected('zone')}) AS is_chosen
        FROM zones z JOIN devices inside ON ${deviceInZoneSql('z', 'inside')}
       WHERE z.id = ${anySelected('zone')} OR 'none' = ${anySelected('zone')}
       GROUP BY inside.id
    ) AS placed ON placed.id = devices.id
   WHERE coalesce(placed.is_chosen, 'none' = ${anySelected('zone')})) AS d`;

/** Last-seen time from `device_clocks`, which has one row per device and is updated by the worker every ten seconds. */
const LAST_SEEN =
  'LEFT JOIN LATERAL (SELECT updated_at AS at FROM device_clocks c WHERE c.device_id = d.id) AS newest ON true';

export const fleetDashboard = createDashboard({
  uid: 'telltale-fleet',
  title: 'Telltale: fleet',
  description: 'Device locations, online status and clock skew.',
  from: 'now-1h',
  refresh: '1m',
  variables: [sqlVariable('zone', 'Zone', `SELECT id FROM zones UNION ALL SELECT 'none' ORDER BY 1`)],
  rows: [
    {
      title: 'Overview',
      lines: [
        [
          sqlStatPanel({
            title: 'Devices',
            description: 'Registered devices.',
            sql: `SELECT count(*) AS devices FROM ${SELECTED_DEVICES}`,
          }),
          sqlStatPanel({
            title: 'Online',
            description: 'Seen in the last five minutes.',
            sql: `SELECT count(*) AS online FROM ${SELECTED_DEVICES} ${LAST_SEEN} WHERE newest.at > now() - interval '5 minutes'`,
          }),
          sqlStatPanel({
            title: 'Offline',
            description: 'Seen before, but not in the last five minutes.',
            sql: `SELECT count(*) AS offline FROM ${SELECTED_DEVICES} ${LAST_SEEN} WHERE newest.at <= now() - interval '5 minutes'`,
            steps: [
              [null, 'green'],
              [1, 'orange'],
            ],
          }),
          sqlStatPanel({
            title: 'Disabled',
            description: 'Disabled by an operator; their messages are rejected.',
            sql: `SELECT count(*) AS disabled FROM ${SELECTED_DEVICES} WHERE disabled`,
          }),
        ],
        [
          geomapPanel({
            title: 'Devices',
            description: 'Latest position of each device, coloured by status.',
            colors: { online: 'green', offline: 'orange', 'never seen': 'gray', disabled: 'red' },
            sql: `SELECT d.id AS device,
       ST_Y(coalesce(p.position, d.position)::geometry) AS lat,
       ST_X(coalesce(p.position, d.position)::geometry) AS lon,
       CASE WHEN d.disabled THEN 'disabled'
            WHEN newest.at > now() - interval '5 minutes' THEN 'online'
            WHEN newest.at IS NOT NULL THEN 'offline'
            ELSE 'never seen' END AS state,
       d.class, d.site, d.status, newest.at AS last_seen
  FROM ${SELECTED_DEVICES}
  LEFT JOIN newest_positions p ON p.device_id = d.id
  ${LAST_SEEN}
 WHERE coalesce(p.position, d.position) IS NOT NULL
 LIMIT 20000`,
          }),
        ],
      ],
    },
    {
      title: 'Readings',
      lines: [
        [
          sqlTimeSeriesPanel({
            title: 'Readings per minute, by metric',
            description: 'Stored readings, by device timestamp.',
            sql: `SELECT m.time AS time, metrics.name AS metric, sum(m.readings) AS value
  FROM minute_parts m JOIN metrics USING (device_id, metric_id) JOIN ${SELECTED_DEVICES} ON d.id = m.device_id
 WHERE $__timeFilter(m.time) AND m.last_at >= $__timeFrom() AND m.last_at < $__timeTo()::timestamptz + interval '1 day'
 GROUP BY 1, 2 ORDER BY 1`,
          }),
          timeSeriesPanel({
            title: 'Messages by zone',
            description: 'Messages evaluated by rules. A zone without messages fires TelltaleSilentZone.',
            unit: 'cps',
            queries: [{ expr: 'sum by (zone) (rate(zone_packs_total[$__rate_interval]))', legend: '{{zone}}' }],
          }),
        ],
      ],
    },
    {
      title: 'Clock skew and offline devices',
      lines: [
        [
          timeSeriesPanel({
            title: 'Device clock skew',
            description:
              'Arrival time minus device time, including network delay. If all devices are equally skewed, check the server clock.',
            unit: 's',
            queries: quantileQueries('clock_skew_seconds', undefined, [0.05, 0.5, 0.95]),
          }),
          sqlTablePanel({
            title: 'Largest clock skew',
            description: 'Milliseconds behind the platform, smoothed.',
            sql: `SELECT c.device_id AS device, c.offset_ms, c.lowest_ms, c.highest_ms, c.envelopes, c.updated_at
  FROM device_clocks c JOIN ${SELECTED_DEVICES} ON d.id = c.device_id
 ORDER BY abs(c.offset_ms) DESC LIMIT 50`,
          }),
          sqlTablePanel({
            title: 'Last seen',
            description: 'Longest offline first.',
            sql: `SELECT d.id AS device, d.site, d.owner, d.class, newest.at AS last_seen
  FROM ${SELECTED_DEVICES} ${LAST_SEEN}
 ORDER BY newest.at NULLS FIRST LIMIT 50`,
          }),
        ],
      ],
    },
  ],
});
