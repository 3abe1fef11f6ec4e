import { createDashboard, labelVariable } from '../dashboard.ts';
import { quantileQueries, statPanel, timeSeriesPanel } from '../panels.ts';

export const pipelineDashboard = createDashboard({
  uid: 'telltale-pipeline',
  title: 'Telltale: pipeline',
  description: 'Throughput, latency and backlog, from ingest to storage.',
  from: 'now-1h',
  refresh: '10s',
  variables: [labelVariable('shard', 'Shard', 'detect_lag_seconds')],
  rows: [
    {
      title: 'Overview',
      lines: [
        [
          statPanel({
            title: 'Accepted',
            description: 'Readings acknowledged per second.',
            unit: 'cps',
            queries: [{ expr: 'sum(rate(ingest_readings_total[$__rate_interval]))', legend: '' }],
          }),
          statPanel({
            title: 'Stored',
            description: 'Readings stored per second; should match the accepted rate.',
            unit: 'cps',
            queries: [
              {
                expr: 'sum(rate(persist_rows_total[$__rate_interval])) + sum(rate(persist_known_rows_total[$__rate_interval]))',
                legend: '',
              },
            ],
          }),
          statPanel({
            title: 'Rejected',
            description: 'Share of messages rejected. The security dashboard shows the error codes.',
            unit: 'percentunit',
            queries: [
              {
                expr: 'sum(rate(ingest_requests_total{code!~"accepted|registered|pending|read"}[$__rate_interval])) / sum(rate(ingest_requests_total[$__rate_interval]))',
                legend: '',
              },
            ],
            steps: [
              [null, 'green'],
              [0.02, 'orange'],
              [0.1, 'red'],
            ],
          }),
          statPanel({
            title: 'Storage backlog',
            description: 'Unstored entries across all shards.',
            unit: 'short',
            queries: [{ expr: 'sum(stream_pending_entries{stream="readings"})', legend: '' }],
            steps: [
              [null, 'green'],
              [10_000, 'orange'],
              [100_000, 'red'],
            ],
          }),
          statPanel({
            title: 'Detection lag',
            description: 'How far rule evaluation is behind ingest; alerts are delayed by this much.',
            unit: 's',
            queries: [{ expr: 'max(detect_lag_seconds)', legend: '' }],
            steps: [
              [null, 'green'],
              [2, 'orange'],
              [5, 'red'],
            ],
          }),
          statPanel({
            title: 'Dead letters',
            description: 'Entries that could not be stored and must be replayed or discarded.',
            unit: 'short',
            queries: [{ expr: 'sum(dlq_waiting_entries)', legend: '' }],
            steps: [
              [null, 'green'],
              [1, 'red'],
            ],
          }),
        ],
      ],
    },
    {
      title: 'Ingest',
      lines: [
        [
          timeSeriesPanel({
            title: 'Messages by outcome',
            description: 'By response code.',
            unit: 'reqps',
            isStacked: true,
            queries: [{ expr: 'sum by (code) (rate(ingest_requests_total[$__rate_interval]))', legend: '{{code}}' }],
          }),
          timeSeriesPanel({
            title: 'Response time',
            description: 'From the request headers to the response, which is sent once the message is on disk.',
            unit: 's',
            queries: quantileQueries('ingest_request_duration_seconds', 'transport'),
          }),
          timeSeriesPanel({
            title: 'Load shedding',
            description: '503 responses by cause. Normally zero.',
            unit: 'reqps',
            queries: [
              { expr: 'sum by (cause) (rate(ingest_reduced_capacity_total[$__rate_interval]))', legend: '{{cause}}' },
            ],
          }),
        ],
        [
          timeSeriesPanel({
            title: 'Connections and in-flight messages',
            description: 'HTTP connections from devices, and connections from ingest to the MQTT broker.',
            unit: 'short',
            queries: [
              { expr: 'sum(ingest_connections)', legend: 'HTTP connections' },
              { expr: 'sum(ingest_in_flight_requests)', legend: 'in-flight messages' },
              { expr: 'sum(ingest_mqtt_connections) or vector(0)', legend: 'broker connections' },
              { expr: 'sum(rate(ingest_mqtt_retries_total[$__rate_interval]))', legend: 'MQTT retries per second' },
            ],
          }),
          timeSeriesPanel({
            title: 'Verification',
            description: 'Time to verify a batch of up to 16 envelopes, and the queue depth.',
            unit: 's',
            queries: [
              ...quantileQueries('signature_verify_duration_seconds'),
              { expr: 'sum(verify_queue_depth)', legend: 'queued envelopes (count)' },
            ],
          }),
          timeSeriesPanel({
            title: 'Admission',
            description: 'Time to write a batch of up to 64 envelopes to Redis, including fsync, and the queue depth.',
            unit: 's',
            queries: [
              ...quantileQueries('admit_duration_seconds'),
              { expr: 'sum(admit_queue_depth)', legend: 'queued envelopes (count)' },
            ],
          }),
        ],
      ],
    },
    {
      title: 'Worker',
      lines: [
        [
          timeSeriesPanel({
            title: 'Storage backlog by shard',
            description: 'Entries that still have to be stored.',
            unit: 'short',
            queries: [
              {
                expr: 'max by (shard) (stream_pending_entries{stream="readings", shard=~"$shard"})',
                legend: '{{shard}}',
              },
            ],
          }),
          timeSeriesPanel({
            title: 'Stream lag',
            description:
              'Age of the oldest pending entry, by stream: readings, alerts, device requests and security events.',
            unit: 's',
            queries: [{ expr: 'max by (stream) (stream_lag_seconds)', legend: '{{stream}}' }],
          }),
          timeSeriesPanel({
            title: 'Detection lag by shard',
            description: 'Rule evaluation lag by shard, and trigger association lag. Below 2 s is normal.',
            unit: 's',
            queries: [
              { expr: 'max by (shard) (detect_lag_seconds{shard=~"$shard"})', legend: '{{shard}}' },
              { expr: 'max(associate_lag_seconds)', legend: 'association' },
            ],
          }),
        ],
        [
          timeSeriesPanel({
            title: 'Batch write time',
            description: 'Time to store one batch of readings in PostgreSQL.',
            unit: 's',
            queries: quantileQueries('persist_batch_duration_seconds'),
          }),
          timeSeriesPanel({
            title: 'Batch size',
            description: 'Readings per batch. Small batches are normal under light load.',
            unit: 'short',
            queries: quantileQueries('persist_batch_rows'),
          }),
          timeSeriesPanel({
            title: 'Database connections',
            description: 'By pool: `store` is for readings, `write` for other writes, `read` for the registry.',
            unit: 'short',
            queries: [
              { expr: 'sum by (pool) (postgres_pool_connections{state="used"})', legend: '{{pool}} used' },
              { expr: 'sum by (pool) (postgres_pool_waiting_requests)', legend: '{{pool}} waiting' },
            ],
          }),
        ],
        [
          timeSeriesPanel({
            title: 'Leases',
            description: 'Leases held by each worker.',
            unit: 'short',
            isStacked: true,
            queries: [{ expr: 'sum by (instance, lease) (leases_held)', legend: '{{instance}} {{lease}}' }],
          }),
          timeSeriesPanel({
            title: 'Failing loops',
            description: 'Failed iterations of background loops, which are retried. Normally zero.',
            unit: 'ops',
            queries: [{ expr: 'sum by (loop) (rate(loop_failures_total[$__rate_interval]))', legend: '{{loop}}' }],
          }),
          timeSeriesPanel({
            title: 'Registry',
            description: 'Staleness of the registry projection in Redis, and how many versions ingest is behind.',
            unit: 's',
            queries: [
              { expr: 'min(projection_stale_seconds)', legend: 'projection' },
              {
                expr: 'max(registry_version) - min(ingest_registry_version)',
                legend: 'ingest version lag (count)',
              },
            ],
          }),
        ],
      ],
    },
    {
      title: 'Processes',
      lines: [
        [
          timeSeriesPanel({
            title: 'CPU usage',
            description: 'In cores. The main thread can use at most one; verify threads add to that.',
            unit: 'short',
            queries: [
              {
                expr: 'sum by (service, instance) (rate(process_cpu_seconds_total[$__rate_interval]))',
                legend: '{{service}} {{instance}}',
              },
            ],
          }),
          timeSeriesPanel({
            title: 'Event loop lag',
            description: 'Event loop delay, 99th percentile.',
            unit: 's',
            queries: [
              {
                expr: 'max by (service, instance) (nodejs_eventloop_lag_p99_seconds)',
                legend: '{{service}} {{instance}}',
              },
            ],
          }),
          timeSeriesPanel({
            title: 'Memory',
            description: 'Resident set size.',
            unit: 'bytes',
            queries: [
              {
                expr: 'max by (service, instance) (process_resident_memory_bytes)',
                legend: '{{service}} {{instance}}',
              },
            ],
          }),
          timeSeriesPanel({
            title: 'Redis connections',
            description: '1 if connected, 0 if down.',
            unit: 'short',
            queries: [
              { expr: 'min by (service, connection) (redis_connection_up)', legend: '{{service}} {{connection}}' },
            ],
          }),
        ],
      ],
    },
  ],
});
