import { createDashboard, sqlAnnotation, sqlVariable } from '../dashboard.ts';
import { sqlMeasurementPanel, sqlTablePanel } from '../panels.ts';
import { anySelected, CALIBRATED_SERIES } from '../sql.ts';

const FROM = '$__timeFrom()::timestamptz';
const TO = '$__timeTo()::timestamptz';
const SELECTED = `m.device_id = ${anySelected('device')} AND m.name = ${anySelected('metric')}`;

const SERIES = `SELECT s.time, concat(m.device_id, ' ', m.name, ' ', line.name, ' (' || m.unit || ')') AS metric, line.value
  FROM metrics m
 CROSS JOIN LATERAL ${CALIBRATED_SERIES} AS s
 CROSS JOIN LATERAL (VALUES ('mean', s.value), ('min', s.min), ('max', s.max)) AS line (name, value)
 WHERE ${SELECTED}
 ORDER BY 1`;

const LATEST = `SELECT m.device_id AS device, m.name AS metric, latest.time,
       coalesce(latest.value::text, latest.value_string, latest.value_bool::text, latest.value_sum::text) AS value, m.unit
  FROM metrics m
 CROSS JOIN LATERAL calibrated_latest(m.device_id, m.name, ${FROM}, ${TO}) AS latest
 WHERE ${SELECTED}
 ORDER BY 1, 2`;

/** An earthquake's subject is an event rather than a device, so every earthquake is marked. */
const ALERTS = `SELECT raised_at AS time, coalesce(ended_at, ${TO}) AS timeend, concat(headline, ' (', subject, ')') AS text,
       concat_ws(',', rule_id, severity, status) AS tags
  FROM alerts
 WHERE (subject = ${anySelected('device')} OR rule_kind = 'quorum') AND raised_at <= ${TO} AND (ended_at >= ${FROM} OR ended_at IS NULL)
 ORDER BY raised_at DESC LIMIT 500`;

export const measurementsDashboard = createDashboard({
  uid: 'telltale-measurements',
  title: 'Telltale: measurements',
  description: 'Calibrated values of the selected devices, with their alerts.',
  from: 'now-6h',
  refresh: '1m',
  variables: [
    // Without "All", which would plot the whole fleet. Grafana selects the first device.
    {
      ...sqlVariable('device', 'Device', 'SELECT DISTINCT device_id FROM metrics ORDER BY 1'),
      includeAll: false,
      current: { text: [], value: [] },
    },
    sqlVariable(
      'metric',
      'Metric',
      `SELECT DISTINCT name FROM metrics WHERE device_id = ${anySelected('device')} ORDER BY 1`,
    ),
  ],
  annotations: [sqlAnnotation('Alerts', ALERTS)],
  rows: [
    {
      title: 'Measurements',
      lines: [
        [
          sqlTablePanel({
            title: 'Latest values',
            description: 'The newest calibrated reading of each metric in the time range, including states and text.',
            sql: LATEST,
          }),
        ],
        [
          {
            ...sqlMeasurementPanel({
              title: '$metric',
              description:
                'Calibrated mean, minimum and maximum: from readings for up to 15 minutes, from minute rollups for up to 3 days, and from hourly rollups beyond. A boolean is 0 or 1.',
              sql: SERIES,
            }),
            repeat: 'metric',
            repeatDirection: 'v',
          },
        ],
      ],
    },
  ],
});
