import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseAdmittedPack, parsePackLogEntry } from '../../../contracts/redis/admitted-pack.ts';
import { parseLatestAlertRecord } from '../../../contracts/alerts/alert-record.ts';
import { serialiseAlertState, parseAlertState } from '../../../contracts/redis/alert-state.ts';
import { alertMessageSchema } from '../../../contracts/alerts/alert-stream.ts';
import { parseTransition } from '../../../contracts/alerts/alert-transition.ts';
import { PresenceHashParser } from '../../../contracts/redis/presence.ts';
import {
  parseApiKeyRecord,
  parseDeviceRecord,
  parseEnrolmentTokenRecord,
  parseIpBlockRecord,
  parseZoneRecord,
} from '../../../contracts/redis/registry.ts';
import {
  parseRegistryRequest,
  parseRegistryRequestOutcome,
  parseRegistryRequestStatus,
  registryRequestStatusOf,
} from '../../../contracts/redis/registry-request.ts';
import { parseSecurityEvent } from '../../../contracts/redis/security-event.ts';
import { parseSourceBlockChange, parseSourceBlockRecord } from '../../../contracts/redis/source-block.ts';
import { serialiseTriggerLogEntry, parseTriggerLogEntry } from '../../../contracts/redis/trigger.ts';
import { damageEach } from '../../support/damaged-records.ts';
import { withUnknownFields } from '../../support/unknown-fields.ts';

const US = 1_795_252_273_000_000;
const MS = US / 1000;
const position = { lat: 47.5, lon: 19.25 };
const validity = { not_before_ms: null, not_after_ms: MS, revoked_at_ms: null };
const HASH = 'h'.repeat(43);

const transition = {
  alert_id: '3f0c6b1e-0000-8000-8000-000000000000',
  rule: 'flood',
  rule_kind: 'threshold',
  subject: 'gauge-1',
  version: 2,
  kind: 'updated',
  severity: 'Severe',
  status: 'Actual',
  headline: 'Flood',
  at_us: US,
  decided_us: US + 1,
  actor: 'operator:ana',
  acknowledged_by: 'ana',
  note: 'on our way',
  position,
  zones: ['harbour'],
  evidence: {
    rule_version: 3,
    limit: 4,
    readings: [{ device: 'gauge-1', metric: 'level', time_us: US, value: 4.5 }],
  },
};
const key = { id: 'k1', public_key: 'p'.repeat(87), thumbprint: HASH };
const request = { id: 'i'.repeat(22), received_ms: MS, device: 'gauge-1', key };

/** As they lie in Redis: name, what reads it, the record, and members that may be missing. */
const RECORDS: readonly (readonly [string, (json: string) => unknown, object, (readonly string[])?])[] = [
  ['a transition', parseTransition, transition, ['acknowledged_by', 'note', 'limit']],
  [
    'what is known of an alert',
    parseLatestAlertRecord,
    { transition, earlier: [{ version: 1, decided_us: US }] },
    ['acknowledged_by', 'note', 'limit'],
  ],
  [
    'the state of an alert',
    parseAlertState,
    { alert_id: 'a', version: 3, active: false, cancelled: true, cause: [MS, 0, 7] },
    ['cancelled'],
  ],
  [
    'a device',
    parseDeviceRecord,
    {
      id: 'gauge-1',
      class: 'fixed',
      disabled: false,
      site: null,
      owner: 'port',
      position: { ...position, alt_m: 120 },
      zones: ['harbour'],
      tags: ['river'],
      status: 'Exercise',
      keys: { k1: { public_key: 'p', thumbprint: 't', ...validity } },
      metrics: { level: 'm' },
    },
    ['tags', 'status', 'k1', 'level'],
  ],
  ['an API key', parseApiKeyRecord, { device: 'gauge-1', hash: HASH, ...validity }],
  ['an enrolment token', parseEnrolmentTokenRecord, { device: null, expires_at_ms: MS }],
  ['a block of a network', parseIpBlockRecord, { expires_at_ms: MS }],
  ['a block', parseSourceBlockRecord, { offence: 2, until_ms: MS }],
  [
    'the change of a block',
    parseSourceBlockChange,
    { offence: 2, until_ms: MS, address: '192.0.2.1', claimant: 'gauge-1' },
  ],
  [
    'a trigger',
    (json) => parseTriggerLogEntry('1-0', json),
    {
      kind: 'raised',
      rule: 'shaking',
      device: 'dev-1',
      site: 'school',
      owner: null,
      position,
      zones: ['hill'],
      status: 'Test',
      metric: 'acceleration',
      onset_us: US,
      peak: 0.5,
      received_us: US + 1,
    },
    ['status'],
  ],
  [
    'a security event',
    parseSecurityEvent,
    {
      id: '3f0c6b1e-0000-8000-8000-000000000000',
      at_ms: MS,
      kind: 'replay',
      device: 'gauge-1',
      address: '192.0.2.1',
      code: 'replay-detected',
      actor: 'ingest',
      detail: { count: 3 },
    },
    ['count'],
  ],
  [
    'a request to enrol',
    parseRegistryRequest,
    {
      kind: 'enrolment',
      ...request,
      token: HASH,
      api_key: { id: 'a'.repeat(12), hash: HASH, broker_hash: '$7$101$c2FsdA==$aGFzaA==' },
    },
    ['broker_hash'],
  ],
  [
    'a request for a new key',
    parseRegistryRequest,
    { kind: 'key', ...request, signed_by: 'k0', not_before_ms: null, not_after_ms: MS },
  ],
  [
    'a request that was carried out',
    parseRegistryRequestStatus,
    { kind: 'key', device: 'gauge-1', key: 'k1', outcome: { state: 'done', version: '17' } },
  ],
  [
    'a request that was refused',
    parseRegistryRequestStatus,
    { kind: 'enrolment', device: 'gauge-1', key: 'k1', outcome: { state: 'refused', code: 'key-exists' } },
  ],
  [
    'an admitted pack',
    parseAdmittedPack,
    {
      device: 'gauge-1',
      key: HASH,
      nonce: 7,
      created_us: US,
      received_us: US + 1,
      metrics: ['level'],
      units: ['m'],
      metric: [0],
      time_us: [US],
      value: [4.5],
      sum: [1],
    },
    ['sum'],
  ],
  [
    'who has been heard',
    (json) => new PresenceHashParser().read({ 'shaking|dev-1': json }).heard.get('shaking|dev-1'),
    ['school', null, 47.5, 19.25, US, US + 1, 1e6],
  ],
];

/** Undefined when it is refused, in whichever way. */
function read(parse: (json: string) => unknown, record: unknown): unknown {
  try {
    return parse(JSON.stringify(record));
  } catch {
    return undefined;
  }
}

for (const [name, parse, record, optional] of RECORDS) {
  test(`${name} is read, without what may be missing too, and refused when anything in it is damaged`, () => {
    assert.notEqual(read(parse, record), undefined);
    const least = JSON.stringify(record, (member, value: unknown) => (optional?.includes(member) ? undefined : value));
    assert.notEqual(read(parse, JSON.parse(least)), undefined);
    for (const damaged of damageEach(record, optional)) {
      assert.equal(read(parse, damaged.record), undefined, damaged.what);
    }
    assert.equal(
      read((json) => parse(json.slice(1)), record),
      undefined,
    );
  });
}

test('unknown fields in a record are ignored at every level', () => {
  for (const [name, parse, record] of RECORDS) {
    const later = Array.isArray(record) ? record.concat(9) : withUnknownFields(record, ['keys', 'metrics', 'detail']);
    // A pack is not copied, so its unknown fields stay.
    const { later: _kept, ...known } = read(parse, later) as { later?: unknown };
    assert.deepEqual(known, read(parse, record), name);
  }
});

test('a zone has a name and an area, which nobody reads before it is needed', () => {
  const zone = { id: 'harbour', name: 'The harbour', area: 7 };
  assert.deepEqual(parseZoneRecord(JSON.stringify(zone)), zone);
  assert.equal(parseZoneRecord(null), undefined);
  assert.equal(read(parseZoneRecord, { ...zone, name: undefined }), undefined);
  assert.equal(read(parseZoneRecord, { ...zone, id: 7 }), undefined);
});

test('a transition is read as it was written', () => {
  assert.deepEqual(parseTransition(JSON.stringify(transition)), transition);
  assert.equal(parseTransition('{'), undefined);
  for (const kind of ['raised', 'updated', 'cleared', 'cancelled']) {
    assert.equal(parseTransition(JSON.stringify({ ...transition, kind }))?.kind, kind);
  }
  for (const wrong of [{ kind: 'ended' }, { version: 0 }, { severity: 'severe' }, { status: 'Draft' }]) {
    assert.equal(parseTransition(JSON.stringify({ ...transition, ...wrong })), undefined);
  }
});

test('a trigger is read as it was written, under the id of its entry', () => {
  const trigger = {
    id: '1-0',
    rule: 'shaking',
    device: 'gauge-1',
    site: 'school',
    owner: null,
    position,
    zones: ['hill'],
    metric: 'x',
    onsetUs: US,
    peak: 0.5,
    unit: 'm/s2',
    ...({ status: 'Test', isChange: true } as const),
  };
  const logged = { news: { kind: 'updated', trigger }, receivedUs: US + 1 } as const;
  assert.deepEqual(parseTriggerLogEntry('1-0', serialiseTriggerLogEntry(logged)), logged);
  const withoutStatus = serialiseTriggerLogEntry(logged).replace('"status":"Test",', '');
  assert.equal(parseTriggerLogEntry('1-0', withoutStatus)?.news.trigger.status, 'Actual');
  const cleared = { ...logged, news: { kind: 'cleared', trigger } } as const;
  assert.deepEqual(parseTriggerLogEntry('1-0', serialiseTriggerLogEntry(cleared)), cleared);
});

test('a damaged entry of a stream is unreadable, and does not stop its reader', () => {
  assert.equal(parseTriggerLogEntry('1-0', '{}'), undefined);
  assert.equal(parsePackLogEntry(['pack', '{}', 'own_times', '1 all']), undefined);
});

test('an alert that was cancelled is still cancelled when its state is read', () => {
  const cause = { entryMs: MS, entrySeq: 0, index: 7 };
  const state = { alertId: 'a', version: 3, active: false, cancelled: true, cause } as const;
  assert.deepEqual(parseAlertState(serialiseAlertState(state)), state);
});

test('the state of a request names its device, its key and what became of it', () => {
  const entry = { kind: 'key', ...request, signed_by: 'k0', not_before_ms: null, not_after_ms: null };
  const parsed = parseRegistryRequest(JSON.stringify(entry));
  assert.ok(parsed !== undefined);
  const outcome = { state: 'done', version: '17' };
  assert.deepEqual(registryRequestStatusOf(parsed, parseRegistryRequestOutcome(outcome)), {
    kind: 'key',
    device: 'gauge-1',
    key: 'k1',
    outcome,
  });
});

test('a device that was stored without tags and status has no tags, and its alerts are actual', () => {
  const device = { id: 'gauge-1', class: 'fixed', disabled: false, site: null, owner: null, position: null, zones: [] };
  assert.deepEqual(parseDeviceRecord(JSON.stringify({ ...device, keys: {}, metrics: { level: 'm' } })), {
    ...device,
    tags: [],
    status: 'Actual',
    keys: new Map(),
    metrics: new Map([['level', 'm']]),
  });
});

test('a security event may be about an operator or a token', () => {
  const event = { id: transition.alert_id, at_ms: MS, kind: 'replay', device: null, address: null, code: null };
  const whoOf = (who: string) => parseSecurityEvent(JSON.stringify({ ...event, actor: 'api', detail: {}, who }))?.who;
  for (const who of ['operator:ana', 'token:ci-1']) assert.equal(whoOf(who), who);
  for (const who of ['cooperator:ana', 'operator:ana b']) assert.equal(whoOf(who), undefined, who);
});

test('an alert on the stream may say that it enters or leaves a filter', () => {
  for (const filter of ['enter', 'leave']) {
    const message = { ...transition, type: 'alert', epoch: 'e', cursor: `${MS}-0`, filter };
    assert.deepEqual(alertMessageSchema.parse(message), message);
  }
});
