import { createDashboard, sqlVariable } from '../dashboard.ts';
import {
  geomapPanel,
  quantileQueries,
  sqlStatPanel,
  sqlTimeSeriesPanel,
  statPanel,
  sqlTablePanel,
  timeSeriesPanel,
} from '../panels.ts';
import { anySelected } from '../sql.ts';

const SEVERITIES = { Extreme: 'dark-red', Severe: 'red', Moderate: 'orange', Minor: 'yellow', Unknown: 'gray' };

export const alertsDashboard = createDashboard({
  uid: 'telltale-alerts',
  title: 'Telltale: alerts',
  description: 'Active alerts, alert latency, subscribers and notifications.',
  from: 'now-6h',
  refresh: '1m',
  variables: [sqlVariable('rule', 'Rule', `SELECT DISTINCT id FROM rules UNION SELECT 'none' ORDER BY 1`)],
  rows: [
    {
      title: 'Overview',
      lines: [
        [
          sqlStatPanel({
            title: 'Active',
            description: 'Active alerts, excluding exercises and tests.',
            sql: `SELECT count(*) AS active FROM alerts WHERE state = 'active' AND status = 'Actual' AND rule_id = ${anySelected('rule')}`,
            steps: [
              [null, 'green'],
              [1, 'red'],
            ],
          }),
          sqlStatPanel({
            title: 'Unacknowledged',
            description: 'Active alerts that are not acknowledged, excluding exercises and tests.',
            sql: `SELECT count(*) AS open FROM alerts WHERE state = 'active' AND status = 'Actual' AND acknowledged_at IS NULL AND rule_id = ${anySelected('rule')}`,
            steps: [
              [null, 'green'],
              [1, 'orange'],
            ],
          }),
          statPanel({
            title: 'Detection latency (p99)',
            description: 'From the reading to the alert, 99th percentile.',
            unit: 's',
            queries: [
              {
                expr: 'histogram_quantile(0.99, sum by (le) (rate(alert_decision_seconds_bucket[$__range])))',
                legend: '',
              },
            ],
            steps: [
              [null, 'green'],
              [0.5, 'orange'],
              [1, 'red'],
            ],
          }),
          statPanel({
            title: 'Delivery latency (p99)',
            description: 'From the alert to its delivery, 99th percentile.',
            unit: 's',
            queries: [
              {
                expr: 'histogram_quantile(0.99, sum by (le) (rate(alert_delivery_seconds_bucket[$__range])))',
                legend: '',
              },
            ],
            steps: [
              [null, 'green'],
              [0.5, 'orange'],
              [1, 'red'],
            ],
          }),
          statPanel({
            title: 'Subscribers',
            description: 'Connected now, over WebSocket and server-sent events.',
            unit: 'short',
            queries: [{ expr: 'sum(ws_connections) + sum(sse_connections)', legend: '' }],
          }),
          statPanel({
            title: 'Connected broadcasters',
            description:
              'Share of broadcasters connected to the alert stream. Disconnected ones warn their subscribers.',
            unit: 'percentunit',
            queries: [{ expr: 'avg(alert_stream_up)', legend: '' }],
            steps: [
              [null, 'red'],
              [1, 'green'],
            ],
          }),
        ],
        [
          geomapPanel({
            title: 'Alerts',
            description: 'Alerts with a position that were active in the time range, by severity.',
            colors: SEVERITIES,
            sql: `SELECT ST_Y(position::geometry) AS lat, ST_X(position::geometry) AS lon, severity AS state,
       headline, rule_id AS rule, subject, status, alerts.state AS lifecycle, raised_at, ended_at
  FROM alerts
 WHERE position IS NOT NULL AND raised_at <= $__timeTo() AND (ended_at >= $__timeFrom() OR ended_at IS NULL) AND rule_id = ${anySelected('rule')}`,
          }),
        ],
        [
          sqlTablePanel({
            title: 'Alerts',
            description: 'Newest first.',
            sql: `SELECT raised_at, severity, headline, subject, rule_id AS rule, status, state, version, acknowledged_by, ended_at, id
  FROM alerts WHERE $__timeFilter(raised_at) AND rule_id = ${anySelected('rule')} ORDER BY raised_at DESC LIMIT 200`,
          }),
        ],
      ],
    },
    {
      title: 'Detection',
      lines: [
        [
          sqlTimeSeriesPanel({
            title: 'Raised, by severity',
            description: 'New alerts.',
            sql: `SELECT date_bin('1 minute', raised_at, 'epoch') AS time, severity AS metric, count(*) AS value
  FROM alerts WHERE $__timeFilter(raised_at) AND rule_id = ${anySelected('rule')} GROUP BY 1, 2 ORDER BY 1`,
          }),
          timeSeriesPanel({
            title: 'Transitions',
            description: 'By rule kind and transition kind.',
            unit: 'cps',
            queries: [
              {
                expr: 'sum by (rule_kind, kind) (rate(alert_transitions_total[$__rate_interval]))',
                legend: '{{rule_kind}} {{kind}}',
              },
              {
                expr: 'sum by (rule) (rate(triggers_total[$__rate_interval])) or vector(0)',
                legend: 'triggers {{rule}}',
              },
            ],
          }),
          timeSeriesPanel({
            title: 'Detection latency',
            description: 'From the acceptance of the reading to the alert.',
            unit: 's',
            queries: quantileQueries('alert_decision_seconds'),
          }),
        ],
        [
          sqlTablePanel({
            title: 'Rules',
            description: 'Alerts raised per rule in the time range, and how many are still active.',
            sql: `SELECT rule_id AS rule, count(*) AS raised, count(*) FILTER (WHERE state = 'active') AS active,
       count(*) FILTER (WHERE state = 'cancelled') AS cancelled, max(raised_at) AS last_at
  FROM alerts WHERE $__timeFilter(raised_at) AND rule_id = ${anySelected('rule')} GROUP BY 1 ORDER BY 2 DESC`,
          }),
          sqlTablePanel({
            title: 'Recent transitions',
            description: 'The last 100 transitions and who caused them.',
            sql: `SELECT t.decided_at, t.kind, a.severity, a.subject, a.rule_id AS rule, t.version, t.actor, t.note
  FROM alert_transitions t JOIN alerts a ON a.id = t.alert_id
 WHERE $__timeFilter(t.decided_at) AND a.rule_id = ${anySelected('rule')} ORDER BY t.decided_at DESC LIMIT 100`,
          }),
        ],
      ],
    },
    {
      title: 'Subscribers',
      lines: [
        [
          timeSeriesPanel({
            title: 'Connections',
            description: 'Open connections, distinct filter sets, and connections waiting for admission.',
            unit: 'short',
            queries: [
              { expr: 'sum(ws_connections)', legend: 'WebSocket' },
              { expr: 'sum(sse_connections)', legend: 'server-sent events' },
              { expr: 'sum(ws_filter_sets)', legend: 'filter sets' },
              { expr: 'sum(ws_waiting_connections)', legend: 'waiting' },
            ],
          }),
          timeSeriesPanel({
            title: 'Delivery latency',
            description: 'From the alert to its delivery. Rises when a broadcaster loses Redis.',
            unit: 's',
            queries: quantileQueries('alert_delivery_seconds'),
          }),
          timeSeriesPanel({
            title: 'Resumes and gaps',
            description: '`complete` is normal; each gap is a subscriber that may have missed alerts.',
            unit: 'reqps',
            queries: [
              { expr: 'sum by (outcome) (rate(ws_resume_total[$__rate_interval]))', legend: '{{outcome}}' },
              { expr: 'sum by (reason) (rate(alert_gaps_total[$__rate_interval]))', legend: 'gap {{reason}}' },
            ],
          }),
        ],
        [
          timeSeriesPanel({
            title: 'Closed connections',
            description: 'By close code; 1006 is a network failure or a slow consumer.',
            unit: 'reqps',
            queries: [
              { expr: 'sum by (code) (rate(ws_closed_total[$__rate_interval]))', legend: '{{code}}' },
              { expr: 'sum(rate(ws_slow_consumer_closed_total[$__rate_interval]))', legend: 'slow consumer' },
            ],
          }),
          timeSeriesPanel({
            title: 'Late transitions',
            description: 'Transitions missed on Pub/Sub and recovered from the stream, and stream resets.',
            unit: 'cps',
            queries: [
              { expr: 'sum(rate(ws_alerts_caught_up_total[$__rate_interval]))', legend: 'late' },
              { expr: 'sum(rate(ws_alerts_published_total[$__rate_interval]))', legend: 'all' },
              { expr: 'sum(increase(ws_stream_resets_total[$__rate_interval]))', legend: 'stream resets' },
            ],
          }),
        ],
      ],
    },
    {
      title: 'Notifications and jobs',
      lines: [
        [
          timeSeriesPanel({
            title: 'Notification attempts',
            description: 'Delivery attempts by outcome.',
            unit: 'cps',
            queries: [
              { expr: 'sum by (outcome) (rate(notify_attempts_total[$__rate_interval]))', legend: '{{outcome}}' },
            ],
          }),
          timeSeriesPanel({
            title: 'Notification latency',
            description: 'From due time to successful delivery.',
            unit: 's',
            queries: quantileQueries('notify_delivery_seconds'),
          }),
          timeSeriesPanel({
            title: 'Queued notifications',
            description: 'Notifications that are due, by channel. The console shows why a channel is failing.',
            unit: 'short',
            queries: [{ expr: 'max by (channel) (notify_waiting_deliveries)', legend: '{{channel}}' }],
          }),
        ],
        [
          timeSeriesPanel({
            title: 'Jobs',
            description: 'Running and queued backtests and imports.',
            unit: 'short',
            queries: [
              { expr: 'sum(jobs_running)', legend: 'running' },
              { expr: 'max(jobs_waiting)', legend: 'waiting' },
            ],
          }),
          timeSeriesPanel({
            title: 'Job outcomes',
            description: 'By kind and outcome. The console shows why a job was rejected or failed.',
            unit: 'short',
            queries: [
              {
                expr: 'sum by (kind, outcome) (increase(jobs_run_seconds_count[$__rate_interval]))',
                legend: '{{kind}} {{outcome}}',
              },
            ],
          }),
          timeSeriesPanel({
            title: 'Job duration',
            description: 'From start to end, limited by TELLTALE_JOBS_TIME_LIMIT_S.',
            unit: 's',
            queries: quantileQueries('jobs_run_seconds'),
          }),
        ],
      ],
    },
  ],
});
