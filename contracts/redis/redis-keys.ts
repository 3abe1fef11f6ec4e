/** A hash tag whose data one worker at a time works on: a shard by its number, or what is not a shard's. */
export type LeaseTag = number | 'alerts' | 'registry' | 'security' | 'triggers';

/** Under which somebody may speak for alerts. An operator needs no lease. */
export type FenceTag = LeaseTag | 'operator';

/**
 * Every key in Redis. The braces are hash tags: keys of one tag live on one node of a cluster, and a script may use them
 * together.
 */
export const redisKeys = {
  /** Stream of admitted packs of one shard. */
  readings: (shard: number) => `tt:{${shard}}:readings`,
  /** When the log of the shard began, and what it refuses: see contracts/redis/shard-epoch.ts. */
  epoch: (shard: number) => `tt:{${shard}}:epoch`,
  /** Written to have a write that replicas can be waited for. */
  barrier: (shard: number) => `tt:{${shard}}:barrier`,
  /** Version of the registry at its last change of what devices may do: what was decided by an older one is decided again. */
  trust: (shard: number) => `tt:{${shard}}:trust`,
  /** Replay window of one device key: highest nonce and a bitmap of those below it. */
  replay: (shard: number, thumbprint: string) => `tt:{${shard}}:replay:${thumbprint}`,
  /** Hash: metrics of one device to their units, once a pack has brought a metric that the projection did not have. */
  metrics: (shard: number, deviceId: string) => `tt:{${shard}}:metrics:${deviceId}`,
  /** Hash: device to the number of its last pack with relative readings: see contracts/redis/own-times.ts. */
  ownTimes: (shard: number) => `tt:{${shard}}:own-times`,
  /** Rate limit of one device: when its allowance is whole again. */
  deviceLimit: (shard: number, deviceId: string) => `tt:{${shard}}:limit:${deviceId}`,
  /** Rate limit of one source address, spread over slots of their own. */
  addressLimit: (slot: number, address: string) => `tt:{ip:${slot}}:limit:${address}`,
  /** Stream of entries that cannot be stored, each with its reason. */
  deadLetters: (shard: number) => `tt:{${shard}}:dead`,
  /** Hash: where detection stands in the shard, and its state per rule and subject. */
  detect: (shard: number) => `tt:{${shard}}:detect`,
  /** How far behind detection is, by contracts/redis/detection-lag.ts; gone a moment after the worker that says so. */
  detectLag: (shard: number) => `tt:{${shard}}:detect-lag`,
  /** Hash: `<rule>|<device>` to when it was heard, of rules that emit triggers: see contracts/redis/presence.ts. */
  heard: (shard: number) => `tt:{${shard}}:heard`,
  /** Hash: device to when it was heard, all that have ever been: see contracts/redis/intake.ts. */
  contacts: (shard: number) => `tt:{${shard}}:contacts`,
  /** Hash: device to its sensor health: see contracts/redis/sensor-health.ts. */
  sensors: (shard: number) => `tt:{${shard}}:sensors`,
  /** Hash: device to its sensor problems, only of devices that have any. */
  sensorProblems: (shard: number) => `tt:{${shard}}:sensor-problems`,
  /** Hash: what came in each quarter of an hour, by the zones of the devices: see contracts/redis/intake.ts. */
  intake: (shard: number) => `tt:{${shard}}:intake`,
  /** Grows with every change of `heard` by workers after version 0.1. */
  heardVersion: (shard: number) => `tt:{${shard}}:heard-version`,

  /** Hash: which worker works on what lies under the tag, until when, and its fencing token. */
  lease: (tag: LeaseTag) => `tt:{${tag}}:lease`,
  /** Sorted set of workers by when they were last heard of, Unix milliseconds. */
  workers: 'tt:{registry}:workers',

  /** What is simulated beside the platform: see contracts/redis/demo.ts. */
  demo: 'tt:{demo}',

  /** The number of shards that the data was laid out for. */
  shardCount: 'tt:{registry}:shards',
  /** Version of the projection; grows with every change. */
  registryVersion: 'tt:{registry}:version',
  /** The last version projected in full. Workers of release 38b2dba leave out device names, places and rule extensions. */
  registryNamedVersion: 'tt:{registry}:named-version',
  /** Who writes the projection: the last one that began. */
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
  /** Hash: rule id to the fields that release 38b2dba would reject. See contracts/redis/rule-extensions.ts. */
  ruleExtensions: 'tt:{registry}:rule-extensions',
  /** Hash: zone id to its name and GeoJSON area. */
  zones: 'tt:{registry}:zones',
  /** Hash: id of a named place to its record. */
  places: 'tt:{registry}:places',
  /** Hash: SHA-256 of an enrolment token that nobody has used yet, base64url, to its record. */
  enrolmentTokens: 'tt:{registry}:enrolment-tokens',
  /** Hash: network that operators refuse to its record. */
  ipBlocks: 'tt:{registry}:ip-blocks',
  /** Hash: `<metric>|<unit>` to the time, Unix milliseconds, when a metric was last seen to be sent in a secondary unit. */
  sentUnits: 'tt:{registry}:sent-units',
  /** The newest entry of the audit, JSON: its number and its hash. */
  auditHead: 'tt:{registry}:audit',
  /** Stream of what devices ask the registry to change. */
  requests: 'tt:{registry}:requests',
  /** Where one of these requests stands; kept for a day. */
  requestState: (id: string) => `tt:{registry}:request:${id}`,

  /** Stream of transitions. */
  alerts: 'tt:{alerts}',
  /** Names this history of that stream: another one when it has lost what somebody has seen of it. */
  alertEpoch: 'tt:{alerts}:epoch',
  /** Hash: `<rule>|<subject>` to version, status and what changed it last. */
  alertState: 'tt:{alerts}:state',
  /** Hash: `<rule>|<subject>` to its last transition, by contracts/alerts/alert-record.ts, until a while after its end. */
  alertRecords: 'tt:{alerts}:records',
  /** Hash: lease to the highest fencing token that has spoken under it; nobody with a lower one may any more. */
  alertFence: 'tt:{alerts}:fence',
  /** Stream of past alerts: see contracts/redis/past-alert.ts. */
  pastAlerts: 'tt:{alerts}:past',
  /** Sorted set of their ids by when they were appended, Unix milliseconds. */
  pastAlertIds: 'tt:{alerts}:past-ids',
  /** The last entry of that stream that is in PostgreSQL. */
  pastAlertsStored: 'tt:{alerts}:past-stored',
  /** The nonce of the last proof that detection has seen: see contracts/redis/probe-device.ts. */
  proof: 'tt:{alerts}:proof',
  /** The latest result of the end-to-end probe: see contracts/redis/probe-record.ts. */
  probe: 'tt:{alerts}:probe',
  /** Why an ingest cannot connect to the MQTT broker. It expires unless the failure is seen again. */
  brokerFailure: 'tt:{alerts}:broker-failure',
  /** JSON: which health problems admins have been notified of. See core/health/notices.ts. */
  healthNotices: 'tt:{alerts}:health-notices',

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

  /** Stream of triggers: what rules find at single devices, for quorums. */
  triggers: 'tt:{triggers}',
  /** Hash: `<rule>|<device>` to the cause of its last trigger; one that is not newer is dropped. */
  triggerCauses: 'tt:{triggers}:causes',
  /** As `alertFence`, for the shards that append triggers. */
  triggerFence: 'tt:{triggers}:fence',
  /** Hash: where association stands in the triggers, and its state per quorum rule. */
  associate: 'tt:{triggers}:associate',

  /** What the API has answered to a creation, by who asked and the `Idempotency-Key`. */
  createdBy: (row: string) => `tt:{api}:created:${row}`,
  /** Exists while a request that one service has signed for another must not come again. */
  serviceNonce: (nonce: string) => `tt:{api}:service-nonce:${nonce}`,
  /** What came of following the audit the last time, JSON. */
  auditProof: 'tt:{api}:audit-proof',
  /** Rate limit of an account, a token or an address that asks the API: when its allowance is whole again. */
  visitorLimit: (visitor: string) => `tt:{api}:limit:${visitor}`,
  /** Hash: how often somebody has tried to find a secret out, and until when there is a wait. By a keyed hash of who and what. */
  attempts: (hash: string) => `tt:{api}:attempts:${hash}`,
  /** Held by the process that looks at visitors for all others. */
  visitorWatch: 'tt:{api}:visitor-watch',

  /** What a job of people was given, or has answered: see control/jobs. */
  jobPaper: (paper: string, job: string) => `tt:{jobs}:paper:${paper}:${job}`,

  /** Hash: device to why it was refused lately, by contracts/redis/refusal.ts. */
  refusals: 'tt:{refusals}:devices',
  /** Sorted set of these devices by their last refusal, Unix milliseconds. */
  refusedDevices: 'tt:{refusals}:order',
  /** Hash: how often each code was answered in each quarter of an hour: see contracts/redis/intake.ts. */
  refusalCounts: 'tt:{refusals}:counts',

  /**
   * Stream of security events. The one stream that is bounded by its length: whoever attacks must not fill Redis, and an
   * event that nobody stored in time is not worth a reading.
   */
  securityEvents: 'tt:{security}:events',
  /** Sorted set: what each running process serves anonymously, by expiry. See platform/redis/exposure.ts. */
  exposure: 'tt:{security}:exposure',
  /** String with a TTL: the retention periods of a running worker. See platform/redis/retention-report.ts. */
  retention: 'tt:{security}:retention',
  /** Hash: blocked source to its block, by contracts/redis/source-block.ts. */
  blocks: 'tt:{security}:blocks',
  /** Sorted set of the same sources by when they can be forgotten, Unix milliseconds. */
  blocksEnd: 'tt:{security}:blocks-end',
  /** Stream of changes of blocks, bounded: who starts reads the hash. */
  blockChanges: 'tt:{security}:block-changes',
  /** Exists while an envelope of the source was admitted a short time ago; not kept on the disk. */
  admittedFrom: (source: string) => `tt:{security}:admitted:${source}`,
} as const;

/** By the names of database 0: see platform/redis/channel-in.ts. */
export const redisChannels = {
  /** What people ask of the simulation. */
  demo: 'tt:{demo}:requests',
  /** Message: the new registry version, when the projection has changed. */
  registryChanged: 'tt:{registry}:changed',
  /** Message: a transition with its place in the stream, by contracts/alerts/alert-transition.ts. */
  alerts: 'tt:{alerts}',
  /** Message: the nonce of a proof, by contracts/redis/probe-device.ts. Beside the alerts, on the way that they go. */
  proofs: 'tt:{alerts}:proofs',
} as const;

export const consumerGroups = {
  /** Of each shard's readings: stores them. */
  persist: 'persist',
  /** Of the alert stream: stores the transitions. */
  storeAlerts: 'store',
  /** Of the alert stream: marks how far the notifier's history is in PostgreSQL. The stream is kept from there on. */
  notify: 'notify',
  /** Of the requests to the registry: carries them out. */
  carryOut: 'carry-out',
  /** Of the security events: stores them. */
  storeSecurityEvents: 'store',
} as const;
