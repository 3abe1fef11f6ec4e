import { createDashboard, sqlVariable } from '../dashboard.ts';
import { map, quantiles, sqlStat, sqlTimeSeries, stat, table, timeSeries } from '../panels.ts';

const SEVERITIES = { Extreme: 'dark-red', Severe: 'red', Moderate: 'orange', Minor: 'yellow', Unknown: 'gray' };

export const alertsDashboard = createDashboard({
  uid: 'telltale-alerts',
  title: 'Telltale: alerts',
  description: 'Active alerts, how fast they were raised, and who was told.',
  from: 'now-6h',
  refresh: '1m',
  variables: [sqlVariable('rule', 'Rule', `SELECT DISTINCT id FROM rules UNION SELECT 'none' ORDER BY 1`)],
  rows: [
    {
      title: 'Now',
      lines: [
        [
          sqlStat({
            title: 'Active',
            description: 'Alerts that people should act on; exercises and tests do not count.',
            sql: `SELECT count(*) AS active FROM alerts WHERE state = 'active' AND status = 'Actual' AND rule_id IN ($rule)`,
            steps: [
              [null, 'green'],
              [1, 'red'],
            ],
          }),
          sqlStat({
            title: 'Not acknowledged',
            description: 'Active alerts that are not acknowledged, exercises included.',
            sql: `SELECT count(*) AS open FROM alerts WHERE state = 'active' AND acknowledged_at IS NULL AND rule_id IN ($rule)`,
            steps: [
              [null, 'green'],
              [1, 'orange'],
            ],
          }),
          stat({
            title: 'Raised within',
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
          stat({
            title: 'Told within',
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
          stat({
            title: 'Subscribers',
            description: 'Connected now, over WebSocket and server-sent events.',
            unit: 'short',
            queries: [{ expr: 'sum(ws_connections) + sum(sse_connections)', legend: '' }],
          }),
          stat({
            title: 'Connected broadcasters',
            description: 'Of all broadcasters. The others tell their subscribers that they cannot hear.',
            unit: 'percentunit',
            queries: [{ expr: 'avg(alert_stream_up)', legend: '' }],
            steps: [
              [null, 'red'],
              [1, 'green'],
            ],
          }),
        ],
        [
          map({
            title: 'Alerts',
            description: 'Alerts with a position that were active in this time, by severity.',
            colors: SEVERITIES,
            sql: `SELECT ST_Y(position::geometry) AS lat, ST_X(position::geometry) AS lon, severity AS state,
       headline, rule_id AS rule, subject, status, alerts.state AS life, raised_at, ended_at
  FROM alerts
 WHERE position IS NOT NULL AND raised_at <= $__timeTo() AND (ended_at >= $__timeFrom() OR ended_at IS NULL) AND rule_id IN ($rule)`,
          }),
        ],
        [
          table({
            title: 'Alerts',
            description: 'The newest first.',
            sql: `SELECT raised_at, severity, headline, subject, rule_id AS rule, status, state, version, acknowledged_by, ended_at, id
  FROM alerts WHERE $__timeFilter(raised_at) AND rule_id IN ($rule) ORDER BY raised_at DESC LIMIT 200`,
          }),
        ],
      ],
    },
    {
      title: 'Decisions',
      lines: [
        [
          sqlTimeSeries({
            title: 'Raised, by severity',
            description: 'New alerts.',
            sql: `SELECT date_bin('1 minute', raised_at, 'epoch') AS time, severity AS metric, count(*) AS value
  FROM alerts WHERE $__timeFilter(raised_at) AND rule_id IN ($rule) GROUP BY 1, 2 ORDER BY 1`,
          }),
          timeSeries({
            title: 'Transitions',
            description: 'By kind of rule and kind of change.',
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
          timeSeries({
            title: 'From the reading to the alert',
            description: 'From when the reading was accepted.',
            unit: 's',
            queries: quantiles('alert_decision_seconds'),
          }),
        ],
        [
          table({
            title: 'Rules',
            description: 'How often each has raised an alert in this time, and how many are active.',
            sql: `SELECT rule_id AS rule, count(*) AS raised, count(*) FILTER (WHERE state = 'active') AS active,
       count(*) FILTER (WHERE state = 'cancelled') AS cancelled, max(raised_at) AS last_at
  FROM alerts WHERE $__timeFilter(raised_at) AND rule_id IN ($rule) GROUP BY 1 ORDER BY 2 DESC`,
          }),
          table({
            title: 'Latest changes',
            description: 'With their actors.',
            sql: `SELECT t.decided_at, t.kind, a.severity, a.subject, a.rule_id AS rule, t.version, t.actor, t.note
  FROM alert_transitions t JOIN alerts a ON a.id = t.alert_id
 WHERE $__timeFilter(t.decided_at) AND a.rule_id IN ($rule) ORDER BY t.decided_at DESC LIMIT 100`,
          }),
        ],
      ],
    },
    {
      title: 'Subscribers',
      lines: [
        [
          timeSeries({
            title: 'Connected',
            description: 'With their different filter sets, and connections that wait to be admitted.',
            unit: 'short',
            queries: [
              { expr: 'sum(ws_connections)', legend: 'WebSocket' },
              { expr: 'sum(sse_connections)', legend: 'server-sent events' },
              { expr: 'sum(ws_filter_sets)', legend: 'filter sets' },
              { expr: 'sum(ws_waiting_connections)', legend: 'waiting' },
            ],
          }),
          timeSeries({
            title: 'From the alert to its delivery',
            description: 'By broadcaster. One that could not hear Redis is late.',
            unit: 's',
            queries: quantiles('alert_delivery_seconds'),
          }),
          timeSeries({
            title: 'Resumed, and gaps',
            description: '`complete` is normal; each gap is somebody who may have missed something.',
            unit: 'reqps',
            queries: [
              { expr: 'sum by (outcome) (rate(ws_resume_total[$__rate_interval]))', legend: '{{outcome}}' },
              { expr: 'sum by (reason) (rate(alert_gaps_total[$__rate_interval]))', legend: 'gap {{reason}}' },
            ],
          }),
        ],
        [
          timeSeries({
            title: 'Connections that ended',
            description: 'By close code: 1006 is the network, or a client that read too slowly.',
            unit: 'reqps',
            queries: [
              { expr: 'sum by (code) (rate(ws_closed_total[$__rate_interval]))', legend: '{{code}}' },
              { expr: 'sum(rate(ws_slow_consumer_closed_total[$__rate_interval]))', legend: 'did not read' },
            ],
          }),
          timeSeries({
            title: 'Transitions told late',
            description:
              'That were not heard when they were published and came from the stream, and the times that the stream was torn.',
            unit: 'cps',
            queries: [
              { expr: 'sum(rate(ws_alerts_caught_up_total[$__rate_interval]))', legend: 'late' },
              { expr: 'sum(rate(ws_alerts_published_total[$__rate_interval]))', legend: 'all' },
              { expr: 'sum(increase(ws_stream_resets_total[$__rate_interval]))', legend: 'torn' },
            ],
          }),
        ],
      ],
    },
    {
      title: 'People',
      lines: [
        [
          timeSeries({
            title: 'Messages',
            description: 'Attempts to deliver a message, by outcome.',
            unit: 'cps',
            queries: [
              { expr: 'sum by (outcome) (rate(notify_attempts_total[$__rate_interval]))', legend: '{{outcome}}' },
            ],
          }),
          timeSeries({
            title: 'From due to delivered',
            description: 'Of what arrived.',
            unit: 's',
            queries: quantiles('notify_delivery_seconds'),
          }),
          timeSeries({
            title: 'Waiting',
            description:
              'Messages that are due, by channel. One that fails is in the list of channels of the console, with the reason.',
            unit: 'short',
            queries: [{ expr: 'max by (channel) (notify_waiting_deliveries)', legend: '{{channel}}' }],
          }),
        ],
        [
          timeSeries({
            title: 'Jobs',
            description: 'Back-tests and imports that run, and those that wait for their turn.',
            unit: 'short',
            queries: [
              { expr: 'sum(jobs_running)', legend: 'running' },
              { expr: 'max(jobs_waiting)', legend: 'waiting' },
            ],
          }),
          timeSeries({
            title: 'What became of jobs',
            description: 'By kind and outcome. Why one was refused or failed is on its page in the console.',
            unit: 'short',
            queries: [
              {
                expr: 'sum by (kind, outcome) (increase(jobs_run_seconds_count[$__rate_interval]))',
                legend: '{{kind}} {{outcome}}',
              },
            ],
          }),
          timeSeries({
            title: 'How long jobs take',
            description: 'From start to end. TELLTALE_JOBS_TIME_LIMIT_S ends the longest.',
            unit: 's',
            queries: quantiles('jobs_run_seconds'),
          }),
        ],
      ],
    },
  ],
});
