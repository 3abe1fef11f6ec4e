import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { z } from 'zod';
import {
  dailyAlertCountsSchema,
  alertDetailsSchema,
  alertsSchema,
  waveformsSchema,
} from '../../../../contracts/api/alerts.ts';
import { auditPageSchema } from '../../../../contracts/api/audit.ts';
import { coverageReportSchema } from '../../../../contracts/api/coverage.ts';
import {
  unitCorrectionResultSchema,
  deviceKeyRefSchema,
  issuedApiKeySchema,
  issuedEnrolmentTokenSchema,
} from '../../../../contracts/api/credentials.ts';
import {
  deviceActivitySchema,
  addDeviceResponseSchema,
  deviceClockSchema,
  deviceListResponseSchema,
  mapDevicesSchema,
  readingsResponseSchema,
  deviceRejectionsSchema,
} from '../../../../contracts/api/devices.ts';
import { acknowledgedDrillSchema, drillReportSchema, drillsSchema } from '../../../../contracts/api/drills.ts';
import { jobDetailsSchema, jobsSchema } from '../../../../contracts/api/jobs.ts';
import {
  addedPushSubscriptionSchema,
  deliveriesSchema,
  channelWithSecretSchema,
  userPushSettingsSchema,
  routePreviewSchema,
  routesSchema,
  channelTestResponseSchema,
} from '../../../../contracts/api/notifications.ts';
import { packIngestResultSchema } from '../../../../contracts/api/packs.ts';
import { demoQuakeSchema, systemStatusSchema, systemProblemsSchema } from '../../../../contracts/api/platform.ts';
import { apiProblemSchema } from '../../../../contracts/api/problems.ts';
import { probeStatusSchema } from '../../../../contracts/api/probe.ts';
import { confirmedSubscriptionSchema, publicStatusPageSchema } from '../../../../contracts/api/public.ts';
import {
  revokedSessionsSchema,
  securityEventPageSchema,
  loggedRequestsSchema,
  activeSessionsSchema,
  securitySummarySchema,
  clientBlocksSchema,
} from '../../../../contracts/api/security.ts';
import {
  accountsSchema,
  addInvitationResponseSchema,
  alertStreamTokenSchema,
  totpSecretSchema,
  invitationsSchema,
  currentUserSchema,
  recoveryCodesSchema,
  sessionSchema,
  sessionListSchema,
  signInLinkSchema,
  signInOptionsSchema,
} from '../../../../contracts/api/sessions.ts';
import { statisticsResponseSchema } from '../../../../contracts/api/statistics.ts';
import { createdApiTokenSchema, apiTokensSchema } from '../../../../contracts/api/tokens.ts';
import {
  deletedRuleSchema,
  deletedZoneSchema,
  savedZoneSchema,
  importedZonesSchema,
  mutedRuleSchema,
  placesSchema,
  ruleValidationResultSchema,
  rulesSchema,
  ruleTemplatesSchema,
  savedRuleSchema,
  zonesSchema,
} from '../../../../contracts/api/zones-and-rules.ts';
import { damageEach } from '../../../support/damaged-records.ts';

const AT = '2026-11-21T09:11:14Z';
const UUID = '3f0c6b1e-0000-8000-8000-000000000000';
const point = { type: 'Point', coordinates: [19.25, 47.5] };
const harbour = { id: 'harbour', name: 'The harbour' };
const gauge = { id: 'gauge-1', name: 'Gauge' };
const page = (item: object) => ({ items: [item], next: 'more' });

const agreement = { votes: 4, needed: 3, listening: 9, within_m: 50_000, took_s: 2.5 };
const wave = { origin: point, at: AT, depth_m: 10_000, error_m: 900, fast_m_s: 6500, slow_m_s: 3700 };
const alert = {
  id: UUID,
  version: 2,
  state: 'active',
  severity: 'Severe',
  status: 'Actual',
  headline: 'Flood',
  rule: { id: 'flood', kind: 'threshold', version: 3 },
  device: gauge,
  position: point,
  near: { name: 'Budapest', distance_m: 1200 },
  zones: [harbour],
  began_at: AT,
  raised_at: AT,
  updated_at: AT,
  ended_at: AT,
  acknowledged: { by: 'ana', at: AT, until: AT },
  cause: { text: 'A lorry', by: 'ana', at: AT },
  agreement,
  strongest: { device: gauge, value: 4.5, unit: 'm' },
  wave,
};
const reading = { device: 'gauge-1', metric: 'level', time_us: 1, value: 4.5 };
const transition = {
  version: 2,
  kind: 'updated',
  severity: 'Severe',
  at: AT,
  decided_at: AT,
  note: 'on our way',
  actor: { kind: 'operator', handle: 'ana' },
  acknowledges: true,
  evidence: { rule_version: 3, readings: [reading] },
};
const witness = {
  id: 'gauge-2',
  name: 'Gauge',
  position: point,
  distance_m: 800,
  vote: { order: 1, at: AT, peak: 0.5, unit: 'm/s2' },
  no_vote: { reason: 'silent', since: AT, behind_ms: 5 },
};
const device = {
  id: 'gauge-1',
  name: 'Gauge',
  state: 'online',
  heard_at: AT,
  position: point,
  class: 'fixed',
  status: 'Actual',
  zones: [harbour],
  tags: ['river'],
  behind_ms: 5,
  refused: 'key-expired',
  site: 'Depot',
  site_id: 'depot',
  late_by_s: 90,
};
const validity = { not_before: AT, not_after: AT, revoked_at: AT, created_at: AT };
const wholeDevice = {
  ...device,
  altitude_m: 120,
  site: 'school',
  owner: 'port',
  created_at: AT,
  retired_at: AT,
  availability: 0.99,
  keys: [{ id: '1', thumbprint: 't', ...validity }],
  api_keys: [{ id: 'a', ...validity }],
  metrics: [{ name: 'level', unit: 'm', at: AT, value: 4.5, stale: false, per_s: 1 }],
  rules: [{ id: 'flood', headline: 'Flood' }],
};
const drill = {
  id: 'd',
  name: 'Autumn',
  by: 'ana',
  time_zone: 'UTC',
  starts_at: AT,
  ends_at: AT,
  state: 'over',
  ended_by: UUID,
  channels: ['Mail'],
  people: 9,
  answered: 7,
  half_within_s: 40,
};
const job = {
  id: 'j',
  kind: 'rule-backtest',
  about: 'flood',
  by: 'ana',
  state: 'done',
  progress: 1,
  created_at: AT,
  started_at: AT,
  ended_at: AT,
  problem: 'no memory',
};
const toldAlert = {
  at: AT,
  ended_at: AT,
  device: 'gauge-1',
  severity: 'Severe',
  status: 'Actual',
  strongest: 4.5,
  unit: 'm',
  cause: 'A lorry',
  told_in_force: true,
};
const backtest = {
  kind: 'rule-backtest',
  from: AT,
  to: AT,
  shortened: false,
  readings: 9,
  devices: 2,
  version_in_force: 3,
  count: 1,
  count_in_force: 1,
  told: [toldAlert],
  no_longer_told: [toldAlert],
  peaks: [{ at: AT, value: 4.5 }],
};
const imported = {
  kind: 'device-import',
  devices: 2,
  mistake_count: 1,
  mistakes: [{ line: 2, column: 'lat', detail: 'why' }],
  ignored_columns: ['notes'],
  added: 1,
  changed: 1,
  tokens: [{ device: 'gauge-1', token: 'te_x' }],
  tokens_expire_at: AT,
};
const channel = {
  ...harbour,
  kind: 'email',
  version: 1,
  where: 'smtp.example.org',
  disabled: false,
  state: 'failing',

  zones: null,
  needs_review: false,
  health_notices: true,
  failing_since: AT,
  failure: 'no answer',
  last: { at: AT, failure: 'no answer' },
  recent: [true],
  half_within_s: 2,
  settings: {
    host: 'smtp.example.org',
    port: 587,
    security: 'starttls',
    user: 'ana',
    from: 'a@example.org',
    recipients: 2,
    preset: 'ntfy',
    contact: 'mailto:a@example.org',
    public_key: 'k',
    has_password: true,
    has_token: true,
  },
};
const schedule = { time_zone: 'UTC', windows: [{ days: ['mon'], from: '08:00', to: '17:00' }] };
const audience = { people: ['ana'], roles: ['operator'] };
const route = {
  id: 'night',
  version: 1,
  disabled: false,
  alerts: 3,
  without_mails: ['ben'],
  name: 'Night',
  min_severity: 'Severe',
  zones: ['harbour'],
  rules: ['flood'],
  kinds: ['threshold'],
  status: ['Actual'],
  schedule,
  time_zone: 'UTC',
  to: audience,
  channels: ['mail'],
  every_channel: true,
  summary_at: '08:00',
  storm: { after: 10, within_s: 60 },
  remind_every_s: 600,
  escalation: [{ after_s: 300, to: audience, channels: ['mail'] }],
};
/** Left out, they have a value that others know. */
const OF_ROUTE = [
  ...['name', 'min_severity', 'zones', 'rules', 'kinds', 'status', 'schedule', 'time_zone', 'to', 'people', 'roles'],
  ...['every_channel', 'summary_at', 'storm', 'remind_every_s', 'escalation', 'channels'],
];
const delivery = {
  id: UUID,
  purpose: 'alert',
  route: 'night',
  channel: { ...harbour, kind: 'push' },
  alert: { id: UUID, version: 1, kind: 'raised', severity: 'Severe', headline: 'Flood', status: 'Actual' },

  recipient: { handle: 'ana', name: 'Ana' },
  recipient_key: 'k',
  state: 'delivered',
  reason: 'busy',
  created_at: AT,
  attempts: [{ at: AT, took_ms: 5, failure: 'busy' }],
  due_at: AT,
  done_at: AT,
};
const place = { id: 'p', name: 'Budapest', position: point };
const from = { address: '192.0.2.1', country: 'HU', city: 'Budapest' };
const block = {
  id: UUID,
  address: '192.0.2.1',
  country: 'HU',
  who: 'token:a',
  reason: 'why',
  made_by: 'ana',
  created_at: AT,
  expires_at: AT,
};
const account = {
  id: 'a',
  handle: 'ana',
  name: 'Ana',
  email: 'ana@example.org',
  role: 'operator',
  zones: [harbour],
  pending_email: 'new@example.org',
  has_sso: true,
  language: 'es',
  disabled: false,
  has_second_factor: true,
  created_at: AT,
  last_seen_at: AT,
};
const invitation = { id: 'i', role: 'viewer', zones: [harbour], by: 'ana', created_at: AT, expires_at: AT };
const token = {
  id: 't',
  name: 'Siren',
  scopes: ['read'],
  zones: [harbour],
  account: 'ana',
  created_at: AT,
  expires_at: AT,
  used_at: AT,
};
const rule = {
  id: 'flood',
  version: 3,
  kind: 'threshold',
  headline: 'Flood',
  enabled: true,
  severity: 'Severe',
  status: 'Actual',
  changed_at: AT,
  definition: {},
};
const trouble = { since: AT };

/** An answer with all that it can have, and members that may be missing. */
const REPLIES: readonly (readonly [string, z.ZodType, object, (readonly string[])?])[] = [
  ['alerts', alertsSchema, page(alert)],
  ['days with alerts', dailyAlertCountsSchema, { items: [{ day: '2026-11-21', alerts: { Severe: 2 } }] }, ['Severe']],
  [
    'an alert',
    alertDetailsSchema,
    {
      ...alert,
      transitions: [transition],
      witnesses: [witness],
      delay: { devices: [gauge], s: 2 },
      comments: [{ id: 'c', by: 'ana', at: AT, text: 'A lorry' }],
    },
  ],
  [
    'waveforms',
    waveformsSchema,
    {
      complete: true,
      items: [
        {
          device: 'gauge-1',
          unit: 'm',
          whole: { from: AT, step_ms: 250, min: [1], max: [2] },
          near: { from: AT, step_ms: 10, traces: [{ metric: 'x', values: [1] }] },
        },
      ],
    },
  ],
  [
    'the audit',
    auditPageSchema,
    page({
      seq: 1,
      at: AT,
      actor: 'operator:ana',
      via: 'api',
      from: 'desk',
      role: 'admin',
      action: 'rule.change',
      subject: 'rule:flood',
      before: {},
      after: {},
    }),
  ],
  [
    'blind spots',
    coverageReportSchema,
    {
      rule: { id: 'quake', headline: 'Quake', k: 3, within_m: 50_000 },
      online: 9,
      soon_s: 10,
      area_km2: { soon: 1, late: 2, never: 3 },
      cell: [0.1, 0.1],
      cells: [{ lon: 19, lat: 47, s: 4 }],
      in_zones: true,
      shared_gateways: [{ id: 'school', devices: 3 }],
      coverage: { area_km2: { soon: 1, late: 2 }, cell: [0.1, 0.1], cells: [{ lon: 19, lat: 47, s: 4 }] },
      places: [{ ...gauge, position: point, warning: [{ from_km: 0, to_km: 25, min_s: 0, max_s: 2 }] }],
      repairs: [{ ...gauge, state: 'silent', position: point, gain_km2: { soon: 1, noticed: 2 } }],
      new_device: { position: point, gain_km2: { soon: 1, noticed: 2 } },
    },
  ],
  ['a key', deviceKeyRefSchema, { device: 'gauge-1', key_id: '1' }],
  ['an API key', issuedApiKeySchema, { device: 'gauge-1', api_key_id: 'a', api_key: 'tt_a_b', others_end_in_s: 5 }],
  ['an enrolment token', issuedEnrolmentTokenSchema, { token: 'te_a', device: 'gauge-1', expires_at: AT }],
  [
    'a corrected unit',
    unitCorrectionResultSchema,
    {
      device: 'gauge-1',
      metric: 'level',
      unit: 'm',
      unit_before: 'Cel',
      stored_before_is_now: 'level.before-1',
      is_back: false,
    },
  ],
  ['devices on a map', mapDevicesSchema, page({ ...gauge, state: 'late', heard_at: AT, position: point })],
  ['devices', deviceListResponseSchema, { ...page(device), counts: { online: 1, late: 2, silent: 3, disabled: 4 } }],
  [
    'a device that was added',
    addDeviceResponseSchema,
    { device: wholeDevice, api_key: 'tt_a_b', enrolment_token: 'te_a', enrolment_expires_at: AT },
  ],
  [
    'activity',
    deviceActivitySchema,
    { items: [{ device: 'gauge-1', measure: 'level', unit: 'm', from: AT, step_s: 5, peaks: [1] }] },
  ],
  [
    'readings',
    readingsResponseSchema,
    {
      from: AT,
      to: AT,
      resolution: 'raw',
      step_s: 5,
      next: 'more',
      series: [{ metric: 'level', unit: 'm', at_ms: [1], min: [1], max: [2], mean: [1.5] }],
    },
  ],
  [
    'a clock',
    deviceClockSchema,
    { behind_ms: 5, samples: [{ behind_ms: 5, at: AT }], updated_at: AT, tolerance_ms: 500 },
  ],
  [
    'refusals',
    deviceRejectionsSchema,
    { items: [{ code: 'key-expired', detail: 'why', count: 2, first_at: AT, last_at: AT }], accepted: 7 },
  ],
  ['drills', drillsSchema, page(drill)],
  [
    'a drill',
    drillReportSchema,
    {
      ...drill,
      participants: [
        {
          person: { handle: 'ana', name: 'Ana' },
          zones: [harbour],
          state: 'answered',
          channel: { ...harbour, kind: 'push' },
          reached_at: AT,
          after_s: 9,
          reason: 'no address',
        },
      ],
      previous: { id: 'c', starts_at: AT, half_within_s: 50 },
    },
  ],
  ['an answer to a drill', acknowledgedDrillSchema, { name: 'Autumn', person: 'Ana', after_s: 9 }],
  ['jobs', jobsSchema, page(job)],
  ['a back-test', jobDetailsSchema, { ...job, result: backtest }],
  ['an import', jobDetailsSchema, { ...job, kind: 'device-import', result: imported }],
  ['a new channel', channelWithSecretSchema, { channel, secret: 'whsec_a' }, Object.keys(channel.settings)],
  ['a test of a channel', channelTestResponseSchema, { delivery: UUID }],
  [
    'web push',
    userPushSettingsSchema,
    { channels: [{ ...harbour, public_key: 'k' }], devices: [{ id: 'd', label: 'Phone', created_at: AT }] },
  ],
  ['a browser that was added', addedPushSubscriptionSchema, { id: 'd' }],
  ['routes', routesSchema, page(route), OF_ROUTE],
  ['what a route would have told', routePreviewSchema, { alerts: 3, days: 2 }],
  ['deliveries', deliveriesSchema, page(delivery)],
  [
    'a pack that was refused',
    packIngestResultSchema,
    { accepted: 0, refused: { status: 403, code: 'blocked', detail: 'why' } },
  ],
  [
    'the platform',
    systemStatusSchema,
    {
      now: AT,
      devices: { total: 9, online: 5, late: 2, silent: 1, disabled: 1 },
      alerts_need_token: true,
      demo: { devices: 5, next_quake_at: AT },
    },
  ],
  ['an earthquake of the simulation', demoQuakeSchema, { begins_at: AT }],
  ...[
    { kind: 'silent-devices', zone: harbour, devices: [gauge], silent: 1, total: 2, delay_s: 3, unnoticed: true },
    { kind: 'clocks-off', devices: [{ ...gauge, behind_ms: 5 }], total: 1, refused: true },
    { kind: 'behind', part: 'storing', by_s: 5 },
    { kind: 'channel-fails', channel: harbour, failure: 'no answer' },
    { kind: 'way-broken', link: 'worker', failure: 'no answer' },
  ].map((each) => [`trouble: ${each.kind}`, systemProblemsSchema, { items: [{ ...each, ...trouble }] }] as const),
  [
    'a problem',
    apiProblemSchema,
    {
      type: 'urn:telltale:problem:x',
      title: 'X',
      status: 422,
      code: 'x',
      detail: 'why',
      challenge: 'c',
      errors: [{ pointer: '/id', detail: 'why' }],
      retry_after_s: 5,
    },
    ['detail', 'errors', 'challenge', 'retry_after_s'],
  ],
  ['the proof', probeStatusSchema, { proved_at: AT, broken: { link: 'channels', failure: 'no answer' } }],
  [
    'the public page',
    publicStatusPageSchema,
    {
      alerts: [
        {
          id: UUID,
          state: 'cancelled',
          severity: 'Severe',
          began_at: AT,
          ended_at: AT,
          near: alert.near,

          agreement,
          wave,
          headline: 'Quake',
          reason: 'A lorry',
          strong_within_km: 40,
          version: 2,
          status: 'Actual',
        },
      ],

      history_complete: true,
      detection: 'available',
      online: 9,
      stations_online: 6,
      places: [place],
      proved_at: AT,
    },
  ],
  ['a subscription', confirmedSubscriptionSchema, { place: 'Budapest', radius_km: 50 }],
  [
    'requests',
    loggedRequestsSchema,
    page({
      ...from,
      at: AT,
      who: 'operator:ana',
      method: 'GET',
      route: '/v1/me',
      probe: 'wordpress',
      status: 200,
      times: 3,
      tried: 'ana',
    }),
  ],
  ['blocks', clientBlocksSchema, { items: [block] }],
  [
    'security events',
    securityEventPageSchema,
    page({
      id: UUID,
      kind: 'replay',
      at: AT,
      device: 'gauge-1',
      address: '192.0.2.1',
      who: 'token:a',
      code: 'replay-detected',
      actor: 'ingest',
      detail: { count: 3 },
    }),
    ['count'],
  ],
  [
    'everybody who is signed in',
    activeSessionsSchema,
    { items: [{ ...from, id: 's', handle: 'ana', client: 'browser', created_at: AT, used_at: AT }] },
  ],
  ['sessions that were ended', revokedSessionsSchema, { ended: 2 }],
  [
    'security at a glance',
    securitySummarySchema,
    {
      now: AT,
      anomalies: [
        {
          kind: 'new-country',
          at: AT,
          address: '192.0.2.1',
          who: 'operator:ana',
          name: 'Siren',
          count: 3,
          country: 'HU',
          before: ['MX'],
          tried: ['ana'],
          stopped: true,
        },
      ],
      hours: [{ from: AT, answered: 9, refused: 1 }],
      visitors: [{ ...from, people: ['ana'], people_count: 1, tried: ['ben'], requests: 9, refused: 1, block }],
      knows_countries: true,
      audit: { entries: 9, proved_at: AT, broken: { seq: 4, reason: 'altered' } },
    },
  ],
  [
    'a session',
    sessionSchema,
    { access_token: 'a', expires_in_s: 60, secret: 's', refresh_token: 'r' },
    ['secret', 'refresh_token'],
  ],
  ['a token for alerts', alertStreamTokenSchema, { token: 't', expires_in_s: 60 }],
  ['accounts', accountsSchema, page(account)],
  ['a link that signs in', signInLinkSchema, { handle: 'ana', code: 'c', expires_at: AT }],
  [
    'oneself',
    currentUserSchema,
    { ...account, has_password: true, reauthentication: 'password', is_resetting_password: false, language: 'es' },
  ],
  ['the secret of an authenticator', totpSecretSchema, { secret: 's', uri: 'otpauth://x' }],
  ['recovery codes', recoveryCodesSchema, { recovery_codes: ['a'] }],
  [
    'sessions',
    sessionListSchema,
    { items: [{ id: 's', client: 'script', address: '::1', created_at: AT, used_at: AT, is_current: true }] },
  ],
  ['invitations', invitationsSchema, page(invitation)],
  ['a new invitation', addInvitationResponseSchema, { invitation, code: 'c' }],
  ['ways to sign in', signInOptionsSchema, { sign_up: true, password_reset: true, provider: { name: 'School' } }],
  [
    'statistics',
    statisticsResponseSchema,
    {
      from: AT,
      to: AT,
      time_zone: 'UTC',
      now: { devices: 9, online: 8, readings_per_s: 100, packs_per_s: 10 },
      noticed: { share: 0.9, soon_share: 0.5 },
      availability: 0.99,
      step: 'hour',
      totals: { readings: 9, packs: 3, refused: 1, alerts: { Severe: 2 } },
      acknowledged: { alerts: 3, median_s: 60, slowest_s: 600 },
      told: { median_s: 2, slowest_s: 9, alerts: [{ at: AT, half_s: 2 }] },
      steps: [{ from: AT, devices: 8.5, readings: 9, packs: 3, refused: 1, alerts: { Severe: 2 } }],
      refusals: [{ code: 'key-expired', count: 2 }],
      zones: [{ zone: harbour, devices: 9, availability: 0.99, alerts: 2, refused: 1 }],
      notes: {
        silent: { from: AT, devices: 3, zone: harbour },
        refused: { from: AT, code: 'key-expired', devices: 2 },
      },
    },
    ['Severe'],
  ],
  ['tokens', apiTokensSchema, page(token)],
  ['a new token', createdApiTokenSchema, { token, secret: 'ta_a_b' }],
  ['zones', zonesSchema, page({ ...harbour, is_site: false, devices: 9 })],
  [
    'a zone',
    savedZoneSchema,
    {
      ...harbour,
      is_site: false,
      devices: 9,
      version: 2,
      changes: ['cut in two'],
      area: { type: 'MultiPolygon', coordinates: [[[[1, 2]]]] },
    },
  ],
  ['a zone that was deleted', deletedZoneSchema, { zone: 'harbour' }],
  ['zones of a file', importedZonesSchema, { imported: ['harbour'], changes: ['cut in two'] }],
  ['places', placesSchema, page(place)],
  ['rules', rulesSchema, page(rule)],
  ['a rule that was saved', savedRuleSchema, { ...rule, warnings: ['no such zone'] }],
  ['a rule that was deleted', deletedRuleSchema, { rule: 'flood', cancelled: 1 }],
  [
    'what is wrong with a rule',
    ruleValidationResultSchema,
    { errors: [{ pointer: '/id', detail: 'why' }], warnings: ['why'] },
  ],
  ['a rule that is muted', mutedRuleSchema, { rule: 'flood', devices: ['a'], muted_until: AT, unknown_devices: ['b'] }],
  [
    'templates of rules',
    ruleTemplatesSchema,
    { items: [{ id: 'flood', name: 'Flood', about: 'Rivers', rules: [{}] }] },
  ],
];

for (const [name, schema, reply, optional] of REPLIES) {
  test(`${name}: all of an answer arrives, and one that is not as clients know it does not`, () => {
    assert.deepEqual(schema.parse(reply), reply);
    for (const { what, record } of damageEach(reply, optional)) {
      assert.equal(schema.safeParse(record).success, false, what);
    }
  });
}
