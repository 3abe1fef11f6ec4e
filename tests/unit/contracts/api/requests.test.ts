import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  acknowledgeAlertSchema,
  addCommentSchema,
  dailyAlertCountsQuerySchema,
  alertsQuerySchema,
  cancelAlertSchema,
  alertCauseSchema,
} from '../../../../contracts/api/alerts.ts';
import { auditQuerySchema } from '../../../../contracts/api/audit.ts';
import {
  addEnrolmentTokenSchema,
  addDeviceKeySchema,
  unitCorrectionRequestSchema,
  rotateApiKeySchema,
} from '../../../../contracts/api/credentials.ts';
import { exportQuerySchema, MAX_IMPORT_BODY_BYTES, startImportSchema } from '../../../../contracts/api/device-files.ts';
import {
  deviceActivityQuerySchema,
  addDeviceSchema,
  updateDeviceSchema,
  devicesQuerySchema,
  readingsQuerySchema,
} from '../../../../contracts/api/devices.ts';
import { acknowledgeDrillSchema } from '../../../../contracts/api/drills.ts';
import { startBacktestSchema } from '../../../../contracts/api/jobs.ts';
import {
  updateRouteSchema,
  deliveriesQuerySchema,
  accountRecoveryRequestSchema,
  rotateSecretSchema,
} from '../../../../contracts/api/notifications.ts';
import { sendPackSchema } from '../../../../contracts/api/packs.ts';
import {
  singleLineSchema,
  pageQuerySchema,
  geoJsonPointSchema,
  repeatableQueryParam,
} from '../../../../contracts/api/common.ts';
import { subscriptionTokenSchema } from '../../../../contracts/api/public.ts';
import {
  newClientBlockSchema,
  requestLogExportQuerySchema,
  requestLogQuerySchema,
  securityEventQuerySchema,
} from '../../../../contracts/api/security.ts';
import {
  addInvitationSchema,
  updateProfileSchema,
  changePasswordSchema,
  twoFactorCodeSchema,
  signUpSchema,
  refreshSessionSchema,
  signInSchema,
} from '../../../../contracts/api/sessions.ts';
import { statisticsQuerySchema } from '../../../../contracts/api/statistics.ts';
import { saveZoneSchema, importZonesSchema, ruleEnabledSchema } from '../../../../contracts/api/zones-and-rules.ts';
import { capStatusSchema } from '../../../../core/alerts/alert.ts';
import { testSchemas } from '../../../support/schema-cases.ts';

const AT = '2026-11-21T09:11:14Z';
const LATER = '2026-11-21T12:00:00+01:00';
const UUID = '3f0c6b1e-0000-8000-8000-000000000000';
const point = { type: 'Point', coordinates: [180, -90] };
const password = 'twelve chars';
const PAGE = { limit: 100 };
const BASE64 = 'aWQK';

testSchemas({
  'a page': {
    schema: pageQuerySchema,
    taken: [
      [{}, PAGE],
      [{ limit: '1' }, { limit: 1 }],
      [
        { limit: '2000', after: 'a'.repeat(500) },
        { limit: 2000, after: 'a'.repeat(500) },
      ],
    ],
    refused: [{ limit: '0' }, { limit: '2001' }, { limit: '1.5' }, { after: 'a'.repeat(501) }],
  },
  alerts: {
    schema: alertsQuerySchema,
    taken: [
      [
        { acknowledged: 'true', status: 'Test' },
        { ...PAGE, acknowledged: true, status: ['Test'] },
      ],
      [
        { status: ['Actual', 'Test'], severity: ['Minor'] },
        { ...PAGE, status: ['Actual', 'Test'], severity: ['Minor'] },
      ],
      [
        { state: 'active', zone: 'a', rule: 'b', device: 'c', from: AT, to: LATER, text: ' quake ' },
        { ...PAGE, state: 'active', zone: 'a', rule: 'b', device: 'c', from: AT, to: LATER, text: 'quake' },
      ],
    ],
    refused: [{ state: 'over' }, { acknowledged: 'perhaps' }, { from: '2026-11-21' }, { text: 'x'.repeat(101) }],
  },
  'days with alerts': {
    schema: dailyAlertCountsQuerySchema,
    taken: [
      [{ limit: 5, after: 'x' }, { time_zone: 'UTC' }],
      [
        { rule: 'b', time_zone: 'Europe/Paris' },
        { rule: 'b', time_zone: 'Europe/Paris' },
      ],
    ],
    refused: [{ time_zone: 'z'.repeat(65) }, { state: 'over' }],
  },
  'an acknowledgement': {
    schema: acknowledgeAlertSchema,
    taken: [[{}], [{ until: AT, note: 'n'.repeat(200) }]],
    refused: [{ until: 'soon' }, { note: '' }, { note: 'n'.repeat(201) }, { by: 'ana' }],
  },
  'a comment': {
    schema: addCommentSchema,
    taken: [[{ text: 'x'.repeat(2000) }]],
    refused: [{}, { text: 'x'.repeat(2001) }, { text: 'x', by: 'ana' }],
  },
  'the cause of an alert': {
    schema: alertCauseSchema,
    taken: [[{ text: null }], [{ text: 'A lorry' }]],
    refused: [{}, { text: '' }, { text: null, by: 'ana' }],
  },
  'a cancellation': {
    schema: cancelAlertSchema,
    taken: [[{ reason: 'A lorry' }]],
    refused: [{}, { reason: '' }, { reason: 'x', by: 'ana' }],
  },
  'the audit': {
    schema: auditQuerySchema,
    taken: [
      [{}, { limit: 100 }],
      [
        { limit: '500', after: 'x', actor: 'system', action: 'rule.change', subject: 'device:' },
        { limit: 500, after: 'x', actor: 'system', action: 'rule.change', subject: 'device:' },
      ],
    ],
    refused: [{ limit: '501' }, { limit: '0' }, { actor: 'x'.repeat(201) }],
  },
  'a key': {
    schema: addDeviceKeySchema,
    taken: [[{ key_id: '1', public_key: 'p' }], [{ key_id: '1', public_key: 'p', overlap_s: 31_622_400 }]],
    refused: [
      { key_id: '1' },
      { key_id: '1', public_key: 'p', overlap_s: 31_622_401 },
      { key_id: '1', public_key: 'p', overlap_s: -1 },
      { key_id: '1', public_key: 'p', more: 1 },
    ],
  },
  'an API key': {
    schema: rotateApiKeySchema,
    taken: [[{}, { overlap_s: 3600 }]],
    refused: [{ overlap_s: -1 }, { more: 1 }],
  },
  'an enrolment token': {
    schema: addEnrolmentTokenSchema,
    taken: [
      [{}, { class: 'fixed', site: null, owner: null, position: null, ttl_s: 3600 }],
      [{ device: 'a', class: 'mobile', site: 's', owner: 'o', position: point, ttl_s: 2_592_000 }],
    ],
    refused: [{ ttl_s: 0 }, { ttl_s: 2_592_001 }, { class: 'other' }, { more: 1 }],
  },
  'a corrected unit': {
    schema: unitCorrectionRequestSchema,
    taken: [[{ unit: null }], [{ unit: 'Cel' }], [{ unit: 'hPa' }, { unit: 'Pa' }]],
    refused: [{}, { unit: 'Celsius' }, { unit: 'u'.repeat(65) }, { unit: 'm', more: 1 }],
  },
  'an import of devices': {
    schema: startImportSchema,
    taken: [
      [
        { name: 'devices.csv', content: BASE64 },
        { name: 'devices.csv', content: BASE64, dry_run: false },
      ],
      [{ name: 'a', content: BASE64, dry_run: true }],
    ],
    refused: [
      { name: '', content: BASE64 },
      { name: 'a', content: 'id,name' },
      { name: 'a', content: BASE64, more: 1 },
    ],
  },
  'an export': {
    schema: exportQuerySchema,
    taken: [
      [{}, { format: 'csv', bom: false }],
      [
        { format: 'ndjson', bom: 'true' },
        { format: 'ndjson', bom: true },
      ],
    ],
    refused: [{ format: 'x' }],
  },
  devices: {
    schema: devicesQuerySchema,
    taken: [
      [{ retired: 'true' }, { ...PAGE, retired: true }],
      [
        { zone: 'a', tag: 'b', text: 'c', state: 'late', silent_since: AT },
        { ...PAGE, zone: 'a', tag: 'b', text: 'c', state: 'late', silent_since: AT },
      ],
    ],
    refused: [{ state: 'gone' }, { text: 'x'.repeat(101) }, { silent_since: 'noon' }],
  },
  activity: {
    schema: deviceActivityQuerySchema,
    taken: [[{ device: 'a' }, { device: ['a'] }], [{ device: ['a', 'b:c.d_e-f'] }]],
    refused: [{}, { device: '-a' }, { device: 'a b' }, { device: Array.from({ length: 101 }, () => 'a') }],
  },
  readings: {
    schema: readingsQuerySchema,
    taken: [
      [
        { from: AT, to: LATER, metric: 'x', after: 'y' },
        { from: AT, to: LATER, metric: ['x'], after: 'y' },
      ],
    ],
    refused: [{ from: AT }, { to: AT }, { from: AT, to: LATER, metric: 'm'.repeat(65) }],
  },
  'a new device': {
    schema: addDeviceSchema,
    taken: [
      [{ id: 'a'.repeat(128) }, { id: 'a'.repeat(128), class: 'fixed', key_id: '1' }],
      [
        {
          id: 'a',
          name: 'Gauge',
          status: 'Test',
          tags: ['river'],
          class: 'mobile',
          position: point,
          site: 'school',
          owner: null,
          public_key: 'p',
          key_id: 'k_-9',
        },
      ],
    ],
    refused: [
      ...['', '-a', 'a/b', 'a'.repeat(129)].map((id) => ({ id })),
      ...['', 'a b', 'k'.repeat(33)].map((key) => ({ id: 'a', key_id: key })),
      ...[['-x'], ['a b'], ['x'.repeat(65)]].map((tags) => ({ id: 'a', tags })),
      { id: 'a', class: 'other' },
      { id: 'a', more: 1 },
    ],
  },
  'a change of a device': {
    schema: updateDeviceSchema,
    taken: [[{}], [{ name: null, status: 'Exercise', tags: [], disabled: false, retired: false }]],
    refused: [{ retired: true }, { status: 'Draft' }, { id: 'a' }],
  },
  'an answer to a drill': {
    schema: acknowledgeDrillSchema,
    taken: [[{ receipt: 'r' }]],
    refused: [{}, { receipt: 'r', more: 1 }],
  },
  'a back-test': {
    schema: startBacktestSchema,
    taken: [[{ rule: { id: 'a' } }, { rule: { id: 'a' }, period: 'day' }]],
    refused: [{}, { rule: {}, period: 'year' }],
  },
  deliveries: {
    schema: deliveriesQuerySchema,
    taken: [
      [
        { alert: UUID, channel: 'a', route: 'b', drill: 'c', state: 'waiting' },
        { ...PAGE, alert: UUID, channel: 'a', route: 'b', drill: 'c', state: 'waiting' },
      ],
    ],
    refused: [{ alert: 'a' }, { state: 'lost' }, { channel: 'c'.repeat(65) }],
  },
  'a recovery': {
    schema: accountRecoveryRequestSchema,
    taken: [[{ email: ' Ana@Example.org ' }, { email: 'ana@example.org' }]],
    refused: [{}, { email: 'ana' }, { email: 'a@b', more: 1 }],
  },
  'another secret': {
    schema: rotateSecretSchema,
    taken: [[{}, { overlap_s: 86_400 }], [{ overlap_s: 0 }]],
    refused: [{ overlap_s: -1 }, { overlap_s: 2_592_001 }, { more: 1 }],
  },
  'a change of a route': {
    schema: updateRouteSchema,
    taken: [[{}], [{ disabled: true }]],
    refused: [{ route: {} }, { more: 1 }],
  },
  'a pack of a phone': {
    schema: sendPackSchema,
    taken: [[{ api_key: 'tt_a_b', envelope: 'aA0_-.b.c' }]],
    refused: ['a.b', 'a.b.c.d', '.b.c', 'a..c', 'a.b.', 'a b.c.d', 'a.b.c=', ' a.b.c'].map((envelope) => ({
      api_key: 'a',
      envelope,
    })),
  },
  'a link of a mail': {
    schema: subscriptionTokenSchema,
    taken: [[{ token: 't' }]],
    refused: [{}, { token: 't', more: 1 }],
  },
  requests: {
    schema: requestLogQuerySchema,
    taken: [
      [
        { address: '::1', who: 'token:a', route: 'none', country: 'MX', only: 'refused', from: AT, to: AT },
        { ...PAGE, address: '::1', who: 'token:a', route: 'none', country: 'MX', only: 'refused', from: AT, to: AT },
      ],
    ],
    refused: [{ country: 'mx' }, { country: 'MEX' }, { country: 'M' }, { only: 'all' }, { from: 'noon' }],
  },
  'an export of requests': {
    schema: requestLogExportQuerySchema,
    taken: [[{ limit: 5, after: 'x', country: 'MX' }, { country: 'MX' }]],
    refused: [{ country: 'mx' }],
  },
  'a block': {
    schema: newClientBlockSchema,
    taken: [
      [{ whom: 'MX' }, { whom: 'MX', reason: null, for_s: null }],
      [{ whom: '::/64', reason: 'r'.repeat(200), for_s: 0.5 }],
    ],
    refused: [
      { whom: 'M' },
      { whom: 'MX', reason: 'r'.repeat(201) },
      { whom: 'MX', reason: 'a\nb' },
      { whom: 'MX', for_s: 0 },
      { whom: 'MX', more: 1 },
    ],
  },
  'security events': {
    schema: securityEventQuerySchema,
    taken: [
      [
        { kind: 'key-revoked', address: '::1', device: 'a' },
        { ...PAGE, kind: 'key-revoked', address: '::1', device: 'a' },
      ],
    ],
    refused: [{ kind: 'Replay' }, { kind: '' }, { kind: 'k'.repeat(41) }, { kind: 'a b' }],
  },
  'signing in': {
    schema: signInSchema,
    taken: [
      [
        { method: 'password', email: 'a', password: 'b' },
        { method: 'password', client: 'script', email: 'a', password: 'b' },
      ],
      [{ method: 'link', client: 'browser', code: 'c' }],
      [{ method: 'code', client: 'script', challenge: 'c', code: '123456' }],
    ],
    refused: [
      { method: 'magic' },
      { method: 'password', email: '', password: 'b' },
      { method: 'password', email: 'a', password: '' },
      { method: 'password', email: 'a', password: 'b', code: 'c' },
      { method: 'link', code: '' },
      { method: 'link', code: 'c', email: 'a' },
      { method: 'link', code: 'c', client: 'phone' },
      { method: 'code', code: '123456' },
      { method: 'code', challenge: 'c', code: '1', email: 'a' },
    ],
  },
  'going on with a session': {
    schema: refreshSessionSchema,
    taken: [[{ secret: 's' }], [{ refresh_token: 'r' }]],
    refused: [{}, { secret: '' }, { refresh_token: '' }, { secret: 's', refresh_token: 'r' }],
  },
  'a change of oneself': {
    schema: updateProfileSchema,
    taken: [[{}], [{ name: 'Ana', language: null }]],
    refused: [{ name: '' }, { language: 'de' }, { role: 'admin' }],
  },
  'a code': {
    schema: twoFactorCodeSchema,
    taken: [[{ code: '123456' }]],
    refused: [{}, { code: '' }, { code: '1', more: 1 }],
  },
  'an invitation': {
    schema: addInvitationSchema,
    taken: [[{}, { role: 'viewer', zones: [] }], [{ role: 'admin', zones: null }]],
    refused: [{ role: 'owner' }, { zones: 'all' }, { more: 1 }],
  },
  joining: {
    schema: signUpSchema,
    taken: [
      [
        { handle: 'ana', password },
        { client: 'script', handle: 'ana', password },
      ],
    ],
    refused: [
      { handle: 'ana', password: 'eleven char' },
      { handle: 'Ana', password },
      { handle: 'ana', password, role: 'admin' },
    ],
  },
  'another password': {
    schema: changePasswordSchema,
    taken: [[{ password }], [{ current: 'x', password }]],
    refused: [{ password: 'eleven char' }, { current: '', password }, { password, more: 1 }],
  },
  statistics: {
    schema: statisticsQuerySchema,
    taken: [
      [
        { from: AT, to: LATER },
        { from: AT, to: LATER, time_zone: 'UTC' },
      ],
    ],
    refused: [{ from: LATER, to: AT }, { from: AT, to: AT }, { from: AT }],
  },
  'a zone': {
    schema: saveZoneSchema,
    taken: [
      [{ name: 'A', area: { type: 'Polygon', coordinates: [[[1, 2]]] } }],
      [{ name: 'A', area: { type: 'MultiPolygon', coordinates: [[[[1, 2]]]] } }],
    ],
    refused: [
      { name: '', area: { type: 'Polygon', coordinates: [] } },
      { name: 'A', area: { type: 'Polygon', coordinates: [[[[1, 2]]]] } },
      { name: 'A', area: { type: 'MultiPolygon', coordinates: [[[1, 2]]] } },
      { name: 'A', area: { type: 'Polygon', coordinates: [], more: 1 } },
      { name: 'A', area: { type: 'MultiPolygon', coordinates: [], more: 1 } },
      { name: 'A', area: { type: 'Polygon', coordinates: [] }, more: 1 },
    ],
  },
  'an import of zones': {
    schema: importZonesSchema,
    taken: [[{ name: 'a', content: BASE64 }], [{ name: 'a', content: BASE64, id_property: 'code' }]],
    refused: [
      { name: 'a', content: '{}' },
      { name: 'a', content: BASE64, id_property: '' },
      { name: 'a', content: BASE64, more: 1 },
    ],
  },
  'a switch of a rule': {
    schema: ruleEnabledSchema,
    taken: [[{ enabled: false }]],
    refused: [{}, { enabled: true, more: 1 }],
  },
  'a position': {
    schema: geoJsonPointSchema,
    taken: [[point], [{ type: 'Point', coordinates: [-180, 90] }]],
    refused: [[180.1, 0], [-180.1, 0], [0, 90.1], [0, -90.1], [0], [0, 0, 0]].map((coordinates) => ({
      type: 'Point',
      coordinates,
    })),
  },
});

test('a line has neither breaks nor spaces around it, and a member may be given several times', () => {
  const line = singleLineSchema(3);
  assert.equal(line.parse(' a b '), 'a b');
  for (const wrong of ['', '  ', 'abcd', 'a\tb', 'a\n\nb']) assert.equal(line.safeParse(wrong).success, false, wrong);
  const several = repeatableQueryParam(capStatusSchema, 2);
  assert.deepEqual([several.parse('Test'), several.parse(['Test', 'Actual'])], [['Test'], ['Test', 'Actual']]);
  assert.equal(several.safeParse(['Test', 'Test', 'Test']).success, false);
});

test('requests are taken with values as long as real ones', () => {
  for (const [schema, request] of [
    [signInSchema, { method: 'code', challenge: 'c'.repeat(80), code: '123456' }],
    [signUpSchema, { code: 'c'.repeat(43), handle: 'ana', password: 'correct horse battery' }],
    [addInvitationSchema, { zones: ['harbour'] }],
    [addEnrolmentTokenSchema, { class: 'fixed' }],
    [sendPackSchema, { api_key: 'key', envelope: 'header.payload.signature' }],
    [statisticsQuerySchema, { from: AT, to: LATER, time_zone: 'Europe/Budapest' }],
    [importZonesSchema, { name: 'zones.geojson', content: 'e30=' }],
  ] as const) {
    assert.ok(schema.safeParse(request).success, JSON.stringify(request));
  }
});

test('an import has room for a file of 8 MiB in base64', () => {
  assert.ok(MAX_IMPORT_BODY_BYTES > (8 * 2 ** 20 * 4) / 3);
});
