import { SERVICE_NAMES } from '../../../contracts/services.ts';

/** Series as promtool reads them: `a+bxn` is a, then n times b more; one sample every 15 s. */
type Series = Readonly<Record<string, string>>;

export interface AlertCase {
  readonly alert: string;
  /** When it is looked at. */
  readonly at: string;
  readonly fires: Series;
  /** Labels of the alert, but for its severity. */
  readonly labels?: Readonly<Record<string, string>>;
  /** What somebody who is woken reads. */
  readonly summary: string;
  /** Near the limit, or for too short a time. */
  readonly silent: readonly Series[];
}

const requests = (code: string): string => `ingest_requests_total{transport="http",code="${code}"}`;
const pending = 'stream_pending_entries{stream="readings",shard="3"}';
const redis = 'redis_connection_up{service="ingest",instance="i",connection="ingest"}';
const mqtt = 'ingest_mqtt_connections{instance="i"}';
const lag = 'nodejs_eventloop_lag_p99_seconds{service="ingest",instance="i"}';
const held = (lease: string, instance: string): string => `leases_held{lease="${lease}",instance="${instance}"}`;
const histogram = (name: string, ...buckets: readonly (readonly [string, string])[]): Series =>
  Object.fromEntries(buckets.map(([le, values]) => [`${name}_bucket{le="${le}"}`, values]));

const allHeld: Series = {
  [held('shard', 'a')]: '8x40',
  [held('shard', 'b')]: '8x40',
  [held('alerts', 'a')]: '0x40',
  [held('alerts', 'b')]: '1x40',
  log_shards: '16x40',
};

const allUp: Series = Object.fromEntries(SERVICE_NAMES.map((job) => [`up{job="${job}",instance="${job}:1"}`, '1x400']));

export const ALERT_CASES: readonly AlertCase[] = [
  {
    alert: 'TelltaleServiceDown',
    at: '5m',
    fires: { ...allUp, 'up{job="ingest",instance="ingest:1"}': '1 0x30' },
    labels: { job: 'ingest', instance: 'ingest:1' },
    summary: 'ingest at ingest:1 is down',
    silent: [{ ...allUp, 'up{job="ingest",instance="ingest:1"}': '1x16 0 0 0 1x20' }, allUp],
  },
  {
    // What has no address any more is no target any more: as a container that has stopped.
    alert: 'TelltaleServiceDown',
    at: '10m',
    fires: { ...allUp, 'up{job="broadcaster",instance="broadcaster:1"}': '1x10 stale' },
    labels: { job: 'broadcaster' },
    summary: 'broadcaster at no address is down',
    silent: [],
  },
  {
    alert: 'TelltaleServiceDown',
    at: '10m',
    fires: { ...allUp, 'up{job="worker",instance="worker:2"}': '1x20 stale' },
    labels: { job: 'worker', instance: 'one that was there' },
    summary: 'worker at one that was there is down',
    silent: [{ ...allUp, 'up{job="worker",instance="worker:2"}': '1x38 stale' }],
  },
  {
    alert: 'TelltaleRestarts',
    at: '15m',
    fires: { 'process_start_time_seconds{job="worker",instance="w"}': '1x10 2x10 3x10 4x40' },
    labels: { job: 'worker', instance: 'w' },
    summary: 'worker at w has restarted 3 times within 15 minutes',
    silent: [{ 'process_start_time_seconds{job="worker",instance="w"}': '1x20 2x60' }],
  },
  {
    alert: 'TelltaleRulesFail',
    at: '3m',
    fires: { 'loop_up{loop="detect",instance="w"}': '0x30', 'loop_up{loop="retention",instance="w"}': '0x30' },
    labels: { loop: 'detect', instance: 'w' },
    summary: 'the loop "detect" of the worker at w is failing: no alerts are raised',
    silent: [{ 'loop_up{loop="detect",instance="w"}': '1x11 0 1x30' }],
  },
  {
    alert: 'TelltaleRedisDown',
    at: '3m',
    fires: { [redis]: '1 0x30' },
    labels: { service: 'ingest', instance: 'i', connection: 'ingest' },
    summary: 'ingest at i cannot reach Redis (connection ingest)',
    silent: [{ [redis]: '1x11 0 1x30' }],
  },
  {
    alert: 'TelltaleLoopFails',
    at: '5m',
    fires: { 'loop_up{loop="retention",instance="w"}': '0x30' },
    labels: { loop: 'retention', instance: 'w' },
    summary: 'the loop "retention" of the worker at w is failing',
    silent: [{ 'loop_up{loop="retention",instance="w"}': '1x15 0 0 0 0 0 1x30' }],
  },
  {
    alert: 'TelltaleBacklog',
    at: '5m',
    fires: { [pending]: '20000x30' },
    labels: { stream: 'readings', shard: '3' },
    summary: '20000 entries of readings/3 are waiting to be stored',
    silent: [{ [pending]: '16384x30' }, { [pending]: '0x17 20000 20000 20000 0x30' }],
  },
  {
    alert: 'TelltaleLogFull',
    at: '2m',
    fires: { 'ingest_full_shards{instance="i"}': '2x30' },
    labels: { instance: 'i' },
    summary: '2 shards are full: ingest is shedding load',
    silent: [{ 'ingest_full_shards{instance="i"}': '0x7 1 0x30' }],
  },
  {
    alert: 'TelltaleStorageLag',
    at: '4m',
    fires: { 'stream_lag_seconds{stream="alerts",shard=""}': '90x30' },
    labels: { stream: 'alerts' },
    summary: 'entries of alerts have waited for 1m 30s to be stored',
    silent: [{ 'stream_lag_seconds{stream="alerts",shard=""}': '59x30' }],
  },
  {
    alert: 'TelltaleDetectionLag',
    at: '3m',
    fires: { 'detect_lag_seconds{shard="1"}': '8x30', associate_lag_seconds: '0x30' },
    summary: 'rules are 8s behind ingest: alerts are delayed',
    silent: [
      { 'detect_lag_seconds{shard="1"}': '4x30', associate_lag_seconds: '2x30' },
      { 'detect_lag_seconds{shard="1"}': '0x11 9 0x30' },
    ],
  },
  {
    alert: 'TelltaleRejections',
    at: '20m',
    fires: { [requests('accepted')]: '0+60x100', [requests('schema-invalid')]: '0+60x100' },
    summary: '50% of messages are rejected',
    silent: [
      { [requests('accepted')]: '0+600x100', [requests('schema-invalid')]: '0+60x100' },
      { [requests('schema-invalid')]: '0+1x100' },
      { [requests('accepted')]: '0+60x100', [requests('registered')]: '0+600x100', [requests('pending')]: '0+60x100' },
    ],
  },
  {
    alert: 'TelltaleForgeries',
    at: '20m',
    fires: { [requests('signature-invalid')]: '0+30x100' },
    labels: { code: 'signature-invalid' },
    summary: '2 messages per second are rejected as signature-invalid',
    silent: [{ [requests('signature-invalid')]: '0+10x100', [requests('quota-exceeded')]: '0+900x100' }],
  },
  {
    alert: 'TelltaleReducedCapacity',
    at: '10m',
    fires: { 'ingest_reduced_capacity_total{cause="log-unwritable"}': '0+15x100' },
    labels: { cause: 'log-unwritable' },
    summary: 'ingest is shedding load: log-unwritable',
    silent: [{ 'ingest_reduced_capacity_total{cause="log-unwritable"}': '0x30 2x100' }],
  },
  {
    alert: 'TelltaleDeadLetters',
    at: '10m',
    fires: { 'dlq_waiting_entries{shard="0"}': '2x50', 'dlq_waiting_entries{shard="1"}': '1x50' },
    summary: '3 dead letters must be replayed or discarded',
    silent: [{ 'dlq_waiting_entries{shard="0"}': '0x50' }, { 'dlq_waiting_entries{shard="0"}': '0x25 1x10 0x20' }],
  },
  {
    alert: 'TelltaleArchiveFailing',
    at: '35m',
    fires: { archive_failing: '1x200' },
    summary: 'closed days cannot be archived, so the database keeps growing',
    silent: [{ archive_failing: '0x200' }, { archive_failing: '0x100 1x100' }],
  },
  {
    alert: 'TelltaleSilentZone',
    at: '70m',
    fires: { 'zone_packs_total{zone="harbour"}': '0+10x80 800x250', 'zone_packs_total{zone="coast"}': '0+10x300' },
    labels: { zone: 'harbour' },
    summary: 'the zone harbour sends no data',
    silent: [
      { 'zone_packs_total{zone="harbour"}': '0+1x300' },
      // Heard every quarter of an hour.
      { 'zone_packs_total{zone="harbour"}': '0x59 50x59 100x59 150x59 200x59 250x59' },
      // Its worker was replaced: another process counts from 0.
      {
        'zone_packs_total{zone="harbour",instance="a"}': '0+10x80 _x200',
        'zone_packs_total{zone="harbour",instance="b"}': '_x80 0+10x200',
      },
    ],
  },
  {
    alert: 'TelltaleClocksRefused',
    at: '25m',
    fires: { [requests('accepted')]: '0+95x120', [requests('timestamp-skew')]: '0+5x120' },
    summary: '5% of messages are rejected for clock skew',
    silent: [{ [requests('accepted')]: '0+995x120', [requests('timestamp-skew')]: '0+5x120' }],
  },
  {
    alert: 'TelltaleOwnClock',
    at: '20m',
    fires: {
      ...histogram('clock_skew_seconds', ['3', '0x100'], ['10', '0+100x100'], ['+Inf', '0+100x100']),
      clock_skew_seconds_count: '0+100x100',
    },
    summary: 'the median message is 6.5 s behind this server: the server clock is probably wrong',
    // A third of them is wrong, the server is not.
    silent: [histogram('clock_skew_seconds', ['0', '0x100'], ['0.3', '0+66x100'], ['+Inf', '0+100x100'])],
  },
  {
    alert: 'TelltaleDeviceClocksOff',
    at: '35m',
    // Each worker tells the same.
    fires: { 'device_clocks_off{instance="a"}': '3x200', 'device_clocks_off{instance="b"}': '3x200' },
    summary: 'devices with clock skew above 10 s: 3',
    silent: [{ device_clocks_off: '0x200' }, { device_clocks_off: '1x40 0x160' }],
  },
  {
    alert: 'TelltaleNoLeader',
    at: '5m',
    fires: { ...allHeld, [held('triggers', 'a')]: '0x40' },
    labels: { lease: 'triggers' },
    summary: 'no worker holds the lease for triggers',
    silent: [allHeld],
  },
  {
    alert: 'TelltaleNoLeader',
    at: '5m',
    fires: { ...allHeld, [held('shard', 'b')]: '7x40' },
    summary: 'no worker holds the lease for some of the shards',
    silent: [{ ...allHeld, [held('shard', 'b')]: '8x19 7 8x40' }],
  },
  {
    alert: 'TelltaleNoLeader',
    at: '5m',
    fires: { 'up{job="worker",instance="w"}': '0x40' },
    summary: 'no worker holds the lease for some of the shards',
    silent: [],
  },
  {
    alert: 'TelltaleProjectionStale',
    at: '5m',
    fires: { 'projection_stale_seconds{instance="a"}': '40x40', 'projection_stale_seconds{instance="b"}': '50x40' },
    summary: 'device and rule changes from 40s ago are not active yet',
    silent: [{ 'projection_stale_seconds{instance="a"}': '900x40', 'projection_stale_seconds{instance="b"}': '0x40' }],
  },
  {
    alert: 'TelltaleBroadcasterDeaf',
    at: '2m',
    fires: { 'alert_stream_up{instance="b"}': '1 0x40' },
    labels: { instance: 'b' },
    summary: 'the broadcaster at b is disconnected from the alert stream',
    silent: [{ 'alert_stream_up{instance="b"}': '1x7 0 1x40' }],
  },
  {
    alert: 'TelltaleAlertsLost',
    at: '5m',
    fires: { 'ws_stream_resets_total{instance="b"}': '0x5 1x40' },
    labels: { instance: 'b' },
    summary: 'Redis has lost alerts that subscribers of b had received',
    silent: [{ 'ws_stream_resets_total{instance="b"}': '1x40' }],
  },
  {
    alert: 'TelltaleGaps',
    at: '25m',
    fires: { 'alert_gaps_total{reason="too-old"}': '0+3x120' },
    labels: { reason: 'too-old' },
    summary: 'subscribers cannot resume without a gap: too-old',
    silent: [{ 'alert_gaps_total{reason="too-old"}': '0+1x120' }],
  },
  {
    alert: 'TelltaleSlowSubscribers',
    at: '20m',
    fires: { ws_slow_consumer_closed_total: '0+30x100' },
    summary: '2 slow subscribers per second are disconnected',
    silent: [{ ws_slow_consumer_closed_total: '0+5x100' }],
  },
  {
    alert: 'TelltaleAlertsLate',
    at: '20m',
    fires: {
      ...histogram('alert_decision_seconds', ['1', '0x100'], ['2', '0+10x100'], ['+Inf', '0+10x100']),
      alert_decision_seconds_count: '0+10x100',
    },
    summary: 'alert latency is 1.99s',
    silent: [
      histogram('alert_decision_seconds', ['0.1', '0+10x100'], ['+Inf', '0+10x100']),
      histogram('alert_delivery_seconds', ['0.1', '0+10x100'], ['+Inf', '0+10x100']),
      // One that was late is no fault of the platform's yet.
      {
        ...histogram('alert_decision_seconds', ['1', '0x100'], ['2', '0x50 1x100'], ['+Inf', '0x50 1x100']),
        alert_decision_seconds_count: '0x50 1x100',
      },
    ],
  },
  {
    alert: 'TelltaleNobodyTold',
    at: '5m',
    fires: { 'notify_stream_lag_seconds{instance="n"}': '45x40' },
    labels: { instance: 'n' },
    summary: 'the notifier at n is 45s behind: notifications are not being sent',
    silent: [{ 'notify_stream_lag_seconds{instance="n"}': '45x16 0 45x1 0x20' }],
  },
  {
    alert: 'TelltaleUnhealthy',
    at: '5m',
    fires: { 'notify_health_findings{instance="n",code="shared-votes",level="problem"}': '1x40' },
    labels: { code: 'shared-votes' },
    summary: 'the health check reports shared-votes',
    silent: [{ 'notify_health_findings{instance="n",code="no-channel",level="setup"}': '1x40' }],
  },
  {
    alert: 'TelltaleDiskFilling',
    at: '16m',
    fires: { 'notify_health_findings{instance="n",code="disk-low",level="warning"}': '1x80' },
    labels: {},
    summary: 'the disk of the database has less than 30 days or 200 MB left',
    silent: [{ 'notify_health_findings{instance="n",code="rule-muted",level="warning"}': '1x80' }],
  },
  {
    alert: 'TelltaleChannelFails',
    at: '5m',
    fires: { 'notify_channel_failing{instance="n",channel="mail"}': '1x40' },
    labels: { channel: 'mail' },
    summary: 'the channel mail is failing to deliver',
    silent: [{ 'notify_channel_failing{instance="n",channel="mail"}': '1x17 0 1x1 0x20' }],
  },
  {
    alert: 'TelltaleMessagesLate',
    at: '5m',
    fires: { 'notify_oldest_seconds{instance="n",channel="mail"}': '150x40' },
    labels: { channel: 'mail' },
    summary: 'a notification on the channel mail has waited for 2m 30s',
    silent: [
      { 'notify_oldest_seconds{instance="n",channel="mail"}': '100x40' },
      {
        'notify_oldest_seconds{instance="n",channel="mail"}': '150x40',
        'notify_channel_failing{instance="n",channel="mail"}': '1x40',
      },
    ],
  },
  {
    alert: 'TelltaleLogLost',
    at: '10m',
    fires: { log_lost_entries_total: '0x10 60x40' },
    summary: 'acknowledged entries were lost from Redis',
    silent: [{ log_lost_entries_total: '60x50' }],
  },
  {
    alert: 'TelltaleLeasesLost',
    at: '10m',
    fires: { 'leases_lost_total{instance="w"}': '0x10 2x40' },
    labels: { instance: 'w' },
    summary: 'the worker at w is losing leases because it stalls for seconds',
    silent: [{ 'leases_lost_total{instance="w"}': '2x50' }],
  },
  {
    alert: 'TelltaleSecurityEventsDropped',
    at: '10m',
    fires: { 'ingest_security_events_dropped_total{instance="i"}': '0x10 7x40' },
    labels: { instance: 'i' },
    summary: 'security events of i were lost',
    silent: [{ 'ingest_security_events_dropped_total{instance="i"}': '7x50' }],
  },
  {
    alert: 'TelltaleBrokerDown',
    at: '3m',
    fires: { [mqtt]: '0x40' },
    labels: { instance: 'i' },
    summary: 'i has no connection to the MQTT broker',
    silent: [{ [mqtt]: '31x40' }, { [mqtt]: '32x11 0 32x40' }],
  },
  {
    alert: 'TelltaleLoginsStale',
    at: '5m',
    fires: {
      'broker_logins_stale_seconds{instance="b"}': '0+15x30',
      'up{job="broker-logins",instance="b"}': '1x30',
    },
    labels: { instance: 'b' },
    summary: 'the MQTT broker logins are out of date: b',
    silent: [
      { 'broker_logins_stale_seconds{instance="b"}': '9x30', 'up{job="broker-logins",instance="b"}': '1x30' },
      { 'broker_logins_stale_seconds{instance="b"}': '0x15 15 30 45 60 75 0x30' },
      // Nobody scrapes one: there is no MQTT.
      allUp,
    ],
  },
  {
    alert: 'TelltaleLoginsStale',
    at: '5m',
    fires: { 'up{job="broker-logins",instance="b"}': '1x10 0x30' },
    labels: { instance: 'b' },
    summary: 'the MQTT broker logins are out of date: b',
    silent: [{ 'up{job="broker-logins",instance="b"}': '1x16 0 0 1x30' }],
  },
  {
    alert: 'TelltaleBusy',
    at: '10m',
    fires: { [lag]: '0.7x60' },
    labels: { service: 'ingest', instance: 'i' },
    summary: 'ingest at i needs more than one core',
    silent: [{ [lag]: '0.2x60' }],
  },
];
