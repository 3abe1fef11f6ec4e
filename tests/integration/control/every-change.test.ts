import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { after, before, test } from 'node:test';
import { consumerGroups, redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { parseRegistryRequest } from '../../../contracts/redis/registry-request.ts';
import { deviceUpdateSchema, newDeviceSchema } from '../../../contracts/operations/device.ts';
import { newEnrolmentTokenSchema } from '../../../contracts/operations/enrolment.ts';
import { newApiTokenSchema } from '../../../contracts/operations/tokens.ts';
import { newAccountSchema } from '../../../contracts/operations/account.ts';
import { newChannelSchema } from '../../../contracts/operations/channels.ts';
import { newDrillSchema } from '../../../contracts/operations/drills.ts';
import { newEmailSubscriptionSchema } from '../../../contracts/operations/subscriptions.ts';
import { newRouteSchema } from '../../../contracts/operations/routes.ts';
import { addAccount } from '../../../control/identity/accounts/register-account.ts';
import { changeAccount } from '../../../control/identity/accounts/change-account.ts';
import { createSignInLink } from '../../../control/identity/accounts/create-sign-in-link.ts';
import { sendInvitationEmail, sendPasswordResetEmail } from '../../../control/identity/accounts/account-email.ts';
import type { PasswordStores } from '../../../control/identity/accounts/password-stores.ts';
import { setOwnPassword } from '../../../control/identity/accounts/set-password.ts';
import { signUp } from '../../../control/identity/accounts/join.ts';
import {
  addInvitation,
  withdrawInvitation,
  type AddedInvitation,
} from '../../../control/identity/invitations/invitations.ts';
import {
  beginTwoFactorSetup,
  disableSecondFactor,
  enableSecondFactor,
  renewRecoveryCodes,
} from '../../../control/identity/second-factor/change-second-factor.ts';
import { resealSecrets } from '../../../control/security/secrets/reseal.ts';
import { changeOwnEmail, confirmOwnEmail } from '../../../control/identity/accounts/change-own-email.ts';
import { findOwnAccount } from '../../../control/identity/accounts/stored-account.ts';
import { makeEmailCode } from '../../../control/identity/sessions/session-secrets.ts';
import { linkOwnIdentity, unlinkOwnIdentity } from '../../../control/identity/sso/stored-identity.ts';
import { signInByIdentity } from '../../../control/identity/sso/sign-in-by-identity.ts';
import { addToken, revokeToken } from '../../../control/identity/tokens/change-tokens.ts';
import { addComment } from '../../../control/alerting/alerts/comments.ts';
import { addPendingDevice, addDevice, reregisterDevice } from '../../../control/fleet/devices/add-device.ts';
import { updateRollout } from '../../../control/fleet/rollouts/change-rollouts.ts';
import { deleteFirmwareImage, uploadFirmwareImage } from '../../../control/fleet/rollouts/firmware-images.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { seedRollout } from '../../support/seed-rollout.ts';
import { setAlertCause } from '../../../control/alerting/alerts/set-alert-cause.ts';
import { acknowledgeOutage, unacknowledgeOutage } from '../../../control/alerting/outages/acknowledge-outage.ts';
import { seedOutage } from '../../support/seed-outage.ts';
import { acknowledgeAlert, cancelAlert, unacknowledgeAlert } from '../../../control/alerting/alerts/operate-alerts.ts';
import {
  addChannel,
  changeChannel,
  removeChannel,
  rotateWebhookSecret,
} from '../../../control/notifications/channels/change-channels.ts';
import { addPushTarget, removePushTarget } from '../../../control/notifications/channels/push-subscriptions.ts';
import { sendTestNotification } from '../../../control/notifications/channels/send-test.ts';
import { resendDelivery } from '../../../control/notifications/deliveries/deliveries.ts';
import { confirmDrillReceipt, createDrillReceiptToken } from '../../../control/notifications/drills/receipts.ts';
import { endDrill } from '../../../control/notifications/drills/end-drill.ts';
import { endPublicDrill, startPublicDrill } from '../../../control/notifications/drills/public-drill.ts';
import {
  saveReportSchedule,
  deleteReportSchedule,
  sendReportNow,
} from '../../../control/notifications/reports/change-schedules.ts';
import { startDrill } from '../../../control/notifications/drills/start-drill.ts';
import { openProbeIdentity } from '../../../control/system/health/probe-identity.ts';
import { addRoute, changeRoute, removeRoute } from '../../../control/notifications/routes/change-routes.ts';
import { createOptOutToken, setRouteEmailsEnabled } from '../../../control/notifications/routes/email-opt-out.ts';
import { revokeApiKey, rotateApiKey } from '../../../control/fleet/credentials/change-api-keys.ts';
import { listAudit, readAudit } from '../../../control/security/audit/list-audit.ts';
import {
  blockNetwork,
  parseBlockedNetwork,
  parseIpBlockInput,
  unblockNetwork,
} from '../../../control/security/blocks/block-network.ts';
import { auditDeviceExport } from '../../../control/fleet/device-files/export-devices.ts';
import { writeImportBatch } from '../../../control/fleet/device-files/write-imported.ts';
import {
  updateDevice,
  disableDevice,
  enableDevice,
  restoreDevice,
  retireDevice,
} from '../../../control/fleet/devices/change-device.ts';
import { changeDevices } from '../../../control/fleet/devices/change-devices.ts';
import { reissueEnrolmentToken, replaceHardware } from '../../../control/fleet/enrolment/replace-hardware.ts';
import { recordCalibration } from '../../../control/fleet/calibrations/record-calibration.ts';
import { eraseDevice } from '../../../control/fleet/erasure/erase-device.ts';
import { addRestart, undoRestart } from '../../../control/fleet/meters/add-restart.ts';
import { addVoid, undoVoid } from '../../../control/fleet/voids/change-voids.ts';
import { correctMetricUnit } from '../../../control/fleet/devices/correct-unit.ts';
import { changeMetric } from '../../../control/fleet/metrics/change-metric.ts';
import { registerDevices } from '../../../control/fleet/devices/register-devices.ts';
import { executeRegistryRequest } from '../../../control/fleet/enrolment/execute-registry-request.ts';
import { issueEnrolmentToken } from '../../../control/fleet/enrolment/create-enrolment-token.ts';
import { addKey, revokeKey, rotateKey } from '../../../control/fleet/credentials/change-keys.ts';
import { parseInput } from '../../../control/outcome.ts';
import { blockClient, liftAutomaticBlocks, unblockClient } from '../../../control/security/traffic/block-client.ts';
import { endAccountSessions } from '../../../control/security/traffic/open-sessions.ts';
import { exportRequests } from '../../../control/security/traffic/list-requests.ts';
import { recordSignInCountries } from '../../../control/security/traffic/record-countries.ts';
import { blockAbusiveClients } from '../../../control/security/traffic/block-abusive-clients.ts';
import { adoptDemo, installDemo } from '../../../control/system/demo/install-demo.ts';
import { removeDemo } from '../../../control/system/demo/remove-demo.ts';
import { setChunksEnabled } from '../../../control/system/chunks/chunk-setting.ts';
import { dropPartition } from '../../../control/system/retention/drop-partition.ts';
import { applyRules } from '../../../control/alerting/rules/apply-rules.ts';
import { deleteRule } from '../../../control/alerting/rules/delete-rule.ts';
import { setLimit } from '../../../control/alerting/limits/set-limit.ts';
import { muteRule, unmuteRule } from '../../../control/alerting/rules/mute-rule.ts';
import { generateApiKey } from '../../../control/fleet/credentials/write-api-keys.ts';
import { adoptSensor } from '../../../control/fleet/gateways/adopt-sensor.ts';
import { addGateway, revokeGateway, setGatewayTrust } from '../../../control/fleet/gateways/change-gateways.ts';
import { ignoreSensors } from '../../../control/fleet/gateways/ignore-sensors.ts';
import { registerGatewayKeys } from '../../../control/fleet/gateways/register-gateway-keys.ts';
import { enrolGateway, gatewayActor, syncGateway } from '../../../control/fleet/gateways/serve-gateway.ts';
import { HEALTHY_STATUS, heardSensor } from '../../support/gateway-client.ts';
import { addPlace, changePlace, deletePlace } from '../../../control/alerting/places/change-places.ts';
import { removePushSubscribers } from '../../../control/residents/push-subscribers.ts';
import { changePageSettings } from '../../../control/residents/settings.ts';
import { removeEmailSubscribers } from '../../../control/residents/subscribers.ts';
import { setMonitors } from '../../../control/fleet/overview/monitors.ts';
import { setPremises } from '../../../control/fleet/records/premises.ts';
import { reviewReport } from '../../../control/fleet/records/reviews.ts';
import { setDataCentres } from '../../../control/seismic/data-centres/data-centres.ts';
import { changeTrackRecordSettings } from '../../../control/seismic/track-record/settings.ts';
import { addOwnPhone } from '../../../control/notifications/channels/own-phones.ts';
import { allowAddress, withdrawAddress } from '../../../control/system/network-access/allowed-addresses.ts';
import { setLanHost } from '../../../control/system/network-access/lan-access.ts';
import { openScratchFolder } from '../../../testbed/stack/scratch-folder.ts';
import { setStreetMap } from '../../../control/system/street-map/street-map.ts';
import { setRuleEnabled } from '../../../control/alerting/rules/save-rule.ts';
import { endSessions } from '../../../control/identity/sessions/manage-sessions.ts';
import { signInByTwoFactorCode, signInByLink, signInByPassword } from '../../../control/identity/sessions/sign-in.ts';
import { readingsExportSchema } from '../../../contracts/api/records.ts';
import { planReadingsExport, startReadingsExport } from '../../../control/fleet/records/export-readings.ts';
import { saveSite } from '../../../control/fleet/zones/save-site.ts';
import { deleteZone } from '../../../control/fleet/zones/delete-zone.ts';
import {
  confirmSubscription,
  endSubscription,
  requestEmailSubscription,
  createSubscriberToken,
} from '../../../control/notifications/subscribers/subscriptions.ts';
import { importZones } from '../../../control/fleet/zones/import-zones.ts';
import { parseZoneCollection } from '../../../core/geo/zone-collection.ts';
import { KeyRing } from '../../../platform/crypto/key-ring.ts';
import { PasswordHasher } from '../../../platform/crypto/password-hashes.ts';
import { AlertLog } from '../../../platform/redis/alert-log/alert-log.ts';
import { AlertStore } from '../../../control/alerting/alerts/alert-store.ts';
import { StoreAlertsLoop } from '../../../services/worker/alerts/store-alerts-loop.ts';
import { transitionRequest } from '../../../testbed/alerts/alert-requests.ts';
import { Authenticator, CODE_STEP_MS } from '../../support/authenticator.ts';
import { ADMIN, resultOf, valueOf } from '../../../testbed/registry/control.ts';
import { FENCE, TOKEN } from '../../support/held.ts';
import { keepRequests } from '../../support/kept-requests.ts';
import { deviceRegistration, newDeviceKey } from '../../../testbed/registry/registrations.ts';
import { startRegistryWorker } from '../../support/registry-worker.ts';
import { seededBytes } from '../../support/seeded.ts';
import { openWorkerStores, type WorkerStores } from '../../support/worker-stores.ts';
import { unheardObservers } from '../../support/worker-observers.ts';

const NTFY = { address: '192.168.1.30', port: 80 };
const SUPERVISOR = { pid: 1, dataFolder: '', localPorts: [], storePorts: [] };

let stores: WorkerStores;
let people: PasswordStores;
let worker: AsyncDisposable;
before(async () => {
  stores = await openWorkerStores();
  const keyRing = KeyRing.parse(KeyRing.createKey('test'));
  people = { database: stores.database, keyRing, passwords: new PasswordHasher() };
  await stores.redis.xgroup('CREATE', redisKeys.requests, consumerGroups.executeRequests, '0', 'MKSTREAM');
  worker = startRegistryWorker(stores);
});
after(async () => {
  await worker[Symbol.asyncDispose]();
  await stores[Symbol.asyncDispose]();
});

const device = (input: object) => valueOf(parseInput(newDeviceSchema, { device: 'dev-1', ...input }));
const newKeyMembers = ({ publicKey }: { readonly publicKey: Uint8Array }) => {
  return { public_key: Buffer.from(publicKey).toString('base64url') };
};
const newKey = (id: string) => ({ key_id: id, ...newKeyMembers(newDeviceKey(id)) });
const SQUARE = [
  [
    [0, 0],
    [1, 0],
    [1, 1],
    [0, 1],
    [0, 0],
  ],
];
const ZONE = {
  type: 'Feature',
  id: 'harbour',
  properties: { name: 'Harbour' },
  geometry: { type: 'Polygon', coordinates: SQUARE },
};

const PASSWORD = 'a long walk by the sea';
const SOURCE = { client: 'script', address: '192.0.2.1' } as const;
let apiKeyId = '';
let gatewayToken = '';
let signInCode = '';
let authenticator: Authenticator | undefined;
let lastCodeMs = Date.now();
let recoveryCodes: readonly string[] = [];
let invitation: AddedInvitation | undefined;
let tokenId = '';
let outageId = '';
let alertId = '';
let deliveryId = '';
let pushId = '';
let drillId = '';
let scheduleId = '';
let subscription = '';
let visitorBlockId = '';
const VISITOR = '203.0.113.7';
const MARIA = { ...ADMIN, name: 'operator:maria', via: 'api' } as const;

const sha256 = createHash('sha256').update('image').digest('hex');
const MANIFEST = { board: 'esp32c3', version: '1.0.0', size: 5, sha256, signature: 'A'.repeat(86) };
let rollout: string;

/** A code works once, so each use is dated a step after the last. */
function takeCode(): [code: string, nowMs: number] {
  lastCodeMs += CODE_STEP_MS;
  return [authenticator?.codeAt(lastCodeMs) ?? '', lastCodeMs];
}

/** Each change once, in an order in which each has something to change. */
const CHANGES: Readonly<Record<string, () => Promise<unknown>>> = {
  addDevice: async () => resultOf(await addDevice(stores, ADMIN, device({ site: 'roof' }))),
  reregisterDevice: async () => resultOf(await reregisterDevice(stores, ADMIN, device({ site: 'cellar' }))),
  addPendingDevice: async () =>
    resultOf(await addPendingDevice(stores, ADMIN, valueOf(parseInput(newDeviceSchema, { device: 'dev-3' })))),
  registerDevices: async () => resultOf(await registerDevices(stores, ADMIN, [deviceRegistration('dev-2')])),
  uploadFirmwareImage: async () => valueOf(await uploadFirmwareImage(stores, ADMIN, MANIFEST, Buffer.from('image'))),
  deleteFirmwareImage: async () => valueOf(await deleteFirmwareImage(stores, ADMIN, MANIFEST.sha256)),
  startRollout: async () => (rollout = await seedRollout(stores, 'dev-2')),
  updateRollout: async () => valueOf(await updateRollout(stores, ADMIN, rollout, { state: 'cancelled' })),
  updateDevice: async () =>
    resultOf(await updateDevice(stores, ADMIN, 'dev-1', valueOf(parseInput(deviceUpdateSchema, { status: 'Test' })))),
  disableDevice: async () => resultOf(await disableDevice(stores, ADMIN, 'dev-1')),
  enableDevice: async () => resultOf(await enableDevice(stores, ADMIN, 'dev-1')),
  restoreDevice: async () => {
    resultOf(await retireDevice(stores, ADMIN, 'dev-1'));
    resultOf(await restoreDevice(stores, ADMIN, 'dev-1', undefined));
  },
  addKey: async () => resultOf(await addKey(stores, ADMIN, 'dev-1', newKey('a'))),
  rotateKey: async () => resultOf(await rotateKey(stores, ADMIN, 'dev-1', { ...newKey('b'), overlap_s: 60 })),
  revokeKey: async () => resultOf(await revokeKey(stores, ADMIN, 'dev-1', 'a')),
  rotateApiKey: async () => {
    apiKeyId = resultOf(await rotateApiKey(stores, ADMIN, 'dev-1', { overlap_s: 60 })).api_key_id;
  },
  revokeApiKey: async () => resultOf(await revokeApiKey(stores, ADMIN, apiKeyId)),
  correctMetricUnit: async () => {
    await stores.database.query(`INSERT INTO metrics VALUES ('dev-1', 1, 'temperature', 'C')`);
    resultOf(await correctMetricUnit(stores, ADMIN, 'dev-1', 'temperature', 'Cel'));
  },
  changeMetric: async () => valueOf(await changeMetric(stores, ADMIN, 'dev-1', 'temperature', { label: 'Shelf' })),
  addRestart: async () =>
    resultOf(await addRestart(stores, ADMIN, { id: 'dev-1', metric: 'temperature' }, { at: '2025-01-10T10:00:00Z' })),
  undoRestart: async () =>
    resultOf(await undoRestart(stores, ADMIN, { id: 'dev-1', metric: 'temperature' }, '2025-01-10T10:00:00Z')),
  addVoid: async () => valueOf(await addVoid(stores, ADMIN, 'dev-1', { metric: 'temperature', reason: 'Test' })),
  undoVoid: async () => valueOf(await undoVoid(stores, ADMIN, 'dev-1', 1)),
  recordCalibration: async () => {
    const dates = { calibrated_on: '2025-01-10', due_on: '2026-01-10' };
    resultOf(
      await recordCalibration(stores, ADMIN, 'dev-1', {
        metric: 'temperature',
        offset: 1,
        certificate: 'C-1',
        ...dates,
      }),
    );
  },
  issueEnrolmentToken: async () =>
    resultOf(await issueEnrolmentToken(stores, ADMIN, valueOf(parseInput(newEnrolmentTokenSchema, {})))),
  executeRegistryRequest: async () => {
    const key = newDeviceKey('c');
    const request = parseRegistryRequest(
      JSON.stringify({
        kind: 'key',
        id: seededBytes(16).toString('base64url'),
        received_ms: Date.now(),
        device: 'dev-1',
        signed_by: 'b',
        not_before_ms: null,
        not_after_ms: null,
        key: { ...newKeyMembers(key), id: key.id, thumbprint: key.thumbprint },
      }),
    );
    assert.ok(request);
    assert.equal((await executeRegistryRequest(stores, request)).state, 'done');
  },
  importZones: async () => {
    const zones = parseZoneCollection(ZONE, { fileName: 'zones' });
    assert.ok(zones.ok);
    resultOf(await importZones(stores, ADMIN, zones.value));
  },
  writeImportBatch: async () => {
    const choice = { tokens: { 'dev-9': 'te_one' }, expiresAt: new Date(Date.now() + 60_000).toISOString() };
    resultOf(await writeImportBatch(stores, ADMIN, [device({ device: 'dev-9' })], choice));
  },
  auditDeviceExport: async () => valueOf(await auditDeviceExport(stores, ADMIN, 'csv')),
  readAudit: async () => valueOf(await readAudit(stores, ADMIN, { limit: 1 })),
  addGateway: async () => {
    gatewayToken = valueOf(await addGateway(stores, ADMIN, { id: 'barn' })).token;
  },
  enrolGateway: async () => valueOf(await enrolGateway(stores, { token: gatewayToken, secret: 'secret' }, null)),
  adoptSensor: async () => {
    const inventory = { sensors: [heardSensor('probe')], topics: [] };
    await syncGateway(stores, 'barn', { revision: null, status: HEALTHY_STATUS, inventory });
    resultOf(await adoptSensor(stores, ADMIN, 'barn', { sensor: 'probe' }));
  },
  ignoreSensors: async () => {
    const inventory = { sensors: [heardSensor('probe'), heardSensor('neighbour')], topics: [] };
    await syncGateway(stores, 'barn', { revision: null, status: HEALTHY_STATUS, inventory });
    valueOf(await ignoreSensors(stores, ADMIN, 'barn', { sensors: ['neighbour'], ignored: true }));
  },
  registerGatewayKeys: async () => {
    const keys = [{ device: 'probe', ...newKey('1'), api_key: generateApiKey().text }];
    resultOf(await registerGatewayKeys(stores, gatewayActor('barn', null), 'barn', { keys }));
  },
  setGatewayTrust: async () => resultOf(await setGatewayTrust(stores, ADMIN, 'barn', true)),
  revokeGateway: async () => resultOf(await revokeGateway(stores, ADMIN, 'barn')),
  addPlace: async () => resultOf(await addPlace(stores, ADMIN, { name: 'Norcia', lat: 42.79, lon: 13.09 })),
  changePlace: async () => resultOf(await changePlace(stores, ADMIN, 'norcia', { name: 'Nursia', lat: 42.8, lon: 13 })),
  deletePlace: async () => resultOf(await deletePlace(stores, ADMIN, 'norcia')),
  changePageSettings: async () => void valueOf(await changePageSettings(stores, ADMIN, { name: 'Norcia' })),
  setMonitors: async () => void valueOf(await setMonitors(stores, ADMIN, 'sensors')),
  setPremises: async () => void valueOf(await setPremises(stores, ADMIN, { name: 'Farmacia', address: 'Norcia' })),
  reviewReport: async () => {
    const { rows } = await stores.database.query<{ id: string }>('SELECT id FROM devices LIMIT 1');
    const devices = rows.map(({ id }) => ({ id, metrics: [], digest: '0'.repeat(64) }));
    valueOf(await reviewReport(stores, ADMIN, { from: '2026-01-01', to: '2026-01-31', time_zone: 'UTC', devices }));
  },
  setDataCentres: async () => {
    const centre = {
      name: 'Example',
      url: 'https://fdsn.example.org',
      stations: true,
      catalogue: true,
      seedlink: null,
    };
    valueOf(await setDataCentres(stores, ADMIN, [centre]));
  },
  changeTrackRecordSettings: async () => void valueOf(await changeTrackRecordSettings(stores, ADMIN, { public: true })),
  setStreetMap: async () => {
    const map = { url: 'https://tiles.example.org/{z}/{x}/{y}.png', attribution: 'Example', attribution_url: null };
    valueOf(await setStreetMap(stores, ADMIN, { kind: 'raster', max_zoom: 19, ...map }));
  },
  saveSite: async () => resultOf(await saveSite(stores, ADMIN, { id: 'depot', name: 'Depot' })),
  deleteZone: async () => resultOf(await deleteZone(stores, ADMIN, 'harbour')),
  applyRules: async () => resultOf(await applyRules(stores, ADMIN, [thresholdRule()])),
  setRuleEnabled: async () => {
    for (const enabled of [false, true]) resultOf(await setRuleEnabled(stores, ADMIN, 'strong-motion', { enabled }));
  },
  setLimit: async () => resultOf(await setLimit(stores, ADMIN, { metric: 'depth', device: 'dev-1', above: 3 })),
  muteRule: async () => resultOf(await muteRule(stores, ADMIN, 'strong-motion', { for_s: 60 })),
  unmuteRule: async () => resultOf(await unmuteRule(stores, ADMIN, 'strong-motion')),
  acknowledgeAlert: async () => {
    alertId = (await new AlertLog(stores.redis).append(transitionRequest('raised', 1), FENCE))?.alert_id ?? '';
    await storeAlerts();
    valueOf(await acknowledgeAlert(stores, ADMIN, alertId, { note: 'On my way.' }));
    await storeAlerts();
  },
  unacknowledgeAlert: async () => {
    valueOf(await unacknowledgeAlert(stores, ADMIN, alertId));
    await storeAlerts();
  },
  acknowledgeOutage: async () => {
    outageId = await seedOutage(stores, 'dev-1', 'harbour');
    valueOf(await acknowledgeOutage(stores, ADMIN, outageId, {}));
  },
  unacknowledgeOutage: async () => valueOf(await unacknowledgeOutage(stores, ADMIN, outageId)),
  addComment: async () => valueOf(await addComment(stores, ADMIN, alertId, { text: 'The road is closed.' })),
  setAlertCause: async () => {
    valueOf(await setAlertCause(stores, ADMIN, alertId, 'Lorry'));
  },
  cancelAlert: async () => {
    valueOf(await cancelAlert(stores, ADMIN, alertId, {}));
    await storeAlerts();
  },
  deleteRule: async () => resultOf(await deleteRule(stores, ADMIN, 'strong-motion')),
  blockNetwork: async () =>
    resultOf(await blockNetwork(stores, ADMIN, valueOf(parseIpBlockInput({ network: '192.0.2.7' })))),
  unblockNetwork: async () => resultOf(await unblockNetwork(stores, ADMIN, valueOf(parseBlockedNetwork('192.0.2.7')))),
  adoptDemo: async () => {
    const rules = [thresholdRule({ id: 'demo' })];
    resultOf(await applyRules(stores, { ...ADMIN, name: 'operator:start' }, rules));
    resultOf(await adoptDemo(stores, ADMIN, { devices: [], rules }));
  },
  installDemo: async () =>
    resultOf(await installDemo(stores, ADMIN, { devices: [deviceRegistration('sim-1')], rules: [] })),
  removeDemo: async () => valueOf(await removeDemo(stores, ADMIN)),
  dropPartition: async () => {
    const old = { name: 'readings_p20200101', table: 'readings', endMs: 0, bytes: 0, rows: 0 } as const;
    valueOf(await dropPartition(stores, ADMIN, old));
  },
  setChunksEnabled: async () => valueOf(await setChunksEnabled(stores, ADMIN, false)),
  changeDevices: async () =>
    resultOf(await changeDevices(stores, ADMIN, ['dev-1'], { action: 'update', site: 'annex' })),
  replaceHardware: async () => resultOf(await replaceHardware(stores, ADMIN, 'dev-1')),
  reissueEnrolmentToken: async () => resultOf(await reissueEnrolmentToken(stores, ADMIN, 'dev-1', 60)),
  retireDevice: async () => resultOf(await retireDevice(stores, ADMIN, 'dev-1')),
  eraseDevice: async () => {
    resultOf(await registerDevices(stores, ADMIN, [deviceRegistration('test-board')]));
    resultOf(await eraseDevice(stores, ADMIN, 'test-board', { reason: 'A test' }));
  },
  addAccount: async () =>
    valueOf(await addAccount(people, ADMIN, valueOf(parseInput(newAccountSchema, { handle: 'maria', zones: null })))),
  changeAccount: async () => valueOf(await changeAccount(people, ADMIN, 'maria', { role: 'operator' })),
  createSignInLink: async () => {
    signInCode = valueOf(await createSignInLink(people, ADMIN, 'maria')).code;
  },
  signInByLink: async () => valueOf(await signInByLink(people, signInCode, SOURCE)),
  setOwnPassword: async () => {
    valueOf(await setOwnPassword(people, MARIA, { password: PASSWORD }, undefined));
  },
  signInByPassword: async () => valueOf(await signInByPassword(people, { name: 'maria', password: PASSWORD }, SOURCE)),
  addToken: async () => {
    const input = valueOf(parseInput(newApiTokenSchema, { name: 'export', account: 'maria' }));
    tokenId = valueOf(await addToken(people, ADMIN, input)).token.id;
  },
  revokeToken: async () => valueOf(await revokeToken(people, ADMIN, tokenId)),
  beginTwoFactorSetup: async () => {
    authenticator = new Authenticator(valueOf(await beginTwoFactorSetup(people, MARIA)).secret);
  },
  enableSecondFactor: async () => valueOf(await enableSecondFactor(people, MARIA, ...takeCode())),
  signInByTwoFactorCode: async () => {
    const { rows } = await stores.database.query<{ id: string }>(`SELECT id FROM accounts WHERE handle = 'maria'`);
    const half = { account: rows[0]?.id ?? '', by: 'password' } as const;
    const [code, nowMs] = takeCode();
    valueOf(await signInByTwoFactorCode(people, half, code, SOURCE, nowMs));
  },
  renewRecoveryCodes: async () => {
    recoveryCodes = valueOf(await renewRecoveryCodes(people, MARIA, ...takeCode()));
  },
  disableSecondFactor: async () =>
    valueOf(await disableSecondFactor(people, MARIA, recoveryCodes[0] ?? '', Date.now())),
  addInvitation: async () => {
    invitation = valueOf(await addInvitation(people, ADMIN, { role: 'viewer', zones: null }));
  },
  signUp: async () => {
    const person = { handle: 'guest', password: PASSWORD };
    valueOf(await signUp(people, person, invitation?.code, SOURCE));
  },
  withdrawInvitation: async () => {
    const { id } = valueOf(await addInvitation(people, ADMIN, { role: 'viewer', zones: null })).invitation;
    valueOf(await withdrawInvitation(people, ADMIN, id));
  },
  signInByIdentity: async () => {
    const identity = { issuer: 'https://id.example.org', subject: '1', email: undefined, name: 'Ana' };
    valueOf(await signInByIdentity(people, identity, { address: SOURCE.address, maySignUp: true }));
  },
  linkOwnIdentity: async () => {
    const identity = { issuer: 'https://id.example.org', subject: '2', email: undefined, name: undefined };
    valueOf(await linkOwnIdentity(people, MARIA, identity));
  },
  unlinkOwnIdentity: async () =>
    valueOf(await unlinkOwnIdentity(people, MARIA, { session: undefined, current: PASSWORD })),
  changeOwnEmail: async () =>
    valueOf(await changeOwnEmail(people, MARIA, 'new@example.org', { session: undefined, current: PASSWORD })),
  confirmOwnEmail: async () => {
    const code = makeEmailCode(people.keyRing, valueOf(await findOwnAccount(people, MARIA)).id, 'new@example.org', 0);
    const expiresMs = 3 * 86_400_000;
    assert.equal((await confirmOwnEmail(people, MARIA, code, expiresMs)).ok, false);
    valueOf(await confirmOwnEmail(people, MARIA, code, expiresMs - 1));
  },
  startReadingsExport: async () => {
    const plan = await planReadingsExport(stores, ADMIN, readingsExportSchema.parse({ from: '2020-01-01' }));
    valueOf(await startReadingsExport(stores, ADMIN, valueOf(plan)));
  },
  exportRequests: async () => void valueOf(await exportRequests(stores, ADMIN, {})),
  blockClient: async () => {
    visitorBlockId = valueOf(await blockClient(stores, ADMIN, { whom: '192.0.2.7', reason: null, for_s: 60 })).id;
  },
  unblockClient: async () => valueOf(await unblockClient(stores, ADMIN, visitorBlockId)),
  blockAbusiveClients: async () => {
    await keepRequests(stores, { address: VISITOR, status: 404, refused: true, times: 100 });
    const limits = { refused: 9, missing: 9, probes: 9, wrongPasswords: 9, accounts: 9 };
    const terms = { firstMs: 60_000, longestMs: 60_000, quietMs: 60_000 };
    assert.equal(valueOf(await blockAbusiveClients(stores, { limits, terms }, Date.now())), 1);
  },
  liftAutomaticBlocks: async () => valueOf(await liftAutomaticBlocks(stores, MARIA, VISITOR)),
  recordSignInCountries: async () => {
    const server = { kind: 'email', id: 'postbox', name: 'Mail', host: 'smtp.example.org', from: 'alerts@example.org' };
    valueOf(await addChannel(people, ADMIN, valueOf(parseInput(newChannelSchema, server))));
    for (const country of ['MX', 'GT']) {
      await keepRequests(stores, { who: 'operator:maria', country });
      valueOf(await recordSignInCountries(stores, Date.now()));
      await stores.database.query('DELETE FROM api_visits');
    }
    await stores.database.query('DELETE FROM deliveries');
  },
  endAccountSessions: async () => valueOf(await endAccountSessions(stores, ADMIN, 'guest')),
  resealSecrets: async () => valueOf(await resealSecrets(people, ADMIN)),
  endSessions: async () => {
    valueOf(await endSessions(people, MARIA, 'all'));
  },
  addChannel: async () => {
    const channel = { kind: 'webhook', name: 'Siren', url: 'https://siren.example.org/hook' };
    valueOf(await addChannel(people, ADMIN, valueOf(parseInput(newChannelSchema, channel))));
  },
  changeChannel: async () => valueOf(await changeChannel(people, ADMIN, 'siren', { name: 'The siren' })),
  rotateWebhookSecret: async () => valueOf(await rotateWebhookSecret(people, ADMIN, 'siren', 60)),
  sendTestNotification: async () => {
    deliveryId = valueOf(await sendTestNotification(people, ADMIN, 'siren')).delivery;
  },
  resendDelivery: async () => {
    await stores.database.query(`UPDATE deliveries SET state = 'failed'`);
    valueOf(await resendDelivery(people, ADMIN, deliveryId));
  },
  sendInvitationEmail: async () => {
    const server = { kind: 'email', name: 'Mail', host: 'smtp.example.org', from: 'alerts@example.org' };
    valueOf(await addChannel(people, ADMIN, valueOf(parseInput(newChannelSchema, server))));
    valueOf(await changeAccount(people, ADMIN, 'maria', { email: 'maria@example.org' }));
    valueOf(await sendInvitationEmail(people, ADMIN, 'maria'));
  },
  sendPasswordResetEmail: async () => {
    await stores.database.query('DELETE FROM deliveries');
    await sendPasswordResetEmail(people, 'maria@example.org');
  },
  saveReportSchedule: async () => {
    valueOf(await addAccount(people, ADMIN, newAccountSchema.parse({ handle: 'ana', role: 'admin', zones: null })));
    const schedule = { devices: [], tags: [], channel: 'mail', recipients: ['ana@example.org'] };
    scheduleId = valueOf(
      await saveReportSchedule({ redis: stores.redis, ...people }, ADMIN, { ...schedule, period: 'weekly' }),
    ).id;
  },
  sendReportNow: async () =>
    valueOf(await sendReportNow({ redis: stores.redis, ...people }, ADMIN, scheduleId, new AbortController().signal)),
  deleteReportSchedule: async () => valueOf(await deleteReportSchedule(people, ADMIN, scheduleId)),
  startDrill: async () => {
    const drill = { name: 'Drill', to: { people: ['maria'] }, channels: ['mail'], time_zone: 'UTC', at_night: true };
    drillId = valueOf(await startDrill(people, ADMIN, valueOf(parseInput(newDrillSchema, drill)))).id;
  },
  confirmDrillReceipt: async () => {
    const { rows } = await stores.database.query<{ id: string }>(`SELECT id FROM deliveries WHERE purpose = 'drill'`);
    valueOf(await confirmDrillReceipt(people, createDrillReceiptToken(people.keyRing, rows[0]?.id ?? ''), null));
  },
  endDrill: async () => valueOf(await endDrill(people, ADMIN, drillId)),
  startPublicDrill: async () => {
    await stores.database.query(
      `INSERT INTO devices (id, registry_version, position) VALUES ('drill', 1, 'POINT(9 45)')`,
    );
    valueOf(await startPublicDrill(stores, ADMIN, { at_night: true }));
  },
  endPublicDrill: async () => {
    valueOf(await endPublicDrill(stores, ADMIN));
    await storeAlerts();
  },
  requestEmailSubscription: async () => {
    const place = { place: 'Ometepec', position: { type: 'Point', coordinates: [-98.41, 16.69] }, radius_km: 50 };
    const input = { email: 'eva@example.org', time_zone: 'UTC', ...place };
    valueOf(await requestEmailSubscription(people, valueOf(parseInput(newEmailSubscriptionSchema, input)), null));
    const { rows } = await stores.database.query<{ id: string }>('SELECT id FROM subscribers');
    subscription = createSubscriberToken(people.keyRing, rows[0]?.id ?? '');
  },
  confirmSubscription: async () => valueOf(await confirmSubscription(people, subscription, null)),
  endSubscription: async () => valueOf(await endSubscription(people, subscription, null)),
  removePushSubscribers: async () => {
    await stores.database.query(`INSERT INTO resident_push_subscribers VALUES ('phone', '', '{}')`);
    valueOf(await removePushSubscribers(stores, ADMIN));
  },
  removeEmailSubscribers: async () => {
    await CHANGES['requestEmailSubscription']?.();
    valueOf(await removeEmailSubscribers(people, ADMIN, null));
  },
  addRoute: async () => {
    const route = { name: 'Everybody', channels: ['siren'] };
    valueOf(await addRoute(people, ADMIN, valueOf(parseInput(newRouteSchema, route))));
  },
  changeRoute: async () => valueOf(await changeRoute(people, ADMIN, 'everybody', { disabled: true })),
  setRouteEmailsEnabled: async () => {
    const { rows } = await stores.database.query<{ id: string }>(`SELECT id FROM accounts WHERE handle = 'maria'`);
    const token = createOptOutToken(people.keyRing, 'everybody', rows[0]?.id ?? '', null);
    valueOf(await setRouteEmailsEnabled(people, token, false, null));
  },
  removeRoute: async () => valueOf(await removeRoute(people, ADMIN, 'everybody')),
  removeChannel: async () => valueOf(await removeChannel(people, ADMIN, 'siren')),
  addPushTarget: async () => {
    const keys = { p256dh: 'B'.repeat(87), auth: 'a'.repeat(22) };
    const target = { endpoint: 'https://push.example.org/1', keys, label: 'Phone' };
    pushId = valueOf(await addPushTarget(people, MARIA, target)).id;
  },
  addOwnPhone: async () => {
    valueOf(
      await addOwnPhone(people, MARIA, {
        app: 'ntfy',
        name: 'Phone',
        url: 'https://ntfy.example.org/maria',
        time_zone: 'UTC',
      }),
    );
  },
  allowAddress: async () => valueOf(await allowAddress(stores, ADMIN, NTFY, { supervisor: SUPERVISOR, networks: [] })),
  withdrawAddress: async () => valueOf(await withdrawAddress(stores, ADMIN, NTFY)),
  setLanHost: async () => {
    await using folder = await openScratchFolder(tmpdir(), 'lan-');
    valueOf(await setLanHost(stores, ADMIN, null, { ...SUPERVISOR, dataFolder: folder.path, lanHost: 'pi' }));
  },
  removePushTarget: async () => valueOf(await removePushTarget(people, MARIA, pushId)),
  openProbeIdentity: async () => {
    await openProbeIdentity(people);
  },
};

/** Who does what by itself. */
const OTHER_ACTORS: Readonly<Record<string, readonly [name: string, via: string]>> = {
  enrolGateway: ['gateway:barn', 'api'],
  registerGatewayKeys: ['gateway:barn', 'api'],
  executeRegistryRequest: ['device:dev-1', 'worker'],
  signInByLink: ['operator:maria', 'api'],
  setOwnPassword: ['operator:maria', 'api'],
  signInByPassword: ['operator:maria', 'api'],
  endSessions: ['operator:maria', 'api'],
  sendPasswordResetEmail: ['system', 'worker'],
  startRollout: ['system', 'worker'],
  blockAbusiveClients: ['system', 'worker'],
  recordSignInCountries: ['system', 'worker'],
  liftAutomaticBlocks: ['operator:maria', 'api'],
  requestEmailSubscription: ['system', 'api'],
  confirmSubscription: ['system', 'api'],
  endSubscription: ['system', 'api'],
  confirmDrillReceipt: ['operator:maria', 'api'],
  setRouteEmailsEnabled: ['operator:maria', 'api'],
  openProbeIdentity: ['system', 'worker'],
  addPushTarget: ['operator:maria', 'api'],
  addOwnPhone: ['operator:maria', 'api'],
  removePushTarget: ['operator:maria', 'api'],
  beginTwoFactorSetup: ['operator:maria', 'api'],
  enableSecondFactor: ['operator:maria', 'api'],
  signInByTwoFactorCode: ['operator:maria', 'api'],
  renewRecoveryCodes: ['operator:maria', 'api'],
  disableSecondFactor: ['operator:maria', 'api'],
  linkOwnIdentity: ['operator:maria', 'api'],
  unlinkOwnIdentity: ['operator:maria', 'api'],
  changeOwnEmail: ['operator:maria', 'api'],
  confirmOwnEmail: ['operator:maria', 'api'],
  signUp: ['operator:guest', 'api'],
  signInByIdentity: ['operator:provider', 'api'],
};

/** Beside them in the same files. */
const ONLY_READ = [
  'areSeismicRulesUnedited',
  'wantsDemoEarthquakes',
  'findLabelledMetrics',
  'loadSensorLabels',
  'previewAcknowledgeLink',
  'showLinkedAlert',
  'countActiveSessions',
  'checkLimit',
  'authenticateGateway',
  'syncGateway',
  ...[
    'countActiveAlertsOfRule',
    'clearFirstSeenUnit',
    'listActiveAlerts',
    'listOldPartitions',
    'listOwnPushSubscriptions',
    'loadComments',
  ],
  ...['canSendAccountEmail', 'checkRegistration', 'checkRules', 'findDelivery', 'previewInvitation'],
  'countEmailSubscribers',
  'countPushSubscribers',
  'listFirmwareImages',
  'loadStreetMap',
  'loadAllowedAddresses',
  'actAsPhoneOwner',
  'loadCatalogueEvents',
  'loadDataCentres',
  'hasSealedSecrets',
  'loadTrackRecordState',
  'publishPageSettings',
  ...['planReadingsExport', 'exportWaveforms', 'hasWaveforms'],
  ...['listAudit', 'listClientBlocks', 'listDeliveries', 'listInvitations', 'listOpenSessions', 'listRequests'],
  ...['listReviews', 'loadPremises'],
  ...['listSessions', 'loadClientBlocks'],
  'loadArchiveUsage',
  'loadChunksEnabled',
  'loadMinuteDroppingEnabled',
  'loadMonitors',
  'loadPackingEnabled',
  'loadPushTargets',
  'previewDemoRemoval',
  'previewErasure',
  'trackWatchedValues',
  'loadDisplayUnits',
  'loadValueUnits',
];
/** Goes on with what was written down when it began; a theft is: see tests/integration/api/sessions.test.ts. */
const GOES_ON = ['findPermissionsByActorName', 'findSessionPermissions', 'findTokenPermissions', 'refreshSession'];
/** The platform creates its keys, packs and archives closed days, fits the demo to its use and accounts to their routes, and grades its alerts by itself: nobody makes these changes. */
const AUTOMATIC = [
  'setDemoStationsRetired',
  'followDevices',
  'saveOrigins',
  'saveSentLabels',
  'writeSentLabels',
  'saveDescriptions',
  'writeDescriptions',
  'loadConfigKey',
  'loadPushKey',
  'syncPushKey',
  'queueDueReports',
  'storeCatalogueProblem',
  'storeCatalogueUpdate',
  'recheckFalseAlerts',
  'updateTrackRecord',
  'packClosedDays',
  'archiveClosedDays',
  'deleteUnusedObjects',
];
/** These write only through a function in `CHANGES`. */
const WRAPPERS = [
  'acknowledgeByLink',
  'answerAlert',
  'changeRegistryAndWarn',
  'changeRollouts',
  'importZoneFile',
  'saveRule',
  'saveLimit',
];
const WRITES =
  /\b(changeRegistry(AndWarn)?|changeWithAudit|changeRollouts|inTransaction|inDropTransaction|appendByOperator|answerAlert)\(/;

test('every function that changes something is in the list below', () => {
  const files = readdirSync('control', { recursive: true, encoding: 'utf8' })
    .filter((name) => /\/.*\.ts$/.test(name))
    .map((name) => readFileSync(`control/${name}`, 'utf8'));
  const found = files
    .filter((source) => WRITES.test(source))
    .flatMap((source) => [...source.matchAll(/^export async function (\w+)(?:<.*?>)?\((?!\s*client: PoolClient)/gm)])
    .map(([, name = '']) => name);
  assert.deepEqual(found.sort(), [...Object.keys(CHANGES), ...ONLY_READ, ...GOES_ON, ...AUTOMATIC, ...WRAPPERS].sort());
  // Whoever has the database itself writes nothing: a change goes through one of the functions above.
  for (const source of files)
    assert.doesNotMatch(source, /database\.query[^;]*\b(INSERT INTO|UPDATE \w+ SET|DELETE FROM)\b/);
});

test('every change is written down, with who made it', async () => {
  for (const [name, change] of Object.entries(CHANGES)) {
    const newest = async () => valueOf(await listAudit(stores, ADMIN, { limit: 1 }))[0];
    const last = (await newest())?.seq ?? 0;
    await change();
    const entry = await newest();
    assert.ok(entry !== undefined && entry.seq > last, `${name} leaves no entry in the audit`);
    const [actor, via] = OTHER_ACTORS[name] ?? [ADMIN.name, ADMIN.via];
    assert.deepEqual([entry.actor, entry.via], [actor, via], name);
    assert.ok(entry.before !== null || entry.after !== null, `${name} does not say what it changed`);
  }
});

async function storeAlerts(): Promise<void> {
  await stores.redis.xgroup('CREATE', redisKeys.alerts, consumerGroups.storeAlerts, '0').catch(() => undefined);
  const connections = { reader: stores.openRedis('test-alerts'), redis: stores.redis };
  const loop = new StoreAlertsLoop(connections, new AlertStore(stores.database), unheardObservers());
  for (let pass = 0; pass < 2; pass += 1) await loop.pass(TOKEN);
}
