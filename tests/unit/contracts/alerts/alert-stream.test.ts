import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  activeAlertsSchema,
  BEARER_SUBPROTOCOL_PREFIX,
  STREAM_CLIENT_MESSAGE_TYPES,
  streamClientMessageSchema,
  webSocketCloseCodes,
  streamServerMessageSchema,
  ALERT_STREAM_SUBPROTOCOL,
} from '../../../../contracts/alerts/alert-stream.ts';
import { damageEach } from '../../../support/damaged-records.ts';

const place = { epoch: 'e-1_A', cursor: '1795250000000-0' };

const FROM_CLIENTS: readonly (readonly [object, readonly string[]])[] = [
  [{ type: 'authenticate', token: 't' }, []],
  [{ type: 'subscribe', filters: [{ status: ['Test'] }], resume: place }, ['filters', 'resume', 'status']],
  [{ type: 'resume', ...place }, []],
];
const FROM_SERVERS: readonly object[] = [
  { type: 'hello', ...place, heartbeat_s: 15, reconnect: { min_ms: 0, max_ms: 1000 }, token_required: false },
  { type: 'authenticated', account: 'ana', expires_at: '2026-11-21T09:11:14Z', expires_in_s: 60 },
  { type: 'subscribed', ...place },
  { type: 'live', ...place },
  { type: 'gap', reason: 'too-old', ...place },
  { type: 'heartbeat', ...place, live: true },
  { type: 'reconnect', after_ms: 0 },
  { type: 'error', code: 'not-json', detail: 'why' },
];

for (const [schema, messages] of [
  [streamClientMessageSchema, FROM_CLIENTS],
  [streamServerMessageSchema, FROM_SERVERS.map((message) => [message, []] as const)],
] as const) {
  for (const [message, optional] of messages) {
    test(`${JSON.stringify(message)} is a message, and is none when anything of it is damaged`, () => {
      assert.deepEqual(schema.parse(message), message);
      for (const { what, record } of damageEach(message, optional)) {
        const sent: unknown = JSON.parse(JSON.stringify(record));
        assert.equal(schema.safeParse(sent).success, false, what);
      }
    });
  }
}

test('a client has only members that are known, a token of up to 8192 characters, and wants everything actual unless it says more', () => {
  const isTaken = (message: object) => streamClientMessageSchema.safeParse(message).success;
  assert.deepEqual(streamClientMessageSchema.parse({ type: 'subscribe' }), {
    type: 'subscribe',
    filters: [{ status: ['Actual'] }],
  });
  assert.equal(isTaken({ type: 'resume', ...place, more: 1 }), false);
  assert.equal(isTaken({ type: 'subscribe', filter: [] }), false);
  assert.equal(isTaken({ type: 'authenticate', token: 't', more: 1 }), false);
  assert.equal(isTaken({ type: 'authenticate', token: '' }), false);
  assert.equal(isTaken({ type: 'authenticate', token: 't'.repeat(8192) }), true);
  assert.equal(isTaken({ type: 'authenticate', token: 't'.repeat(8193) }), false);
  assert.equal(isTaken({ type: 'resume', ...place, epoch: 'e'.repeat(64) }), true);
  for (const epoch of ['', 'e'.repeat(65), 'a b']) assert.equal(isTaken({ type: 'resume', ...place, epoch }), false);
  assert.equal(isTaken({ type: 'resume', ...place, cursor: '1' }), false);
});

test('words of the protocol are the same in every release', () => {
  const isSent = (message: object) => streamServerMessageSchema.safeParse(message).success;
  for (const reason of ['too-old', 'beyond-end', 'other-epoch', 'log-lost']) {
    assert.equal(isSent({ type: 'gap', reason, ...place }), true, reason);
  }
  for (const code of [
    ...['invalid-message', 'unknown-type', 'not-text', 'not-json', 'message-too-large', 'too-many-messages'],
    ...['unauthorized', 'token-expired', 'too-many-connections', 'internal-error'],
  ]) {
    assert.equal(isSent({ type: 'error', code, detail: '' }), true, code);
  }
  assert.deepEqual(Object.values(webSocketCloseCodes), [1007, 1008, 1009, 1011, 1012, 1013]);
  assert.deepEqual(activeAlertsSchema.parse({ ...place, alerts: [] }), { ...place, alerts: [] });
  assert.equal(activeAlertsSchema.safeParse({ ...place, alerts: [{}] }).success, false);
});

test('the names that clients are built with stay as they are', () => {
  assert.deepEqual([ALERT_STREAM_SUBPROTOCOL, BEARER_SUBPROTOCOL_PREFIX], ['telltale.v1', 'bearer.']);
  assert.deepEqual(
    STREAM_CLIENT_MESSAGE_TYPES,
    streamClientMessageSchema.options.map(({ shape }) => shape.type.value),
  );
});
