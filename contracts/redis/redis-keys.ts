/** Identifies what a worker can lease: a shard by its number, or one of the global streams. */
export type LeaseName = number | 'alerts' | 'registry' | 'security' | 'triggers';

/** Scope of a fencing token for writes to the alert log. Operators write without a lease. */
export type FencingScope = LeaseName | 'operator';

/**
 * Every Redis key. Braces are cluster hash tags: keys with the same tag are on one node, so one script can use them
 * together.
 */
export const redisKeys = {
  /** Stream of admitted packs of one shard. */
  readings: (shard: number) => `tt:{${shard}}:readings`,
  /** The shard's epoch, which changes when its log is lost: see shard-epoch.ts. */
  epoch: (shard: number) => `tt:{${shard}}:epoch`,
  /** Dummy key, written so that WAIT has a write to await on the replicas. */
  barrier: (shard: number) => `tt:{${shard}}:barrier`,
  /**
   * Registry version of the last change to device permissions. Envelopes checked against an older version are checked
   * again.
   */
  trustVersion: (shard: number) => `tt:{${shard}}:trust`,
  /** Replay window of one device key: highest nonce and a bitmap of those below it. */
  replay: (shard: number, thumbprint: string) => `tt:{${shard}}:replay:${thumbprint}`,
  /** Hash: a device's metric names to their units. Written when a pack has a metric that the projection lacks. */
  metrics: (shard: number, deviceId: string) => `tt:{${shard}}:metrics:${deviceId}`,
  /** Hash: device id to the sequence number of its last pack with relative times. See time-offset.ts. */
  ownTimes: (shard: number) => `tt:{${shard}}:own-times`,
  /** Rate limiter state of one device: the time at which its burst allowance is full again. */
  deviceLimit: (shard: number, deviceId: string) => `tt:{${shard}}:limit:${deviceId}`,
  /** Rate limiter state of one source address, spread over dedicated cluster slots. */
  addressLimit: (slot: number, address: string) => `tt:{ip:${slot}}:limit:${address}`,
  /** Stream of log entries that could not be stored, each with its reason. */
  deadLetters: (shard: number) => `tt:{${shard}}:dead`,
  /** Hash: the shard's detection checkpoint. See detect-checkpoint.ts. */
  detect: (shard: number) => `tt:{${shard}}:detect`,
  /** The shard's detection lag: see detection-lag.ts. Expires shortly after the worker stops reporting. */
  detectLag: (shard: number) => `tt:{${shard}}:detect-lag`,
  /** Sorted set: `<minute>|<device>` with late readings to search for earthquakes, scored by arrival in Unix milliseconds. */
  lateMinutes: (shard: number) => `tt:{${shard}}:late-minutes`,
  /** Hash: `<rule>|<device>` to the device's last-seen record, for rules that emit triggers. See presence.ts. */
  presence: (shard: number) => `tt:{${shard}}:heard`,
  /** Hash: device id to its last-seen time and message counts. See ingest-counts.ts. */
  contacts: (shard: number) => `tt:{${shard}}:contacts`,
  /** Hash: device to its sensor health: see contracts/redis/sensor-health.ts. */
  sensors: (shard: number) => `tt:{${shard}}:sensors`,
  /** Hash: device to its sensor problems, only of devices that have any. */
  sensorProblems: (shard: number) => `tt:{${shard}}:sensor-problems`,
  /** Hash: message and reading counts per 15 minutes and set of zones. See ingest-counts.ts. */
  ingestCounts: (shard: number) => `tt:{${shard}}:intake`,
  /** Incremented on every change of the presence hash. */
  presenceVersion: (shard: number) => `tt:{${shard}}:heard-version`,

  /** Hash: the lease's owner, expiry and fencing token. */
  lease: (tag: LeaseName) => `tt:{${tag}}:lease`,
  /** Sorted set of workers, scored by their last heartbeat in Unix milliseconds. */
  workers: 'tt:{registry}:workers',

  /** Status of the running demo simulator: see demo.ts. */
  demo: 'tt:{demo}',
  /** Exists while the installation monitors something other than earthquakes, so that the demo's stations send nothing. */
  demoStationsPaused: 'tt:{demo}:on-request',

  /** Number of shards that the installation was created with. */
  shardCount: 'tt:{registry}:shards',
  /** The secret group of ingest's shared MQTT subscription, unless a setting names one. */
  mqttGroup: 'tt:{registry}:mqtt-group',
  /** Version of the registry projection; incremented on every change. */
  registryVersion: 'tt:{registry}:version',
  /** The last version projected in full. A projection that release 0.2.0 left lacks device names, places and rule extensions. */
  registryNamedVersion: 'tt:{registry}:named-version',
  /** JSON: what the last version changed. See contracts/redis/registry-change.ts. */
  registryChange: 'tt:{registry}:last-change',
  /** Token of the worker that may write the projection: the one that started most recently. */
  registryWriter: 'tt:{registry}:writer',
  /** Exists while ingest may write chunks to the log. Ingest polls it. */
  chunksEnabled: 'tt:{registry}:chunks',
  /** Hash: device id to its record. */
  devices: 'tt:{registry}:devices',
  /** Hash: API key id to its record. */
  apiKeys: 'tt:{registry}:api-keys',
  /** JSON pairs: device id and the reporting interval that an operator has set, in seconds. */
  reportIntervals: 'tt:{registry}:report-intervals',
  /** Hash: the last heartbeat of ingest, and its outages. See platform/redis/ingest-heartbeat.lua. */
  ingestHeartbeat: 'tt:{registry}:ingest-heartbeat',
  /** Hash: rule id to its newest version. */
  rules: 'tt:{registry}:rules',
  /** Hash: rule id to the fields that are stored beside its definition. See contracts/redis/rule-extensions.ts. */
  ruleExtensions: 'tt:{registry}:rule-extensions',
  /** Hash: device id to its latest maintenance period, for at least a week after its end. */
  maintenance: 'tt:{registry}:maintenance',
  /** Hash: zone id to its name and GeoJSON area. */
  zones: 'tt:{registry}:zones',
  /** Hash: id of a named place to its record. */
  places: 'tt:{registry}:places',
  /** JSON: see contracts/residents/settings.ts. */
  residentSettings: 'tt:{registry}:resident-settings',
  /** Random secret that the APIs share with the broadcasters; see contracts/residents/relay.ts. */
  residentRelayKey: 'tt:{registry}:resident-relay-key',
  /** Hash: SHA-256 of an enrolment token that nobody has used yet, base64url, to its record. */
  enrolmentTokens: 'tt:{registry}:enrolment-tokens',
  /** Hash: network blocked by an operator to its record. */
  ipBlocks: 'tt:{registry}:ip-blocks',
  /**
   * Hash: `<metric>|<unit>` to the time, in Unix milliseconds, when the metric was last sent in that secondary unit.
   */
  sentUnits: 'tt:{registry}:sent-units',
  /** JSON: sequence number and hash of the newest audit log entry. */
  auditHead: 'tt:{registry}:audit',
  /** Stream of enrolment and key rotation requests from devices. */
  requests: 'tt:{registry}:requests',
  /** Status of one enrolment or key rotation request; expires after a day. */
  requestState: (id: string) => `tt:{registry}:request:${id}`,

  alerts: 'tt:{alerts}',
  /** Epoch of the alert stream. It changes when the stream loses entries that a reader has seen. */
  alertEpoch: 'tt:{alerts}:epoch',
  /** Hash: `<rule>|<subject>` to the alert's version, status and last cause. */
  alertState: 'tt:{alerts}:state',
  /**
   * Hash: `<rule>|<subject>` to the alert's last transition (see alert-record.ts), retained for a while after it ends.
   */
  alertRecords: 'tt:{alerts}:records',
  /**
   * Hash: lease to the highest fencing token that has written to the alert log. Writes with a lower token are rejected.
   */
  alertFence: 'tt:{alerts}:fence',
  /** Written only to find out whether the replicas of the alert stream answer. */
  alertReplicaProbe: 'tt:{alerts}:replica-probe',
  /** JSON: the later transitions of the earthquake that this exercise plays. Expires after an hour. */
  playback: (alertId: string) => `tt:{alerts}:playback:${alertId}`,
  /** Stream of past alerts: see contracts/redis/past-alert.ts. */
  pastAlerts: 'tt:{alerts}:past',
  /** Sorted set of past alert ids, scored by append time in Unix milliseconds. */
  pastAlertIds: 'tt:{alerts}:past-ids',
  /** Id of the last past-alert entry that is stored in PostgreSQL. */
  pastAlertsStored: 'tt:{alerts}:past-stored',
  /** Nonce of the last health probe that reached detection: see probe-device.ts. */
  lastProbeNonce: 'tt:{alerts}:proof',
  /** The latest result of the end-to-end probe: see contracts/redis/probe-record.ts. */
  probe: 'tt:{alerts}:probe',
  /** Hash: free disk space and other observations of notifiers. See contracts/redis/installation-record.ts. */
  installation: 'tt:{alerts}:installation',
  /** Error of an ingest process that cannot connect to the MQTT broker. Expires unless the failure recurs. */
  brokerFailure: 'tt:{alerts}:broker-failure',
  /** JSON: which health problems admins have been notified of. See core/health/notices.ts. */
  healthNotices: 'tt:{alerts}:health-notices',
  /** Hash: outage id to its record, written by the coordinator. See platform/redis/outages.ts. */
  outages: 'tt:{alerts}:outages',
  /** Hash: outage id to its acknowledgements, written by operators. */
  outageAcknowledgements: 'tt:{alerts}:outage-acknowledgements',
  /** The recipients who have not had the notice of this gap in ingest yet, separated by spaces. Expires. */
  downtimeNotice: (outageId: string) => `tt:{alerts}:downtime-notice:${outageId}`,
  /** Hash: the encrypted state of each ntfy topic's dead man's switch. */
  deadManSwitches: 'tt:{alerts}:dead-man-switches',
  /** Set: the overdue calibrations that admins know of. */
  overdueNotices: 'tt:{alerts}:overdue-notices',
  /** Hash: the counts of recent earthquakes and drills. See platform/redis/tallies.ts. */
  tallies: 'tt:{alerts}:tallies',
  /** Hash: start to end of the recent periods in which earthquakes could be detected, Unix milliseconds. */
  detectionPeriods: 'tt:{alerts}:detection-periods',
  /** JSON: see platform/redis/official-listings.ts. */
  officialListings: 'tt:{alerts}:official-listings',

  /** Hash: which notifier process coordinates, until when, and the revision of its last write. */
  notifyLease: 'tt:{alerts}:notify:lease',
  /** Hash: notifier process to the time until which it counts as alive, Unix milliseconds. */
  notifyProcesses: 'tt:{alerts}:notify:processes',
  /** Hash: tracked alerts, deliveries with their timers, channel health and jobs in flight. See services/notifier/store. */
  notifyLog: 'tt:{alerts}:notify:log',
  /** Stream of send results that the coordinator has not applied yet. */
  notifyResults: 'tt:{alerts}:notify:results',
  /** Stream of delivery history that PostgreSQL does not have yet. */
  notifyHistory: 'tt:{alerts}:notify:history',
  /** Hash: the projection of routes, channels, accounts and subscribers, by part. Secrets and addresses stay sealed. */
  notifyDirectory: 'tt:{alerts}:notify:directory',
  /** Hash: the fingerprint of each of those parts. */
  notifyDirectoryVersions: 'tt:{alerts}:notify:directory-versions',
  /** Hash: what each channel with `replies` was asked to acknowledge. See services/notifier/replies. */
  notifyQuestions: 'tt:{alerts}:notify:questions',
  /** Hash: the random code in the token of each of those questions, until it is answered. */
  notifyQuestionCodes: 'tt:{alerts}:notify:question-codes',
  /** Hash: what each FCM topic was last sent for this alert: see topic-ledger.ts. Expires after a day. */
  notifyTopics: (channel: string, alert: string) => `tt:{alerts}:notify:topics:${channel}:${alert}`,
  /** Exists for two minutes after a call. `number` is the hash of the phone number. */
  notifyCall: (number: string) => `tt:{alerts}:notify:call:${number}`,
  /** How many pushes about other alerts a Firebase project has had lately: see alert-allowance.ts. Expires. */
  notifyAlertAllowance: (project: string) => `tt:{alerts}:notify:allowance:${project}`,

  /** Hash: id of a resident's push subscription to its record. See contracts/residents/push-subscriber.ts. */
  pushSubscribers: 'tt:{push}:subscribers',
  /** Changes whenever a subscriber does. */
  pushVersion: 'tt:{push}:version',
  /** Hash: subscribers whose last change PostgreSQL does not have yet. See control/residents/push-store.lua. */
  pushUnsaved: 'tt:{push}:unsaved',
  /** Names of the keys that encrypted the subscribers in PostgreSQL when they were last copied to Redis. */
  pushSealedWith: 'tt:{push}:sealed-with',
  /** The sealed VAPID key of residents' subscriptions. */
  pushKey: 'tt:{push}:key',
  /** Set of subscribers who wait for a test. */
  pushTests: 'tt:{push}:tests',
  /** The notifier that pushes to residents; expires unless renewed. */
  pushLease: 'tt:{push}:lease',
  /** Hash: subscriber to what they were last sent about an earthquake. Expires after an hour. */
  pushLevels: (alertId: string) => `tt:{push}:levels:${alertId}`,
  /** Hash: subscriber to the level at which they were sent an earthquake's closing. Expires after an hour. */
  pushClosings: (alertId: string) => `tt:{push}:closings:${alertId}`,
  /** Request count of one rate limit window, keyed by an HMAC of the client. */
  pushLimit: (hash: string) => `tt:{push}:limit:${hash}`,

  /** Stream of triggers: single-device detections that quorum rules associate. */
  triggers: 'tt:{triggers}',
  /** Hash: `<rule>|<device>` to the cause of its last trigger, used to drop duplicates. */
  triggerCauses: 'tt:{triggers}:causes',
  /** Hash: shard to the highest fencing token that has appended a trigger. Writes with a lower token are rejected. */
  triggerFence: 'tt:{triggers}:fence',
  /** Hash: the association checkpoint. See quorum-checkpoint.ts. */
  associate: 'tt:{triggers}:associate',

  /** Cached API response to a create request, keyed by caller and `Idempotency-Key`. */
  idempotentResponse: (row: string) => `tt:{api}:created:${row}`,
  /** Sealed request of a browser download, keyed by the hash of its single-use ticket. */
  downloadTicket: (hash: string) => `tt:{api}:download:${hash}`,
  /** Replay guard: exists while a signed service-to-service request with this nonce would still be valid. */
  serviceNonce: (nonce: string) => `tt:{api}:service-nonce:${nonce}`,
  /** Sorted set of the latest service nonces, scored by signing time in Unix milliseconds. */
  recentServiceNonces: 'tt:{api}:service-nonces',
  /** JSON: result of the last verification of the audit log's hash chain. */
  auditVerification: 'tt:{api}:audit-proof',
  /** Rate limiter state of an API account, token or address: the time at which its burst allowance is full again. */
  clientLimit: (client: string) => `tt:{api}:limit:${client}`,
  /** Hash: failed authentication attempts and lockout expiry, keyed by an HMAC of the client and the target. */
  attempts: (hash: string) => `tt:{api}:attempts:${hash}`,
  /** Lock held by the API process that runs traffic anomaly detection. */
  trafficMonitorLock: 'tt:{api}:visitor-watch',

  /** Hash: gateway id to the time and status of its last sync. See control/fleet/gateways/gateway-reports.ts. */
  gatewayReports: 'tt:{api}:gateways',
  /** JSON: the sensors and topics that a gateway hears. */
  gatewayInventory: (gateway: string) => `tt:{api}:gateway-inventory:${gateway}`,
  /** Exists while somebody is looking at a gateway's inventory. */
  gatewayWatched: (gateway: string) => `tt:{api}:gateway-watched:${gateway}`,

  /** Hash: device id to its newest status. See status-record.ts. */
  deviceStatuses: 'tt:{manage}:statuses',
  /** Sorted set of devices in a reboot loop, scored by when it stops counting as one, in Unix milliseconds. */
  rebootLoops: 'tt:{manage}:reboot-loops',
  /** Hash: device id to its signed configuration. See platform/redis/device-management.ts. */
  deviceConfigs: 'tt:{manage}:configs',
  /** Hash: device id to the version of that configuration. */
  issuedVersions: 'tt:{manage}:versions',
  /** Changes whenever one of those versions does. Ingest polls it. */
  issuedRevision: 'tt:{manage}:revision',
  /** The public key that verifies configurations. */
  configKey: 'tt:{manage}:config-key',
  /** While it exists, an idle rollout reconciler leaves PostgreSQL alone. It expires, and operators' changes delete it. */
  rolloutsChecked: 'tt:{manage}:rollouts-checked',
  /** The bytes of a firmware image that devices may download. */
  firmwareImage: (sha256: string) => `tt:{firmware}:${sha256}`,

  /** Names the jobs process that archives closed days. It expires. */
  archiveTurn: 'tt:{manage}:archive-turn',
  /** Input or result of a background job: see control/system/jobs. */
  jobPayload: (kind: string, job: string) => `tt:{jobs}:paper:${kind}:${job}`,

  /** Hash: device id to its recent rejections. See rejection.ts. */
  rejections: 'tt:{refusals}:devices',
  /** Sorted set of devices with recent rejections, scored by the last one in Unix milliseconds. */
  rejectedDevices: 'tt:{refusals}:order',
  /** Hash: rejection counts per error code and 15 minutes. See ingest-counts.ts. */
  rejectionCounts: 'tt:{refusals}:counts',

  /**
   * Stream of security events. It is the only stream capped by length, so that an attacker cannot fill Redis: losing an
   * unstored event is better than rejecting readings.
   */
  securityEvents: 'tt:{security}:events',
  /** Sorted set: what each running process serves anonymously, by expiry. See platform/redis/anonymous-access.ts. */
  exposure: 'tt:{security}:exposure',
  /** Sorted set: the service and machine of each running process, by expiry. See platform/redis/process-report.ts. */
  processes: 'tt:{security}:processes',
  /** Hash: service to a description of the HTTP server that it last started with. */
  httpServers: 'tt:{security}:http-servers',
  /** String with a TTL: the retention periods of a running worker. See platform/redis/retention-report.ts. */
  retention: 'tt:{security}:retention',
  /** String: the API's FDSN network code. See platform/redis/fdsn-network-report.ts. */
  fdsnNetwork: 'tt:{api}:fdsn-network',
  /** Hash: blocked source to its block record. See source-block.ts. */
  blocks: 'tt:{security}:blocks',
  /** Sorted set of blocked sources, scored by when their record can be deleted, in Unix milliseconds. */
  blocksEnd: 'tt:{security}:blocks-end',
  /** Capped stream of block changes. A starting process reads the full `blocks` hash instead. */
  blockChanges: 'tt:{security}:block-changes',
  /** Exists for a short time after an envelope from this source was admitted. */
  admittedFrom: (source: string) => `tt:{security}:admitted:${source}`,
} as const;

/** Pub/Sub channel names for database 0. See platform/redis/scoped-channel.ts for other databases. */
export const redisChannels = {
  /** Message: a command for the demo simulator. */
  demo: 'tt:{demo}:requests',
  /** Message: the new registry version, when the projection has changed. */
  registryChanged: 'tt:{registry}:changed',
  /** Message: `pg_current_snapshot()`, as a worker has just read it. See platform/redis/database-changes.ts. */
  databaseSnapshot: 'tt:{registry}:snapshot',
  /** Message: an alert transition with its stream cursor. See alert-transition.ts. */
  alerts: 'tt:{alerts}',
  /** Message: the nonce of a health probe, sent over the same Pub/Sub connection as alerts. */
  probes: 'tt:{alerts}:proofs',
  /** Message: a request for the notifiers to word some alerts. See preview-request.ts. */
  previewRequests: 'tt:{alerts}:notify:previews',
  /** Message: a notifier's answer to that request. */
  previewReply: (request: string) => `tt:{alerts}:notify:preview:${request}`,
} as const;

export const consumerGroups = {
  /** Stores each shard's readings in PostgreSQL. */
  persist: 'persist',
  storeAlerts: 'store',
  /** Marks how much of the alert stream has its delivery history in PostgreSQL. Later entries are not trimmed. */
  notify: 'notify',
  executeRequests: 'carry-out',
  storeSecurityEvents: 'store',
} as const;
