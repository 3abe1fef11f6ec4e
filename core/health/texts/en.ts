import type { FormulaInput } from '../../detection/formula/program.ts';
import { DEFECT_WORDS } from '../../seismic-formats/unusable-entry.ts';
import { CLOCK_SKEW_WARNING_MS } from '../../telemetry/clock-offset.ts';
import { allowableAddressOf, isPrivateAddressFailure } from '../address-failure.ts';
import { isClockFailure } from '../clock-failure.ts';
import type {
  FeedOutage,
  LockedOutDevices,
  OfflineCauses,
  RouteExclusion,
  TruncatedDeviceList,
  QuorumVoteCount,
} from '../finding.ts';
import {
  formatMegabytes,
  formatRepairCommand,
  formatResumeCommand,
  formatSeconds,
  formatLocalMinute,
  formatUtcMinute,
  formatTruncatedList,
  isThrottled,
  MAX_LISTED_RULES,
  type FindingTranslations,
  type FindingTextContext,
} from './catalogue.ts';
import { englishPartTexts } from './parts.ts';

const REPAIR_NEEDS_ALL_ZONES = 'ask an operator of all zones to repair this limit';

const list = (items: readonly (string | number)[], total?: number, limit?: number): string =>
  formatTruncatedList(items, (count) => `and ${count} more`, total, limit);
const names = ({ names: some, total }: TruncatedDeviceList): string => list(some, total);
const inputOf = ({ name, metric }: FormulaInput): string => `${metric} (input ${name})`;
const count = (total: number, one: string, many = `${one}s`): string => `${total} ${total === 1 ? one : many}`;
function repair(failure: string): string {
  if (allowableAddressOf(failure) !== undefined) return 'allow the address';
  return isPrivateAddressFailure(failure) ? 'allow the address and restart Telltale' : 'repair the receiver';
}
const stationCount = ({ votes, needed }: QuorumVoteCount): string =>
  `${count(votes, 'eligible station')}${votes < needed ? ' of' : ','} ${needed} required`;
function where(zones: readonly string[] | null): string {
  if (zones === null) return '';
  return zones.length === 0 ? ' outside all zones' : ` in ${list(zones)}`;
}

function specificFixOf(failure: string): string | undefined {
  if (failure.endsWith('temporary-reduced-capacity'))
    return 'check that Redis has free memory, that its replicas answer, and that a worker keeps up; ingest itself is running';
  if (isClockFailure(failure))
    return 'correct the clock of every server, for example with "timedatectl set-ntp true"; if they are right, correct the clocks of the devices';
  if (failure.endsWith('nonce-too-old'))
    return 'wait: after a restore or a loss of Redis data, ingest refuses readings for half a minute; if it lasts, check the clocks of the servers';
  return undefined;
}

function zonePrefix(name: string | undefined, hasZones: boolean): string {
  if (name !== undefined) return `${name}: `;
  return hasZones ? 'outside all zones: ' : '';
}

function effectOnDetection(isUndetected: boolean, delayS: number): string {
  if (isUndetected) return '; an earthquake there may be missed';
  return delayS >= 1 ? `; an earthquake there is detected up to ${Math.round(delayS)} s later` : '';
}

const noRouteFix = (isUntagged: boolean): string =>
  isUntagged
    ? 'tag those devices, or add a route for them'
    : 'add a route for these alerts, or change a route so that it includes them';

function whatIsShared(shared: 'owner' | 'site' | 'both', votes: number): string {
  if (shared === 'both') return 'owners and sites';
  return votes === 1 ? `one ${shared}` : `${votes} ${shared}s`;
}

const fires = ({ subject, isTotal }: FindingTextContext): string =>
  `rule ${subject} ${isTotal ? 'cannot fire' : 'is impaired'}`;
const agrees = ({ subject, isTotal }: FindingTextContext): string =>
  `rule ${subject} ${isTotal ? 'cannot reach its quorum' : 'is impaired'}`;
const notifies = ({ subject, below }: FindingTextContext, verb = 'notify nobody'): string =>
  `rule ${subject} would ${verb}${below ? ` of values below ${below}` : ''}`;
const lower = ({ setting, highest }: RouteExclusion): string =>
  `lower a route's ${setting} to ${highest}, ${typeof highest === 'number' ? 'the strongest shaking that this check assumes there' : 'or raise the severity of the rule'}`;
const ruleOrTrigger = ({ subject: rule, nameOfRule }: FindingTextContext, trigger: string | undefined): string =>
  trigger === undefined ? `rule ${rule}` : `the trigger rule ${nameOfRule(trigger)} of rule ${rule}`;
/** An unsaved route has an empty id. */
const routeOf = (id: string): string => (id === '' ? 'this route' : `route ${id}`);
const reaches = ({ subject }: FindingTextContext): string => `${routeOf(subject)} reaches nobody`;

const OWN_KEYS = 'enrol the replacement hardware, issue a new key on the page of each device, or retire the device';
const renewKeys = ({ adoption, total }: LockedOutDevices): string =>
  `run "${formatResumeCommand(adoption)}"${total > 1 ? ', and likewise for each other device of a gateway' : ''}: the gateway then makes new keys and sends its queue (it cannot use a key issued by hand)`;

const START_WORKER = 'start a worker: node dist/services/worker/main.js, or "telltale start" for all of it';
const SEE_WORKERS = `check the worker logs, or ${START_WORKER}`;
const CHECK_DEVICES =
  'check the power and network of each device, or set it up if it is new; its page lists rejected messages';
const offlineFix = ({ isExercise }: FindingTextContext): string =>
  isExercise
    ? `if these are the simulated devices, the demo is stopped: start without --no-sim, or run "telltale demo remove"; otherwise ${CHECK_DEVICES}`
    : CHECK_DEVICES;
const CHECK_DROPS =
  'check the sensor on site, then correct it, its announcement or its mapping; "telltale devices show <device>" lists the drops';

function offlineCause({ discarded }: OfflineCauses, otherwise: string): string {
  if (discarded === undefined) return otherwise;
  const {
    total,
    names: [first],
    reason,
    silent,
  } = discarded;
  const heard = `the gateway hears ${names(discarded)}, but discards the values (${total > 1 ? `${first}: ` : ''}${reason})`;
  return silent.total === 0 ? heard : `${heard}; nothing comes from ${names(silent)}`;
}

function offlineCauseFix({ discarded }: OfflineCauses, context: FindingTextContext): string {
  if (discarded === undefined) return offlineFix(context);
  return discarded.silent.total === 0 ? CHECK_DROPS : `${CHECK_DROPS}; for the others, ${CHECK_DEVICES}`;
}

const LINKS = {
  ingest: ['readings are not accepted', 'start ingest, or correct TELLTALE_NOTIFIER_INGEST_URL'],
  worker: ['nothing is detected', SEE_WORKERS],
  broadcaster: ['apps get no alerts', 'start the broadcaster, or correct TELLTALE_NOTIFIER_BROADCASTER_URL'],
  notifier: [
    'nobody is notified',
    'start or restart the notifier (node dist/services/notifier/main.js), and read its log',
  ],
} as const;

const STREAMS = {
  triggers: 'no worker evaluates quorum rules: earthquakes are not detected',
  alerts: 'no worker stores alerts',
  registry: 'no worker processes enrolments and key rotations',
  security: 'no worker stores security events',
} as const;

const SKIPS = {
  late: 'they arrive too late',
  out_of_order: 'they arrive after newer ones',
  same_time: 'they repeat the time of an earlier one',
  wrong_unit: 'their unit does not fit',
  not_a_number: 'they are neither numbers nor booleans',
  missing_axis: 'one of its metrics is missing',
} as const;

function describeFeedOutage(
  { feed, stations, rules = [], stopsDetection }: FeedOutage,
  { subject: gateway, nameOfRule }: FindingTextContext,
) {
  const silence = `nothing comes from ${count(stations, 'station')}`;
  const causes = [
    feed === null
      ? `it is connected, but ${silence}`
      : `the data centre at ${feed.address} does not answer as expected${feed.error === null ? '' : ` (${feed.error})`}`,
    ...(feed !== null && stations > 0 ? [silence] : []),
    ...(rules.length > 0
      ? [`rules that cannot fire: ${list(rules.map(nameOfRule), rules.length, MAX_LISTED_RULES)}`]
      : []),
  ];
  return [
    `${stopsDetection ? 'earthquakes cannot be detected now: ' : ''}gateway ${gateway} gets no data from a feed`,
    causes.join('; '),
    "the gateway retries by itself. If this lasts, see the gateway's page and the data centre's service notices",
  ] as const;
}

export const englishFindingTexts: FindingTranslations = {
  'redis-down': () => [
    'Redis is down',
    'Redis is not responding: no reading is accepted and no alert is raised',
    'start it, or correct REDIS_URL',
  ],
  'database-down': () => [
    'the database is down',
    'PostgreSQL is not responding: as long as Redis works and has room, it buffers the readings, and alerts and notifications continue',
    'start it, or correct DATABASE_URL; if it is the embedded database, check the load of the machine or restart Telltale',
  ],
  'database-unwritable': ({ reason }) => [
    'the database stores nothing',
    `PostgreSQL refuses to write: ${reason}`,
    'free disk space or make it writable; until then readings and history wait in Redis',
  ],
  'broker-down': ({ failure }) => [
    'readings sent over MQTT do not arrive',
    `ingest cannot connect to the MQTT broker: ${failure}`,
    'start or restart the broker, or correct MQTT_URL; devices that send over HTTP are not affected',
  ],
  'link-broken': ({ link, failure }) => [
    LINKS[link][0],
    `the test reading stops at ${link}: ${failure}`,
    specificFixOf(failure) ?? LINKS[link][1],
  ],
  'not-probed': () => [
    'the alert path is not checked',
    'no notifier has sent a test reading yet',
    'start the notifier (node dist/services/notifier/main.js), or wait for its first check',
  ],
  'probe-partial': () => [
    'the alert path is not checked',
    'the notifier sends no test reading: it has no ingest URL, or cannot load its key from PostgreSQL',
    'if PostgreSQL is down, start it; otherwise set TELLTALE_NOTIFIER_INGEST_URL, and give every notifier the same TELLTALE_API_KEY_RING',
  ],
  'no-worker': () => [
    'nothing is detected',
    'no worker is running: nothing is stored and no alert is raised',
    START_WORKER,
  ],
  'shards-unowned': ({ shards }) => [
    'some devices are not evaluated',
    `no worker owns shards ${shards.join(', ')}`,
    SEE_WORKERS,
  ],
  'stream-unowned': ({ stream }) => ['a worker task is not running', STREAMS[stream], SEE_WORKERS],
  'detection-behind': ({ ageS }) => [
    'alerts are late',
    `rules are ${Math.round(ageS)} s behind the readings`,
    'start another worker, have devices send less, or look for expensive rules',
  ],
  'storing-behind': ({ ageS, entries }) => [
    'storage is behind',
    `${count(entries, 'message is', 'messages are')} waiting to be stored, the oldest for ${Math.round(ageS)} s`,
    'start a worker if none is running, and check its log for database errors; the messages are safe as long as Redis keeps its data',
  ],
  'alerts-unstored': ({ ageS }) => [
    'the alert history is behind',
    `an alert has been waiting to be stored for ${Math.round(ageS)} s`,
    "check the database's disk space, and read the worker's log",
  ],
  'notifier-behind': ({ ageS }) => [
    'notifications are stuck',
    `an alert has been waiting for the notifier for ${Math.round(ageS)} s`,
    LINKS.notifier[1],
  ],
  'deliveries-stuck': ({ count: waiting }) => [
    'notifications are stuck',
    `${count(waiting, 'message waits', 'messages wait')} for a notifier`,
    LINKS.notifier[1],
  ],
  'routing-unknown': () => ['notifications are not checked', 'routes and channels cannot be read', 'start PostgreSQL'],
  'disk-low': ({ freeBytes, daysLeft }) => [
    daysLeft === undefined ? 'the disk is almost full' : 'the disk is filling up',
    `the database's disk has ${formatMegabytes(freeBytes)} free${daysLeft === undefined ? '' : `, which lasts less than ${count(Math.floor(daysLeft) + 1, 'day')} at this rate`}; Telltale stops when it is full`,
    'free or add disk space; if the database is what fills it, set or shorten a retention period; "telltale retention" shows the size of each table',
  ],
  'backup-failed': ({ failure, lastMs }) => [
    'the last backup failed',
    `${failure}; ${lastMs === undefined ? 'no scheduled backup has succeeded' : `the last good one is from ${formatUtcMinute(lastMs)}`}`,
    'fix the cause, and run the scheduled backup again',
  ],
  'report-unsent': ({ failure }) => [
    'a scheduled report was not sent',
    failure,
    'check the schedule under Devices, Records; to change its recipients, add it again',
  ],
  'backup-stale': ({ lastMs }) => [
    'the backup is overdue',
    lastMs === undefined
      ? 'no scheduled backup has finished'
      : `the last scheduled backup is from ${formatUtcMinute(lastMs)}`,
    'check that the backup service, timer or CronJob runs, and read its log',
  ],
  'backup-unscheduled': () => [
    'no backup is scheduled',
    'this installation has real devices, but no scheduled backup has reported to it',
    'set up a schedule and run it once (docs/backup.md); if you back up by other means, run "telltale backup --every off"',
  ],
  'backup-nightly': ({ folder, hours, isOnSameDisk }) => [
    `the last backup is ${hours < 1 ? 'less than an hour' : count(hours, 'hour')} old`,
    `it is in ${folder}${isOnSameDisk ? ', on the same disk as the data, and would be lost with that disk' : ''}`,
    isOnSameDisk
      ? 'set TELLTALE_DEV_BACKUP_DIR to a folder on another disk and check that it is mounted, or copy the archives to another machine'
      : 'no action is needed',
  ],
  'backup-nightly-missed': ({ failure, lastMs }) => [
    failure === undefined ? 'the nightly backup is overdue' : 'the nightly backup is failing',
    [failure, lastMs === undefined ? undefined : `the last good one is from ${formatUtcMinute(lastMs)}`]
      .filter(Boolean)
      .join('; '),
    'check the backup folder and its disk, or change TELLTALE_DEV_BACKUP_DIR; Telltale keeps trying by itself',
  ],
  'retention-paused': ({ trustedMs, nowMs }) => [
    'old data is not being deleted until you confirm the date',
    `retention last ran at ${formatUtcMinute(trustedMs)} and the server's date is now ${formatUtcMinute(nowMs)}, so either Telltale was stopped for days or the clock has jumped`,
    'if that date is wrong, correct it; if it is right, run "telltale retention resume"',
  ],
  'packing-failed': ({ failure }) => [
    'old readings are not being packed',
    `${failure}; no reading is lost, but the database grows faster`,
    "fix the cause, which the worker's log has in full; packing is retried every two minutes",
  ],
  'catalogue-cut-off': ({ source }) => [
    'the track record may lack earthquakes',
    `the last reply of ${source} was cut off; warnings are not affected`,
    'it is asked again every five minutes; if this lasts, choose another catalogue under Alerts, Track record',
  ],
  'catalogue-entries-unusable': ({ source, count, defects }) => [
    'the track record leaves out entries of its catalogue',
    `${count === 1 ? '1 entry' : `${count} entries`} of ${source} cannot be used (${defects.map((defect) => DEFECT_WORDS.en[defect]).join(', ')}), so a miss may go uncounted; warnings are not affected`,
    'see which under Alerts, Track record; if the catalogue does not correct them, tell its operator or choose another',
  ],
  'machine-loss-survivable': ({ machines }) => [
    'the installation would survive the loss of any one machine',
    `the services run on ${list(machines)}, and Redis and PostgreSQL have enough replicas`,
    'no action is needed',
  ],
  'machine-loss-services': ({ services }) => [
    'losing a machine could stop a service',
    `fewer than two machines run ${services.join(', ')}`,
    'start each service on at least two machines, each with its own TELLTALE_MACHINE',
  ],
  'machine-loss-redis-single': () => [
    'losing the machine of Redis would stop all alerts',
    'REDIS_URL names a single server, so only a provider that moves this address could replace it',
    'run Redis with Sentinel on three machines (docs/three-machines.md)',
  ],
  'machine-loss-redis-election': ({ left, needed, isCluster }) => [
    'Redis could not fail over after losing a machine',
    `an election needs ${count(needed, isCluster ? 'master' : 'Sentinel')}, and ${left} would be left`,
    isCluster
      ? 'keep one master on each of three machines: run CLUSTER FAILOVER on a replica to move one'
      : 'run a Sentinel on each of three machines, and name them all in REDIS_URL',
  ],
  'machine-loss-redis-replicas': ({ left, needed }) => [
    'Redis would have too few replicas after losing a machine',
    `a safe write needs ${needed} servers, counting the master, and ${left} would be left`,
    `give each master ${needed} working replicas, each on a machine of its own`,
  ],
  'machine-loss-redis-asynchronous': () => [
    'a Redis failover could lose acknowledged readings and alerts',
    'an ingest or worker process does not wait for a replica',
    'remove the value 0 of TELLTALE_INGEST_WAIT_REPLICAS and TELLTALE_WORKER_WAIT_REPLICAS, or set both to 1',
  ],
  'machine-loss-standbys': ({ left, needed }) => [
    'PostgreSQL would have too few servers after losing a machine',
    `a safe commit needs ${needed} servers, counting the primary, and ${left} would be left`,
    `run ${needed} streaming standbys, each on a machine of its own (docs/three-machines.md)`,
  ],
  'machine-loss-standbys-hidden': () => [
    'the standbys of PostgreSQL cannot be checked',
    'the role in DATABASE_URL may not see their state and address',
    'as a superuser, run "GRANT pg_read_all_stats TO <role>"',
  ],
  'machine-loss-database-asynchronous': () => [
    'a PostgreSQL failover could lose stored readings',
    'commits do not wait for a standby',
    'set synchronous_standby_names (in Patroni, synchronous_mode), and leave synchronous_commit on',
  ],
  'machine-loss-database-url': () => [
    'the services might not find a new PostgreSQL primary',
    'DATABASE_URL names one host',
    'name every server, as in postgres://user@a,b,c/telltale, unless that address follows the primary',
  ],
  'api-down': () => [
    'the API is not running',
    'no API process reports to Redis: alerts are still sent, but the console and acknowledge links do not work',
    'start it (node dist/services/api/main.js), and read its log',
  ],
  'part-restarted': (restart) => [
    `${englishPartTexts.names[restart.part]} ${restart.isFailing === true ? 'keeps failing' : 'was restarted'}`,
    `it stopped ${englishPartTexts.describeExit(restart)} at ${formatUtcMinute(restart.atMs)}${restart.count > 1 && restart.isFailing !== true ? `, and has been restarted ${restart.count} times in 24 hours` : ''}`,
    englishPartTexts.describeFix(restart),
  ],
  'replies-failing': ({ name, failure }) => [
    `the Acknowledge button of ${name} does not work`,
    failure,
    'test the channel, which says what its provider needs. Until then, acknowledge in the console',
  ],
  'ntfy-quota-low': ({ hosts }) => [
    `the daily quota of ${hosts.join(', ')} is running out`,
    'what is left is kept for new alerts, so ntfy gets no reminders or confirmations until midnight UTC',
    'acknowledge active alerts, remind less often, or use a paid plan or an ntfy server with a higher limit',
  ],
  'push-service-failing': ({ service, failure }) => [
    `some residents get no push notifications (${service})`,
    `the latest pushes through this push service all failed: ${failure}`,
    'if it does not answer, check the firewall and the name server; if it refuses, check the clock and that TELLTALE_API_PUBLIC_URL is a public https:// URL; then send a test from the public page in a browser that uses it',
  ],
  'resident-push-failing': ({ failure }) => [
    'residents get no push notifications',
    `the latest pushes all failed: ${failure}`,
    'check that the notifier can reach the push services, then send a test from the public page',
  ],
  'subscriber-without-token': ({ address }) => [
    'a program gets no alerts except earthquakes',
    `a client at ${address} has asked for other alerts without a token in the last 15 minutes`,
    'if it is yours, give it a token from "telltale token --ttl 365d"; if it wants only earthquakes, filter on the kind quorum',
  ],
  'no-heartbeat': () => [
    'nobody is told if Telltale itself stops',
    'TELLTALE_NOTIFIER_HEARTBEAT_URL is not set, and no ntfy channel has a working dead man’s switch',
    'set a heartbeat URL, or turn on "Warn if Telltale stops" for an ntfy channel; both are best (docs/monitoring.md)',
  ],
  'switch-failing': ({ name, failure }) => [
    `the dead man’s switch of ${name} does not work`,
    failure,
    'correct the channel or its server, or turn the switch off',
  ],
  'switch-private': ({ name }) => [
    `the dead man’s switch of ${name} may miss a power cut`,
    'its ntfy server has a private address, so it probably shares Telltale’s power and internet',
    'use an ntfy server in another place, or also set TELLTALE_NOTIFIER_HEARTBEAT_URL',
  ],
  'notices-unreachable': () => [
    'health notices reach nobody',
    'if Telltale cannot raise or send alerts, no admin is told: no channel carries the notices to anybody',
    'turn on health notices for a channel, such as ntfy; for email or web push, add your address or browser in your profile',
  ],

  'no-rule': () => [
    'no rule for real alerts yet',
    'readings are stored, but no limit or rule raises a real alert',
    'to be alerted, open a value and set a limit, or add a rule under Alerts, Rules or with "telltale rules apply"',
  ],
  'rule-unreadable': (_, context) => [
    fires(context),
    'this version cannot read it, and does not evaluate it',
    'correct it and run "telltale rules apply"',
  ],
  'rule-off-schedule': ({ trigger }, context) => [
    `${ruleOrTrigger(context, trigger)} is outside its schedule`,
    'it raises no alert until the schedule opens',
    'widen the schedule if that is not intended',
  ],
  'devices-muted': (facts, context) => [
    `${fires(context)} because of a mute or a schedule`,
    `readings of ${names(facts)} are ignored while the rule that reads them is muted or outside its schedule`,
    'unmute that rule, or widen its schedule, if that is not intended',
  ],
  'keys-invalid': (facts, context) => [
    fires(context),
    `${names(facts)} cannot send: ${facts.total === 1 ? 'it has' : 'they have'} no valid signing key or no valid API key`,
    facts.adoption === undefined
      ? OWN_KEYS
      : `${renewKeys(facts)}${facts.hasOwnKeys === true ? `; for a device without a gateway, ${OWN_KEYS}` : ''}`,
  ],
  'readings-refused': (facts, context) => [
    fires(context),
    `ingest refuses the readings of ${names(facts)} (${facts.adoption?.refusal}), so they stay in the gateway's queue`,
    isThrottled(facts)
      ? 'see the rejected messages on the page of each device; the gateway keeps retrying'
      : renewKeys(facts),
  ],
  'value-dropped': ({ lost, ...facts }, context) => {
    const why = `${facts.total > 1 ? `${facts.names[0]}: ` : ''}${facts.reason}`;
    if (lost === undefined)
      return [
        fires(context),
        `the latest value of ${names(facts)} was discarded, so an alarm may be missed (${why})`,
        CHECK_DROPS,
      ];
    const what = lost.length > 0 ? `a message with ${list(lost)}` : 'a message';
    return [
      `rule ${context.subject} has missed readings`,
      `${what} from ${names(facts)} was rejected as a whole, so an alarm may be missed (${why})`,
      'correct what the device sends: one invalid record rejects its whole message; "telltale devices show <device>" lists the rejections',
    ];
  },
  'readings-too-rare': (facts, context) => [
    fires(context),
    facts.field === 'over_s'
      ? `readings of ${names(facts)} are up to ${formatSeconds(facts.intervalS)} apart, so the rate is averaged over that time and can miss a change within over_s`
      : `readings of ${names(facts)} are up to ${formatSeconds(facts.intervalS)} apart, and ${facts.field} allows at most ${formatSeconds(facts.maxS)}`,
    `raise ${facts.field} above the time between readings, or have the devices report more often`,
  ],
  'duration-long': ({ seconds }, { subject }) => [
    `rule ${subject} ignores anything shorter than ${Math.floor(seconds / 3600)} h`,
    `its delay is ${seconds} seconds`,
    'shorten it or, if it is intended, use one rule for each limit',
  ],
  'duration-unmeasured': (facts, context) => [
    fires(context),
    `the rule that reads ${names(facts)} needs a second reading after its delay, and no regular reports have come`,
    'set "For" (duration_s) in the rule to 0, or have the devices repeat their state regularly',
  ],
  'unit-unspecified': ({ rule, metric, sent, stored, input }, { nameOfRule }) =>
    input === undefined
      ? [
          `the limits of rule ${nameOfRule(rule)} may be in the wrong unit`,
          `${metric} is sent in ${sent}, and without a unit the limits are in ${stored}`,
          `choose the unit in the rule ("unit": "${sent}", or "${stored}" if that is meant)`,
        ]
      : [
          `the input ${input} of rule ${nameOfRule(rule)} may be in the wrong unit`,
          `${metric} is sent in ${sent}, and without a unit the formula gets it in ${stored}`,
          `choose the unit of the input ("unit": "${sent}", or "${stored}" if that is meant)`,
        ],
  'unit-unspecified-floor': ({ rule, metric, sent, stored }, { nameOfRule }) => [
    `the noise floor of rule ${nameOfRule(rule)} may be in the wrong unit`,
    `${metric} is sent in ${sent}, and without a unit noise_floor is in ${stored}`,
    `choose the unit in the rule ("unit": "${sent}", or "${stored}" if that is meant)`,
  ],
  'rule-muted': ({ until, trigger, timeZone }, context) => [
    `${ruleOrTrigger(context, trigger)} is muted`,
    `it raises no alert until ${formatLocalMinute(until, timeZone)}`,
    'unmute it if that is not intended',
  ],
  'zone-missing': ({ zone }, context) => [
    fires(context),
    `its zone ${zone} does not exist`,
    'import the zone, or correct the rule',
  ],
  'no-devices': ({ metrics }, context) =>
    metrics.length === 0
      ? [
          fires(context),
          'no enabled device in its scope has sent a message',
          'correct its scope, add a device, or disable the rule',
        ]
      : [
          fires(context),
          `no enabled device in its scope has sent ${metrics.length === 1 ? 'the metric' : 'the metrics'} ${list(metrics.map((name) => `"${name}"`))}`,
          "compare the metric names on the device's page with the rule, correct its scope, add a device, or disable the rule",
        ],
  'only-simulated': (_, context) => [
    fires(context),
    'only exercise or test devices feed it, and they raise no real alert',
    'add real devices, or give these the status Actual',
  ],
  'unit-mismatch': (facts, context) => [
    fires(context),
    `readings of ${names(facts)} cannot be converted to ${facts.unit}, and are ignored`,
    'choose another unit in the rule; if the metric has the wrong unit, correct it with "telltale devices correct-unit"',
  ],
  'readings-skipped': (facts, context) => [
    fires(context),
    `it skips the readings of ${names(facts)}: ${SKIPS[facts.reason]}`,
    'the page of each device shows what is skipped; correct what it sends, or the rule',
  ],
  'devices-offline': (facts, context) => [
    fires(context),
    offlineCause(facts, `all its devices are offline: ${names(facts)}`),
    offlineCauseFix(facts, context),
  ],
  'metric-missing': (facts, context) => [
    facts.isWaiting === true ? `rule ${context.subject} is waiting for a first reading` : fires(context),
    `${names(facts)} ${facts.total === 1 ? 'has' : 'have'} never sent ${list(facts.metrics)}`,
    facts.isWaiting === true
      ? 'connect the device'
      : "compare the metric names on the page of each device with the rule, or take the device out of the rule's scope",
  ],
  'metric-overdue': (facts, context) => [
    fires(context),
    `${names(facts)} ${facts.total === 1 ? 'is' : 'are'} online but stopped sending ${list(facts.metrics)}`,
    'check the sensor and its wiring; the page of each device shows for how long',
  ],
  'tag-mismatch': (facts, { subject }) => [
    `rule ${subject} does not watch ${names(facts)}`,
    `tags are case-sensitive: the rule selects ${list(facts.tags)}, but ${facts.total === 1 ? 'the device has' : 'the devices have'} ${list(facts.found)}`,
    'correct the tag on the Devices page, or add that spelling to the rule',
  ],
  'alert-suppressed': (facts, { subject }) => [
    `rule ${subject} raises no new alert for ${names(facts)}`,
    'the alert was cancelled, but its condition still holds',
    'check the device; the rule alerts again only after the condition has ended and returned',
  ],
  'probe-hidden': (facts, { subject }) => [
    `rule ${subject} misses a dead sensor of ${names(facts)}`,
    'one live metric hides a dead one',
    'turn on "Watch each metric separately" (per_metric) in the rule',
  ],
  'probes-share-alert': (facts, { subject }) => [
    `rule ${subject} has one alert for several sensors of ${names(facts)}`,
    'while it is active, another sensor that leaves the range notifies nobody',
    'give each sensor its own rule',
  ],
  'already-silent': (facts, { subject }) => [
    `rule ${subject} raises no alert for ${names(facts)}`,
    `${facts.total === 1 ? 'the device is' : 'the devices are'} offline, and the rule watches a device only after it has received a reading from it`,
    CHECK_DEVICES,
  ],
  'test-devices': (facts, context) => [
    fires(context),
    `it raises no real alert for ${names(facts)}, whose status is Test`,
    'when the test is over, edit the device and set its alert mode to Actual, or run "telltale devices describe <device> --status Actual"',
  ],
  'devices-in-maintenance': (facts) => [
    `${count(facts.total, 'device')} in maintenance`,
    `no alerts are raised for ${names(facts)}`,
    'maintenance ends at its end time; end it earlier on the device page',
  ],
  'devices-disabled': (facts, context) => [
    fires(context),
    `it does not watch ${names(facts)}, which ${facts.total === 1 ? 'is' : 'are'} disabled`,
    'enable it on its page, or retire it there if it is permanently out of service ("telltale devices enable" or "retire"); if its gateway was revoked, resume it on a new one',
  ],
  'limit-unreachable': (facts, context) => [
    fires(context),
    `readings of ${names(facts)} are true (1) or false (0), and neither passes the limit ${facts.limit}`,
    'choose the operator "is true" or "is false" in the rule, or set "limit" and "clear_limit" to 0.5',
  ],
  'limit-wrong-unit': (facts, { subject }) => [
    `the limit ${subject} may be in the wrong unit`,
    `it is ${facts.limit}, and the usual value is ${facts.value} (${names(facts)})`,
    facts.repairs.map((each) => `if you meant ${each.limit}, run "${formatRepairCommand(each)}"`).join('; ') ||
      REPAIR_NEEDS_ALL_ZONES,
  ],
  'limit-far': ({ limit, value, ...devices }, { subject }) => [
    `the limit ${subject} is far from any reading`,
    value === undefined
      ? `values of this kind do not cross ${limit}`
      : `it is ${limit}, and the nearest recent reading is ${value} (${names(devices)})`,
    'check its number and unit, and if one is wrong, correct it with "telltale limits set"',
  ],
  'limit-cannot-end': ({ recovery, value, repairs, ...devices }, { subject }) => [
    `an alert of the limit ${subject} may never end, which would hide the next one`,
    `it ends only at ${recovery}, ${value === undefined ? 'which is impossible' : `and the usual value is ${value} (${names(devices)})`}`,
    repairs.length === 0
      ? REPAIR_NEEDS_ALL_ZONES
      : `save the limit again with a narrower margin: "${repairs.map(formatRepairCommand).join()}"`,
  ],
  'formula-input-unsent': ({ inputs }, context) => [
    fires(context),
    inputs.map((each) => `${names(each)} ${each.total === 1 ? 'has' : 'have'} never sent ${inputOf(each)}`).join('; '),
    "compare the metric names on the page of each device with the inputs, or limit the rule's scope to devices that send them all",
  ],
  'formula-input-missing': ({ inputs }, context) => [
    fires(context),
    inputs.map((each) => `it has no value of ${inputOf(each)} from ${names(each)}`).join('; '),
    'have each device send it again, as a number or a boolean: earlier values may not count after an upgrade, a restore or new hardware',
  ],
  'formula-input-expired': ({ inputs }, context) => [
    fires(context),
    inputs
      .map(
        (each) =>
          `the value of ${inputOf(each)} from ${names(each)} is older than ${formatSeconds(each.maxAgeUs / 1e6)}`,
      )
      .join('; '),
    "check the device and its sensor, or raise the input's maximum age (max_age_s)",
  ],
  'formula-input-unit': ({ inputs }, context) => [
    fires(context),
    inputs
      .map((each) => `the value of ${inputOf(each)} from ${names(each)} cannot be converted to ${each.unit}`)
      .join('; '),
    'correct the unit of the input, or that of the metric with "telltale devices correct-unit"',
  ],
  'formula-undefined': (facts, context) => [
    fires(context),
    `its formula has no result for ${names(facts)}, as after a division by zero (${facts.names[0]}: ${facts.values.join(', ')})`,
    'check these readings or, if they are normal, give the formula a result for them, as in b == 0 ? 0 : a / b',
  ],
  'formula-old-worker': (facts, context) => [
    fires(context),
    `readings of ${names(facts)} last went to a worker of an earlier release, which ignores formulas`,
    'upgrade every worker',
  ],
  'trigger-missing': ({ triggers }, context) => [
    fires(context),
    `its trigger rule ${list(triggers.map(context.nameOfRule))} is missing, disabled or emits no triggers`,
    'create or enable that rule with "emits": "trigger", or correct "triggers"',
  ],
  'too-few-sensors': (facts, context) => [
    agrees(context),
    `too few sensors: ${stationCount(facts)}${facts.unplaced > 0 ? `, and ${count(facts.unplaced, 'device has', 'devices have')} no position` : ''}`,
    facts.unplaced > 0 ? 'give each sensor a position' : 'add sensors, or lower k',
  ],
  'shared-votes': (facts, context) => [
    agrees(context),
    `${facts.devices} devices share ${whatIsShared(facts.shared, facts.votes)}: ${stationCount(facts)}`,
    'each owner and each site counts as one station: leave the field empty for sensors that you trust to be independent',
  ],
  'gateway-votes': ({ devices, gateways, votes, needed }, context) => [
    agrees(context),
    `${devices} devices share ${gateways.length === 1 ? 'one untrusted gateway' : `${gateways.length} untrusted gateways`} (${list(gateways)}): ${count(votes, 'vote')} of the ${needed} needed`,
    'add sensors that sign for themselves or use other gateways; or, if its network is secure, have an admin trust the gateway',
  ],
  'gateway-offline': ({ sensors, rules = [] }, { subject, nameOfRule }) => [
    `gateway ${subject} is offline`,
    `nothing comes from its ${count(sensors, 'sensor')}${rules.length > 0 ? `; rules that cannot fire: ${list(rules.map(nameOfRule), rules.length, MAX_LISTED_RULES)}` : ''}`,
    'check its power, network and log; if only its uplink is down, it queues readings and sends them later',
  ],
  'gateway-revoked': (facts, { subject }) => [
    `${count(facts.total, 'sensor')} of the revoked gateway ${subject} cannot send`,
    `no gateway signs for ${names(facts)}`,
    'resume each sensor on a new gateway, or retire its device',
  ],
  'gateway-not-delivering': ({ sensors, error }, { subject }) => [
    `gateway ${subject} cannot deliver readings`,
    `it queues the readings of its ${count(sensors, 'sensor')}, and reports: ${error}`,
    'check that the gateway can reach this server; if it tries a wrong address, correct TELLTALE_API_INGEST_PUBLIC_URL',
  ],
  'gateway-input-down': (facts, context) => {
    if ('feed' in facts) return describeFeedOutage(facts, context);
    const { address, error, isRefused } = facts;
    return isRefused
      ? [
          `gateway ${context.subject} does not hear all its sensors`,
          `${address} refuses subscriptions that they need (${error})`,
          "allow the gateway's login to read those topics, and restart the gateway",
        ]
      : [
          `gateway ${context.subject} does not hear its sensors`,
          `it is disconnected from ${address}${error === null ? '' : ` (${error})`}`,
          "start the broker, or correct the address and login in the gateway's command",
        ];
  },
  'gateway-outdated': ({ version }, { subject }) => [
    `gateway ${subject} runs release ${version}`,
    'it does not report the units that its sensors state, so their values may be shown in others',
    'upgrade the gateway',
  ],
  'gateway-queue-full': ({ percent }, { subject }) => [
    `the queue of gateway ${subject} is nearly full`,
    `${percent}% of it is used; readings are discarded once it is full`,
    'check its connection to ingest, or raise its queue limit',
  ],
  'gateway-dropping': ({ readings }, { subject }) => [
    `gateway ${subject} is losing readings`,
    `its queue overflowed in the last hour; ${count(readings, 'reading')} discarded so far`,
    'check its connection to ingest, or raise its queue limit',
  ],
  'metric-misnamed': ({ device, metric, detail, command, total }) => [
    `rules on ${detail} do not watch the right value of ${list([device], total)}`,
    `${device} stores it as ${metric}, the name that it had at adoption`,
    `to rename it, run: ${command}`,
  ],
  'metric-unit-ignored': ({ device, metric, detail, command, total }) => [
    `a metric of ${list([device], total)} is not read in its unit`,
    `${metric} of ${device} keeps the unit that it had at adoption, although its messages indicate ${detail}`,
    `if ${detail} is right, check the limits on ${metric}, and run: ${command}`,
  ],
  'metric-by-position': ({ device, metric, detail, command, total }) => [
    `a list from ${list([device], total)} is read by position`,
    `${metric} of ${device} gets whichever entry is in that place, although the entries have ids or times`,
    `to read those instead, move its rules to the new names, such as ${detail}, and run: ${command}`,
  ],
  'sensors-merged': ({ device, metric, detail, command, total }) => [
    `values of other sensors are stored under ${list([device], total)}`,
    `${metric} of ${device} comes from the sensor ${detail}, and rules on the usual name do not watch it`,
    `to give that sensor a device of its own, run: ${command}`,
  ],
  'metric-moved': ({ device, metric, detail, total }) => [
    `a watched metric of ${list([device], total)} has moved, so an alarm may be missed`,
    `${device} now sends ${detail} instead of ${metric}, because a tag has changed`,
    'keep what changes out of the tags, and set the rule on the metric that the sender then has',
  ],
  'metric-shared': ({ device, detail, total }) => [
    `several sensors send a watched metric of ${list([device], total)}, so an alarm may be missed`,
    `on ${device}, ${detail}`,
    'give each sensor its own path, topic or device id',
  ],
  'too-far-apart': (facts, context) => [
    agrees(context),
    `its sensors are too far apart: ${stationCount(facts)} within ${facts.withinKm} km`,
    'raise within_m, as in the template for sparse networks, or add sensors between them',
  ],
  'voters-in-maintenance': (facts, context) => [
    agrees(context),
    `${stationCount(facts)}; in maintenance: ${names(facts)}`,
    'end the maintenance of enough stations on the Devices page',
  ],
  'voters-offline': (facts, context) => [
    agrees(context),
    `${stationCount(facts)}; offline or sending late: ${names(facts)}`,
    context.isExercise
      ? offlineFix(context)
      : `${CHECK_DEVICES}. For a station from a feed, see the page of its gateway`,
  ],
  'voters-faulty': (facts, context) => [
    agrees(context),
    `${stationCount(facts)}; faulty or sending unusable readings: ${names(facts)}`,
    'the page of each device shows the fault; repair or replace the sensor',
  ],
  'voters-quarantined': (facts, context) => [
    agrees(context),
    `${stationCount(facts)}; in quarantine after false triggers: ${names(facts)}`,
    'mount them away from vibration; the quarantine ends once they stay quiet',
  ],
  'voter-clocks': (facts, { subject, isTotal }) => [
    `rule ${subject} ${isTotal ? 'would miss events' : 'is impaired'}`,
    `clocks differ from the platform's by more than the ${Number(facts.toleranceS.toFixed(2))} s that it allows: ${names(facts)}${facts.corrected ? `; the triggers of ${facts.corrected} of them are being corrected` : ''}`,
    'set them by NTP; "telltale devices clocks" lists the offsets',
  ],
  'window-too-short': (facts, { subject }) => [
    `rule ${subject} may miss events`,
    `readings of ${names(facts)} are up to ${formatSeconds(facts.intervalS)} apart, and window_s lets votes differ by only ${formatSeconds(facts.windowS)}`,
    'raise window_s above the time between readings, or have the devices report more often',
  ],
  'voters-slow': (facts, { subject }) => [
    `rule ${subject} would warn too late`,
    `its quorum needs stations that upload only every ${formatSeconds(facts.intervalS)} or less often: ${names(facts)}`,
    'have them send a message about once a second',
  ],
  'clocks-unknown': (_, { subject }) => [
    `rule ${subject} is not checked`,
    'the clocks of its sensors have not been measured',
    'wait for their next readings to be stored',
  ],
  'quorum-impaired': (_, context) => [
    agrees(context),
    'its sensor network has a fault',
    'ask a global admin, who sees the cause',
  ],
  'zone-offline': ({ zone, hasZones, devices, offline, total, delayS, isUndetected, ...causes }, context) => [
    `${zonePrefix(zone?.name, hasZones)}${offline} of ${count(total, 'device')} offline`,
    `${offlineCause(causes, `nothing comes from ${names({ names: devices.map(({ name }) => name), total: offline })}`)}${effectOnDetection(isUndetected, delayS ?? 0)}`,
    offlineCauseFix(causes, context),
  ],
  'battery-low': (facts) => [
    `${count(facts.total, 'device has', 'devices have')} a low battery`,
    `${names(facts)} may soon stop sending`,
    'replace or charge the batteries; the rule template "Low battery" notifies people of this',
  ],
  'calibration-overdue': (facts) => [
    `${count(facts.total, 'probe is', 'probes are')} overdue for calibration`,
    `the due date has passed for ${names(facts)}; the last offset still applies`,
    'have each probe calibrated, and record the calibration on its device page',
  ],
  'calibration-large': (facts) => [
    'a calibration could hide an excursion',
    `the offset of ${names(facts)} is large for its limits`,
    'check it and record it again, or replace the probe',
  ],
  'reboot-loop': (facts) => [
    `${count(facts.total, 'device keeps', 'devices keep')} restarting`,
    `${names(facts)} started at least four times within an hour`,
    'see the cause of the last boot on the device page: check the power supply after low voltage, and the firmware after a crash',
  ],
  'clocks-off': ({ devices, total, isRejected }) => [
    isRejected ? 'messages are rejected for their clocks' : 'device clocks are wrong',
    `device clocks are more than ${CLOCK_SKEW_WARNING_MS / 1000} s off: ${list(
      devices.map(
        ({ name, behindMs }) =>
          `${name} ${Math.round(Math.abs(behindMs) / 1000)} s ${behindMs > 0 ? 'behind' : 'ahead'}`,
      ),
      total,
    )}`,
    'set them by NTP, or from the server_time that ingest returns; "telltale devices clocks" lists all offsets',
  ],

  'no-channel': () => [
    'no notification channel yet',
    'nobody would be notified of an alert',
    'add a channel and a route under Notifications, or set TELLTALE_NOTIFIER_STREAM_ONLY=true if only apps and programs read the alert stream',
  ],
  'no-route': ({ severity, zones, untagged, exclusion }, context) => [
    notifies(context),
    `no enabled route matches its ${severity} alerts${where(zones)}${untagged === true ? ' about devices that lack the tags of the routes' : ''}`,
    exclusion ? lower(exclusion) : noRouteFix(untagged === true),
  ],
  'no-recipient': ({ zones, exclusion }, context) => [
    notifies(context),
    `the routes for its alerts${where(zones)} reach no recipient`,
    exclusion
      ? lower(exclusion)
      : 'route them to an enabled account that has a working address and access to the zone, or to a channel with a fixed destination',
  ],
  'channels-failing': ({ zones }, context) => [
    notifies(context),
    `every channel for its alerts${where(zones)} is failing`,
    'repair the channel, and add a second one to the route as a fallback',
  ],
  'level-unrouted': ({ severity, routed }, context) => [
    `${notifies(context, 'reliably notify')} only from ${routed}`,
    `a minimum severity keeps its ${severity} alerts from the routes that always notify`,
    "lower a route's severity (min_severity), unless that is intended",
  ],
  'routes-closed': ({ hours }, context) => [
    `${notifies(context)} at some hours`,
    `the schedules of its routes leave out ${hours}`,
    'add a route for those hours, or make the rule Minor if its alerts can wait',
  ],
  'summary-only': (_, context) => [
    notifies(context, 'warn nobody in time'),
    'its routes send only a daily summary',
    'add a route that notifies at once, or make the rule Minor',
  ],
  'route-unreadable': (_, context) => [
    reaches(context),
    'this version cannot read it',
    'replace it with "telltale routes set"',
  ],
  'route-no-channel': (_, context) => [
    reaches(context),
    'all its channels are disabled',
    'enable one, or choose another channel',
  ],
  'route-no-audience': (_, context) => [
    reaches(context),
    'it names no recipients, and its channels have no fixed destination',
    'add people or roles to it',
  ],
  'route-unreachable': (_, context) => [
    reaches(context),
    'each of its recipients is disabled, has unsubscribed, has no access to its zones, or has no working address for its channels',
    'give them zones and an email address or push subscription under Settings, People',
  ],
  'route-unknown-rules': ({ rules, suggestion }, context) => [
    context.isTotal ? reaches(context) : `${routeOf(context.subject)} names an unknown rule`,
    `there is no rule ${list(rules)}${suggestion === undefined ? '' : `; is ${suggestion} meant?`}`,
    'correct the rules of the route',
  ],
  'route-no-alerts': ({ rules, areTriggers }, { subject, nameOfRule }) => [
    `${routeOf(subject)} gets no alerts`,
    areTriggers
      ? `it selects only trigger rules, which raise no alerts: ${list(rules.map(nameOfRule))}`
      : `no alert of ${list(rules.map(nameOfRule))} passes its other filters and reaches a recipient`,
    areTriggers
      ? 'select the quorum rule instead'
      : 'compare its filters, and the zones of its recipients and channels, with those rules',
  ],
  'route-names-triggers': ({ rules }, { subject, nameOfRule }) => [
    `${routeOf(subject)} misses alerts`,
    `it names trigger rules, which raise no alerts, but not their quorum rules: ${list(rules.map(nameOfRule))}`,
    'name the quorum rule instead',
  ],
  'escalation-unreachable': ({ steps }, { subject }) => [
    `an escalation of ${routeOf(subject)} reaches nobody`,
    `step ${list(steps)} has no enabled channel, or no recipient with a working address and access to its zones`,
    "correct the step's channels and recipients, or give these an address under Settings, People",
  ],
  'escalation-gap': ({ zones }, { subject }) => [
    `some alerts of ${routeOf(subject)} escalate to nobody`,
    `no escalation step has a recipient who may acknowledge its alerts${where(zones.length === 0 ? null : zones)}`,
    'add a step with somebody who has access to the zones of the devices',
  ],
  'escalation-unused': (_, { subject }) => [
    `${routeOf(subject)} never escalates`,
    'a route that sends a daily summary ignores its escalation steps',
    'remove the steps, or move them to a route that notifies at once',
  ],
  'accounts-exceed-routes': ({ handles }) => [
    'accounts can see more sites than their notification routes need',
    `the accounts ${handles.join(', ')} may have been made only to get messages, but whoever reads their email can sign in`,
    'under Settings, People, limit the access of each to the sites of its routes, save it unchanged to confirm it, or disable the account; or run "telltale accounts set <username> --follow-routes"',
  ],
  'accounts-lack-sites': ({ handles }) => [
    'people miss some alerts of their notification routes',
    `the routes of ${handles.join(', ')} cover devices that these accounts cannot see`,
    'put those devices into a site; or, to give an account all that its routes cover, save its access under Settings, People, or run "telltale accounts set <username> --follow-routes"',
  ],
  'address-rejected': ({ handles, failure }) => [
    `emails to ${list(handles)} are rejected`,
    failure,
    'correct the address under Settings, People, or repair the mailbox and send it a test or a drill',
  ],
  'channel-failing': ({ name, failure, isDisabled }, { subject }) => [
    `channel ${name} is failing`,
    `the channel ${subject} delivers nothing: ${failure}`,
    isDisabled
      ? `${repair(failure)}, then enable the channel in the console or with "telltale channels enable ${subject}"`
      : `${repair(failure)}, or correct the channel under Notifications or with "telltale channels set ${subject} <file>"`,
  ],
};
