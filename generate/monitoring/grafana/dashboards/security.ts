import { createDashboard, labelVariable } from '../dashboard.ts';
import { sqlTimeSeriesPanel, statPanel, sqlTablePanel, timeSeriesPanel } from '../panels.ts';

export const securityDashboard = createDashboard({
  uid: 'telltale-security',
  title: 'Telltale: security',
  description: 'Rejected messages, blocks and security events.',
  from: 'now-6h',
  refresh: '1m',
  variables: [labelVariable('code', 'Code', 'ingest_requests_total')],
  rows: [
    {
      title: 'Overview',
      lines: [
        [
          statPanel({
            title: 'Authentication failures',
            description: 'Messages per second with an invalid signature or an unknown API key.',
            unit: 'reqps',
            queries: [
              {
                expr: 'sum(rate(ingest_requests_total{code=~"signature-invalid|unauthorized"}[$__rate_interval])) or vector(0)',
                legend: '',
              },
            ],
            steps: [
              [null, 'green'],
              [0.1, 'orange'],
              [1, 'red'],
            ],
          }),
          statPanel({
            title: 'Blocked sources',
            description: 'Addresses, and device and address pairs, that are blocked after repeated failures.',
            unit: 'short',
            queries: [{ expr: 'max(ingest_blocked_sources)', legend: '' }],
            steps: [
              [null, 'green'],
              [1, 'orange'],
            ],
          }),
          statPanel({
            title: 'Suspicious sources',
            description: 'Sources with recent failures.',
            unit: 'short',
            queries: [{ expr: 'max(ingest_suspects)', legend: '' }],
          }),
          statPanel({
            title: 'Blocked networks',
            description: 'Networks blocked by operators.',
            unit: 'short',
            queries: [{ expr: 'max(ingest_blocked_networks)', legend: '' }],
          }),
          statPanel({
            title: 'Dropped events',
            description: 'Security events dropped since process start because Redis was unavailable.',
            unit: 'short',
            queries: [{ expr: 'sum(ingest_security_events_dropped_total)', legend: '' }],
            steps: [
              [null, 'green'],
              [1, 'orange'],
            ],
          }),
        ],
      ],
    },
    {
      title: 'Rejections',
      lines: [
        [
          timeSeriesPanel({
            title: 'Rejected messages by code',
            description: 'The codes are explained in docs/protocol.md.',
            unit: 'reqps',
            isStacked: true,
            queries: [
              {
                expr: 'sum by (code) (rate(ingest_requests_total{code!~"accepted|registered|pending|read", code=~"$code"}[$__rate_interval]))',
                legend: '{{code}}',
              },
            ],
          }),
          timeSeriesPanel({
            title: 'Rate-limited messages',
            description: 'By rate limit policy.',
            unit: 'reqps',
            isStacked: true,
            queries: [{ expr: 'sum by (policy) (rate(rate_limited_total[$__rate_interval]))', legend: '{{policy}}' }],
          }),
          timeSeriesPanel({
            title: 'New blocks',
            description: 'By scope: an address, or a device at an address.',
            unit: 'short',
            queries: [
              { expr: 'sum by (scope) (increase(ingest_blocks_total[$__rate_interval]))', legend: '{{scope}}' },
            ],
          }),
        ],
        [
          timeSeriesPanel({
            title: 'Rejected subscribers',
            description: 'Rejected connections by reason, and protocol errors by code.',
            unit: 'reqps',
            queries: [
              { expr: 'sum by (reason) (rate(ws_refused_total[$__rate_interval]))', legend: '{{reason}}' },
              { expr: 'sum by (code) (rate(ws_errors_total[$__rate_interval]))', legend: 'error {{code}}' },
            ],
          }),
          timeSeriesPanel({
            title: 'Registry requests',
            description: 'Enrolments and new keys, by outcome.',
            unit: 'reqps',
            queries: [
              {
                expr: 'sum by (kind, outcome) (rate(registry_requests_total[$__rate_interval])) or vector(0)',
                legend: '{{kind}} {{outcome}}',
              },
            ],
          }),
        ],
      ],
    },
    {
      title: 'Security events',
      lines: [
        [
          sqlTimeSeriesPanel({
            title: 'Events by kind',
            description: 'Similar failures are grouped into one event every 10 s.',
            sql: `SELECT date_bin('1 minute', at, 'epoch') AS time, kind AS metric, sum(coalesce((detail->>'count')::bigint, 1)) AS value
  FROM security_events WHERE $__timeFilter(at) GROUP BY 1, 2 ORDER BY 1`,
            width: 10,
          }),
          sqlTablePanel({
            title: 'Latest events',
            description: 'The address is null if it is unknown (MQTT).',
            sql: `SELECT at, kind, device_id AS device, host(address) AS address, code, actor, detail::text AS detail
  FROM security_events WHERE $__timeFilter(at) ORDER BY at DESC LIMIT 100`,
            width: 14,
          }),
        ],
        [
          sqlTablePanel({
            title: 'Sources',
            description: 'Addresses by number of failures.',
            sql: `SELECT host(address) AS address, sum(coalesce((detail->>'count')::bigint, 1)) AS failures,
       count(DISTINCT device_id) AS devices, array_to_string(array_agg(DISTINCT kind), ', ') AS kinds, max(at) AS last_at
  FROM security_events WHERE $__timeFilter(at) AND address IS NOT NULL GROUP BY 1 ORDER BY 2 DESC LIMIT 50`,
          }),
          sqlTablePanel({
            title: 'Devices',
            description: 'Devices with the most failures. The sender may have been impersonating the device.',
            sql: `SELECT device_id AS device, sum(coalesce((detail->>'count')::bigint, 1)) AS failures,
       array_to_string(array_agg(DISTINCT kind), ', ') AS kinds, max(at) AS last_at
  FROM security_events WHERE $__timeFilter(at) AND device_id IS NOT NULL GROUP BY 1 ORDER BY 2 DESC LIMIT 50`,
          }),
        ],
      ],
    },
  ],
});
