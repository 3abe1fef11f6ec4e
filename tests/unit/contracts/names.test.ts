import assert from 'node:assert/strict';
import { test } from 'node:test';
import { keyRotationRequestSchema } from '../../../contracts/protocol/enrolment.ts';
import { parseClaimedKeyAndTime } from '../../../contracts/protocol/unverified-envelope.ts';
import { mqttUserName } from '../../../contracts/protocol/mqtt-login.ts';
import { mqttTopics, parseTelemetryTopic, mqttReceiptSchema } from '../../../contracts/protocol/mqtt-topics.ts';
import { parseRegistryRequest } from '../../../contracts/redis/registry-request.ts';
import { parseSecurityEvent } from '../../../contracts/redis/security-event.ts';
import { serialiseShardEpoch } from '../../../contracts/redis/shard-epoch.ts';
import {
  formatBlockedSource,
  parseSourceBlockChange,
  parseBlockedSource,
} from '../../../contracts/redis/source-block.ts';

test('a device publishes under its name, and a topic names it', () => {
  assert.equal(mqttTopics.telemetry('dev:1'), 'telltale/v1/devices/dev:1/telemetry');
  assert.equal(mqttTopics.receipts('dev:1'), 'telltale/v1/devices/dev:1/receipts');
  assert.equal(mqttTopics.sharedTelemetry('ingest'), '$share/ingest/telltale/v1/devices/+/telemetry');
  assert.equal(parseTelemetryTopic('telltale/v1/devices/dev:1/telemetry'), 'dev:1');
  for (const topic of [
    'x/telltale/v1/devices/dev:1/telemetry',
    'telltale/v1/devices/dev:1/telemetry/x',
    'telltale/v1/devices/dev:1/receipts',
    'telltale/v1/devices/a/b/telemetry',
    'telltale/v1/devices/-a/telemetry',
  ]) {
    assert.equal(parseTelemetryTopic(topic), undefined, topic);
  }
  assert.equal(mqttUserName('a:b:c'), 'a%3Ab%3Ac');
});

test('a receipt says how many readings were accepted, or which problem there was', () => {
  const isReceipt = (value: unknown) => mqttReceiptSchema.safeParse(value).success;
  assert.equal(isReceipt({ nonce: '7', status: 202, accepted: 0 }), true);
  assert.equal(isReceipt({ nonce: null, status: 400, code: 'malformed-body' }), true);
  for (const wrong of [
    { nonce: '7', status: 202, accepted: -1 },
    { nonce: '7', status: 202 },
    { nonce: null, status: 202, accepted: 1 },
    { nonce: null, status: 399, code: 'x' },
    { nonce: null, status: 400 },
    { status: 400, code: 'x' },
  ]) {
    assert.equal(isReceipt(wrong), false, JSON.stringify(wrong));
  }
});

test('a block is named by its address, and by who claims to be there', () => {
  for (const [text, source] of [
    ['192.0.2.1', { address: '192.0.2.1', claimant: null }],
    ['2001:db8::/64|dev-1', { address: '2001:db8::/64', claimant: 'dev-1' }],
    ['192.0.2.1|@Ab3', { address: '192.0.2.1', claimant: '@Ab3' }],
  ] as const) {
    assert.equal(formatBlockedSource(source), text);
    assert.deepEqual(parseBlockedSource(text), source);
  }
  const tooLong = ['1'.repeat(50), `::1|${'a'.repeat(129)}`];
  for (const text of ['', '1', 'x', '192.0.2.1|', '192.0.2.1|-a', '192.0.2.1|a|b', 'G::1', ...tooLong]) {
    assert.equal(parseBlockedSource(text), undefined, text);
  }
  const change = { offence: 1, until_ms: 0, address: '::1', claimant: null };
  assert.deepEqual(parseSourceBlockChange(JSON.stringify(change)), change);
  for (const wrong of [{ offence: 0 }, { address: 'home' }, { claimant: '' }]) {
    assert.equal(parseSourceBlockChange(JSON.stringify({ ...change, ...wrong })), undefined);
  }
});

test('a security event names devices, addresses and what can be counted, and has no other text', () => {
  const event = {
    id: '3f0c6b1e-0000-8000-8000-000000000000',
    at_ms: 8.64e15,
    kind: 'position-moved',
    device: null,
    address: '2001:db8::/64',
    code: null,
    actor: 'operator',
    detail: { distance_m: 1.5 },
  };
  const isEvent = (changes: object) => parseSecurityEvent(JSON.stringify({ ...event, ...changes })) !== undefined;
  assert.deepEqual(parseSecurityEvent(JSON.stringify(event)), event);
  for (const kind of [
    ...['source-blocked', 'source-unblocked', 'api-key-unknown', 'bad-signature', 'malformed-envelope', 'replay'],
    ...['key-revoked', 'operator-blocked', 'operator-unblocked', 'session-stolen'],
  ]) {
    assert.equal(isEvent({ kind }), true, kind);
  }
  for (const address of ['192.0.2.1', '::1', '192.0.2.0/24']) assert.equal(isEvent({ address }), true, address);
  for (const actor of ['worker', 'api']) assert.equal(isEvent({ actor }), true, actor);
  for (const wrong of [
    { at_ms: 8.64e15 + 2 },
    { at_ms: -1 },
    { device: 'a b' },
    { address: 'home' },
    { code: 'secret' },
    { actor: 'me' },
    { detail: { Count: 1 } },
    { detail: { count: 'x' } },
    { detail: { ['c'.repeat(33)]: 1 } },
  ]) {
    assert.equal(isEvent(wrong), false, JSON.stringify(wrong));
  }
});

test('what an envelope states of itself is read as far as it can be', () => {
  assert.deepEqual(parseClaimedKeyAndTime('dev-1/k1', 7), { keyName: { deviceId: 'dev-1', keyId: 'k1' }, createdS: 7 });
  assert.deepEqual(parseClaimedKeyAndTime('dev-1/k1', 0).createdS, 0);
  assert.deepEqual(parseClaimedKeyAndTime(7, -1), { keyName: undefined, createdS: undefined });
  assert.deepEqual(parseClaimedKeyAndTime('dev-1', 1.5), { keyName: undefined, createdS: undefined });
});

test('a request for a new key has no limits unless it says so, and nothing that nobody knows', () => {
  const request = { key_id: 'k1', public_key: 'p', signature: 's'.repeat(86) };
  const isTaken = (changes: object) => keyRotationRequestSchema.safeParse({ ...request, ...changes }).success;
  assert.deepEqual(keyRotationRequestSchema.parse(request), { ...request, not_before: null, not_after: null });
  assert.equal(isTaken({ not_before: 0, not_after: 1 }), true);
  assert.equal(isTaken({ public_key: 'p'.repeat(1024) }), true);
  for (const wrong of [
    { public_key: 'p'.repeat(1025) },
    { signature: 's'.repeat(85) },
    { signature: 's'.repeat(87) },
    { signature: `${'s'.repeat(85)}=` },
    { key_id: 'a b' },
    { not_before: -1 },
    { not_after: 1.5 },
    { more: 1 },
  ]) {
    assert.equal(isTaken(wrong), false, JSON.stringify(wrong));
  }
});

test('a request to the registry has names and hashes of their exact form', () => {
  const key = { id: 'k1', public_key: 'p'.repeat(87), thumbprint: 't'.repeat(43) };
  const request = {
    kind: 'enrolment',
    id: 'i'.repeat(22),
    received_ms: 1,
    device: 'dev-1',
    token: 'h'.repeat(43),
    key,
  };
  const apiKey = { id: 'a'.repeat(12), hash: 'h'.repeat(43), broker_hash: '$7$101$c2FsdA==$aGFzaA==' };
  const isTaken = (changes: object, ofKey: object = {}) =>
    parseRegistryRequest(JSON.stringify({ ...request, api_key: { ...apiKey, ...ofKey }, ...changes })) !== undefined;
  assert.equal(isTaken({}), true);
  for (const length of [21, 23]) assert.equal(isTaken({ id: 'i'.repeat(length) }), false);
  for (const length of [42, 44]) {
    assert.equal(isTaken({ token: 'h'.repeat(length) }), false);
    assert.equal(isTaken({ key: { ...key, thumbprint: 't'.repeat(length) } }), false);
  }
  for (const length of [86, 88]) assert.equal(isTaken({ key: { ...key, public_key: 'p'.repeat(length) } }), false);
  for (const length of [11, 13]) assert.equal(isTaken({}, { id: 'a'.repeat(length) }), false);
  for (const broker of [
    '7$101$c2FsdA==$aGFzaA==',
    '$6$101$c2FsdA==$aGFzaA==',
    '$7$101$c2FsdA==',
    '$7$101$c2FsdA==$a:b',
  ]) {
    assert.equal(isTaken({}, { broker_hash: broker }), false, broker);
  }
});

test('the epoch of a log is two times', () => {
  assert.equal(serialiseShardEpoch({ createdMs: 12, rejectAtOrBeforeMs: 3 }), '12:3');
});
