import assert from 'node:assert/strict';
import { test } from 'node:test';
import { consumerGroups, redisChannels, redisKeys } from '../../../../contracts/redis/redis-keys.ts';

test('what is stored is found under the same names by every release', () => {
  const { readings, epoch, barrier, trust, replay, metrics, deviceLimit, addressLimit, deadLetters } = redisKeys;
  const { detect, heard, heardVersion, lease, ownTimes, requestState, admittedFrom, contacts, intake, ...others } =
    redisKeys;
  const { createdBy, serviceNonce, ...names } = others;
  assert.deepEqual(
    [readings, epoch, barrier, trust, deadLetters, detect, heard, heardVersion, ownTimes, contacts, intake].map(
      (keyOf) => keyOf(7),
    ),
    [
      'readings',
      'epoch',
      'barrier',
      'trust',
      'dead',
      'detect',
      'heard',
      'heard-version',
      'own-times',
      'contacts',
      'intake',
    ].map((name) => `tt:{7}:${name}`),
  );
  assert.deepEqual(
    [
      replay(7, 'print'),
      metrics(7, 'dev-1'),
      deviceLimit(7, 'dev-1'),
      addressLimit(3, '192.0.2.1'),
      lease(7),
      lease('alerts'),
      requestState('id'),
      admittedFrom('192.0.2.1|dev-1'),
      createdBy('row'),
      serviceNonce('nonce'),
    ],
    [
      'tt:{7}:replay:print',
      'tt:{7}:metrics:dev-1',
      'tt:{7}:limit:dev-1',
      'tt:{ip:3}:limit:192.0.2.1',
      'tt:{7}:lease',
      'tt:{alerts}:lease',
      'tt:{registry}:request:id',
      'tt:{security}:admitted:192.0.2.1|dev-1',
      'tt:{api}:created:row',
      'tt:{api}:service-nonce:nonce',
    ],
  );
  const texts = Object.entries(names).filter(([, key]) => typeof key === 'string');
  assert.deepEqual(Object.fromEntries(texts), {
    workers: 'tt:{registry}:workers',
    demo: 'tt:{demo}',
    shardCount: 'tt:{registry}:shards',
    registryVersion: 'tt:{registry}:version',
    registryWriter: 'tt:{registry}:writer',
    devices: 'tt:{registry}:devices',
    apiKeys: 'tt:{registry}:api-keys',
    rules: 'tt:{registry}:rules',
    ruleExtensions: 'tt:{registry}:rule-extensions',
    zones: 'tt:{registry}:zones',
    enrolmentTokens: 'tt:{registry}:enrolment-tokens',
    places: 'tt:{registry}:places',
    reportIntervals: 'tt:{registry}:report-intervals',
    ingestHeartbeat: 'tt:{registry}:ingest-heartbeat',
    pastAlerts: 'tt:{alerts}:past',
    pastAlertIds: 'tt:{alerts}:past-ids',
    pastAlertsStored: 'tt:{alerts}:past-stored',
    ipBlocks: 'tt:{registry}:ip-blocks',
    refusals: 'tt:{refusals}:devices',
    refusedDevices: 'tt:{refusals}:order',
    refusalCounts: 'tt:{refusals}:counts',
    requests: 'tt:{registry}:requests',
    sentUnits: 'tt:{registry}:sent-units',
    auditHead: 'tt:{registry}:audit',
    auditProof: 'tt:{api}:audit-proof',
    visitorWatch: 'tt:{api}:visitor-watch',
    alerts: 'tt:{alerts}',
    alertEpoch: 'tt:{alerts}:epoch',
    alertState: 'tt:{alerts}:state',
    alertRecords: 'tt:{alerts}:records',
    alertFence: 'tt:{alerts}:fence',
    proof: 'tt:{alerts}:proof',
    probe: 'tt:{alerts}:probe',
    brokerFailure: 'tt:{alerts}:broker-failure',
    healthNotices: 'tt:{alerts}:health-notices',
    registryNamedVersion: 'tt:{registry}:named-version',
    notifyLease: 'tt:{alerts}:notify:lease',
    notifyProcesses: 'tt:{alerts}:notify:processes',
    notifyLog: 'tt:{alerts}:notify:log',
    notifyResults: 'tt:{alerts}:notify:results',
    notifyHistory: 'tt:{alerts}:notify:history',
    notifyDirectory: 'tt:{alerts}:notify:directory',
    notifyDirectoryVersions: 'tt:{alerts}:notify:directory-versions',
    triggers: 'tt:{triggers}',
    triggerCauses: 'tt:{triggers}:causes',
    triggerFence: 'tt:{triggers}:fence',
    associate: 'tt:{triggers}:associate',
    securityEvents: 'tt:{security}:events',
    retention: 'tt:{security}:retention',
    exposure: 'tt:{security}:exposure',
    blocks: 'tt:{security}:blocks',
    blocksEnd: 'tt:{security}:blocks-end',
    blockChanges: 'tt:{security}:block-changes',
  });
  assert.deepEqual(redisChannels, {
    demo: 'tt:{demo}:requests',
    registryChanged: 'tt:{registry}:changed',
    alerts: 'tt:{alerts}',
    proofs: 'tt:{alerts}:proofs',
  });
  assert.deepEqual(consumerGroups, {
    persist: 'persist',
    storeAlerts: 'store',
    notify: 'notify',
    carryOut: 'carry-out',
    storeSecurityEvents: 'store',
  });
});
