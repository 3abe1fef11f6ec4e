# Each rule has a runbook of the same name in docs/runbooks.md, and tests in tests/integration/deploy. `critical` should page.
groups:
  - name: telltale
    rules:
      # Written by "npm run dashboards" for every service.
      - alert: TelltaleServiceDown
        expr: |
          up{job=~"ingest|worker|broadcaster|api|jobs|notifier"} == 0
            or absent(up{job="ingest"})
            or absent(up{job="worker"})
            or absent(up{job="broadcaster"})
            or absent(up{job="api"})
            or absent(up{job="jobs"})
            or absent(up{job="notifier"})
            or label_replace(
              count by (job) (up{job=~"ingest|worker|broadcaster|api|jobs|notifier"})
                < max_over_time(count by (job) (up{job=~"ingest|worker|broadcaster|api|jobs|notifier"})[15m:15s]),
              "instance", "one that was there", "", "")
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.job }} at {{ if $labels.instance }}{{ $labels.instance }}{{ else }}no address{{ end }} is down'
          runbook: docs/runbooks.md#telltaleservicedown

      - alert: TelltaleRestarts
        expr: sum by (job, instance) (changes(process_start_time_seconds{job=~"ingest|worker|broadcaster|api|jobs|notifier"}[15m])) > 2
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.job }} at {{ $labels.instance }} has restarted {{ $value }} times within 15 minutes'
          runbook: docs/runbooks.md#telltalerestarts
      # Until here.

      - alert: TelltaleRedisDown
        expr: min by (service, instance, connection) (redis_connection_up) == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.service }} at {{ $labels.instance }} cannot reach Redis (connection {{ $labels.connection }})'
          runbook: docs/runbooks.md#telltaleredisdown

      - alert: TelltaleRulesFail
        expr: loop_up{loop=~"detect.*|associate"} == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: 'the loop "{{ $labels.loop }}" of the worker at {{ $labels.instance }} is failing: no alerts are raised'
          runbook: docs/runbooks.md#telltalerulesfail

      - alert: TelltaleLoopFails
        expr: loop_up{loop!~"detect.*|associate"} == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: 'the loop "{{ $labels.loop }}" of the worker at {{ $labels.instance }} is failing'
          runbook: docs/runbooks.md#telltaleloopfails

      - alert: TelltaleBacklog
        expr: max by (stream, shard) (stream_pending_entries) > 16384
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} entries of {{ $labels.stream }}/{{ $labels.shard }} are waiting to be stored'
          runbook: docs/runbooks.md#telltalebacklog

      - alert: TelltaleLogFull
        expr: max by (instance) (ingest_full_shards) > 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} shards are full: ingest is shedding load'
          runbook: docs/runbooks.md#telltalelogfull

      - alert: TelltaleStorageLag
        expr: telltale:stream_lag_seconds:max > 60
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'entries of {{ $labels.stream }} have waited for {{ $value | humanizeDuration }} to be stored'
          runbook: docs/runbooks.md#telltalestoragelag

      - alert: TelltaleDetectionLag
        expr: telltale:detect_lag_seconds:max > 5 or max(associate_lag_seconds) > 5
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: 'rules are {{ $value | humanizeDuration }} behind ingest: alerts are delayed'
          runbook: docs/runbooks.md#telltaledetectionlag

      - alert: TelltaleRejections
        expr: telltale:ingest_refused:ratio_rate5m > 0.1 and sum(rate(ingest_requests_total[5m])) > 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value | humanizePercentage }} of messages are rejected'
          runbook: docs/runbooks.md#telltalerejections

      - alert: TelltaleForgeries
        expr: sum by (code) (rate(ingest_requests_total{code=~"signature-invalid|unauthorized|replay-detected"}[5m])) > 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value | humanize }} messages per second are rejected as {{ $labels.code }}'
          runbook: docs/runbooks.md#telltaleforgeries

      - alert: TelltaleReducedCapacity
        expr: sum by (cause) (rate(ingest_reduced_capacity_total[5m])) > 0.1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'ingest is shedding load: {{ $labels.cause }}'
          runbook: docs/runbooks.md#telltalereducedcapacity

      - alert: TelltaleDeadLetters
        expr: sum(dlq_waiting_entries) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} dead letters must be replayed or discarded'
          runbook: docs/runbooks.md#telltaledeadletters

      - alert: TelltaleArchiveFailing
        expr: max(archive_failing) > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: 'closed days cannot be archived, so the database keeps growing'
          runbook: docs/runbooks.md#telltalearchivefailing

      - alert: TelltaleSilentZone
        expr: |
          (sum by (zone) (increase(zone_packs_total[1d])) > 100)
            unless (sum by (zone) (increase(zone_packs_total[30m])) > 0)
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'the zone {{ $labels.zone }} sends no data'
          runbook: docs/runbooks.md#telltalesilentzone

      - alert: TelltaleClocksRefused
        expr: telltale:clocks_refused:ratio_rate10m > 0.01
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value | humanizePercentage }} of messages are rejected for clock skew'
          runbook: docs/runbooks.md#telltaleclocksrefused

      - alert: TelltaleOwnClock
        expr: |
          (telltale:clock_skew_seconds:median10m > 5 or telltale:clock_skew_seconds:median10m < -2)
            and sum(rate(clock_skew_seconds_count[10m])) > 0.1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'the median message is {{ $value | humanize }} s behind this server: the server clock is probably wrong'
          runbook: docs/runbooks.md#telltaleownclock

      - alert: TelltaleDeviceClocksOff
        expr: max(device_clocks_off) > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: 'devices with clock skew above 10 s: {{ $value }}'
          runbook: docs/runbooks.md#telltaledeviceclocksoff

      - alert: TelltaleNoLeader
        expr: |
          sum by (lease) (leases_held{lease!="shard"}) < 1
            or sum(leases_held{lease="shard"}) < scalar(max(log_shards))
            or absent(leases_held)
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: 'no worker holds the lease for {{ if $labels.lease }}{{ $labels.lease }}{{ else }}some of the shards{{ end }}'
          runbook: docs/runbooks.md#telltalenoleader

      - alert: TelltaleProjectionStale
        expr: min(projection_stale_seconds) > 30
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'device and rule changes from {{ $value | humanizeDuration }} ago are not active yet'
          runbook: docs/runbooks.md#telltaleprojectionstale

      - alert: TelltaleBroadcasterDeaf
        expr: alert_stream_up == 0
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: 'the broadcaster at {{ $labels.instance }} is disconnected from the alert stream'
          runbook: docs/runbooks.md#telltalebroadcasterdeaf

      - alert: TelltaleAlertsLost
        expr: sum by (instance) (increase(ws_stream_resets_total[10m])) > 0
        labels: { severity: critical }
        annotations:
          summary: 'Redis has lost alerts that subscribers of {{ $labels.instance }} had received'
          runbook: docs/runbooks.md#telltalealertslost

      - alert: TelltaleGaps
        expr: sum by (reason) (rate(alert_gaps_total[10m])) > 0.1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'subscribers cannot resume without a gap: {{ $labels.reason }}'
          runbook: docs/runbooks.md#telltalegaps

      - alert: TelltaleSlowSubscribers
        expr: sum(rate(ws_slow_consumer_closed_total[5m])) > 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value | humanize }} slow subscribers per second are disconnected'
          runbook: docs/runbooks.md#telltaleslowsubscribers

      - alert: TelltaleAlertsLate
        expr: |
          (telltale:alert_decision_seconds:p99_10m > 1 and sum(increase(alert_decision_seconds_count[10m])) > 5)
            or (telltale:alert_delivery_seconds:p99_10m > 1 and sum(increase(alert_delivery_seconds_count[10m])) > 5)
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: 'alert latency is {{ $value | humanizeDuration }}'
          runbook: docs/runbooks.md#telltalealertslate

      - alert: TelltaleNobodyTold
        expr: notify_stream_lag_seconds > 30
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'the notifier at {{ $labels.instance }} is {{ $value | humanizeDuration }} behind: notifications are not being sent'
          runbook: docs/runbooks.md#telltalenobodytold

      - alert: TelltaleUnhealthy
        expr: max by (code) (notify_health_findings{level=~"problem|unknown"}) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'the health check reports {{ $labels.code }}'
          runbook: docs/runbooks.md#telltaleunhealthy

      - alert: TelltaleDiskFilling
        expr: max(notify_health_findings{code="disk-low"}) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'the disk of the database has less than 30 days or 200 MB left'
          runbook: docs/runbooks.md#telltalediskfilling

      - alert: TelltaleChannelFails
        expr: max by (channel) (notify_channel_failing) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'the channel {{ $labels.channel }} is failing to deliver'
          runbook: docs/runbooks.md#telltalechannelfails

      - alert: TelltaleMessagesLate
        expr: max by (channel) (notify_oldest_seconds) > 120 unless max by (channel) (notify_channel_failing) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'a notification on the channel {{ $labels.channel }} has waited for {{ $value | humanizeDuration }}'
          runbook: docs/runbooks.md#telltalemessageslate

      - alert: TelltaleLogLost
        expr: sum(increase(log_lost_entries_total[1h])) > 0
        labels: { severity: critical }
        annotations:
          summary: 'acknowledged entries were lost from Redis'
          runbook: docs/runbooks.md#telltaleloglost

      - alert: TelltaleLeasesLost
        expr: sum by (instance) (increase(leases_lost_total[10m])) > 0
        labels: { severity: warning }
        annotations:
          summary: 'the worker at {{ $labels.instance }} is losing leases because it stalls for seconds'
          runbook: docs/runbooks.md#telltaleleaseslost

      - alert: TelltaleSecurityEventsDropped
        expr: sum by (instance) (increase(ingest_security_events_dropped_total[10m])) > 0
        labels: { severity: warning }
        annotations:
          summary: 'security events of {{ $labels.instance }} were lost'
          runbook: docs/runbooks.md#telltalesecurityeventsdropped

      - alert: TelltaleBrokerDown
        expr: ingest_mqtt_connections == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} has no connection to the MQTT broker'
          runbook: docs/runbooks.md#telltalebrokerdown

      - alert: TelltaleLoginsStale
        expr: |
          max by (instance) (broker_logins_stale_seconds) > 60
            or max by (instance) (up{job="broker-logins"} == bool 0) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'the MQTT broker logins are out of date: {{ $labels.instance }}'
          runbook: docs/runbooks.md#telltaleloginsstale

      - alert: TelltaleBusy
        expr: nodejs_eventloop_lag_p99_seconds > 0.5
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.service }} at {{ $labels.instance }} needs more than one core'
          runbook: docs/runbooks.md#telltalebusy
