import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  AUDIT_CONTEXT_FIELD,
  parseTransitionAuditContext,
  parseTransition,
  publishedTransitionSchema,
  MAX_NOTIFICATION_AGE_MS,
  TRANSITION_FIELD,
} from '../../../../contracts/alerts/alert-transition.ts';
import { createTransition } from '../../../support/create-transition.ts';
import { damageEach } from '../../../support/damaged-records.ts';

const TRANSITION = createTransition('raised', { rule: 'flood', alert: 1, version: 1, atUs: 5 });

test('a transition is read as it was written, and anything else is none', () => {
  assert.deepEqual(parseTransition(JSON.stringify(TRANSITION)), TRANSITION);
  for (const text of ['', '{', 'null', '7', '{}', JSON.stringify({ ...TRANSITION, version: 0 })]) {
    assert.equal(parseTransition(text), undefined, text);
  }
});

test('what is published of a transition has its place in the stream', () => {
  const published = { ...TRANSITION, type: 'alert', cursor: '5-0' };
  assert.deepEqual(publishedTransitionSchema.parse(published), published);
  const { type: _type, ...untyped } = published;
  const { cursor: _cursor, ...placeless } = published;
  for (const wrong of [untyped, placeless, { ...published, type: 'gap' }, { ...published, previous: 4 }]) {
    assert.equal(publishedTransitionSchema.safeParse(wrong).success, false, JSON.stringify(wrong));
  }
});

test('of an operator it is known by which way, from where and in which role something was asked for', () => {
  for (const asked of [
    { via: 'cli', from: 'desk', role: 'admin' },
    { via: 'api', from: null, role: 'operator' },
    { via: 'worker', from: '192.0.2.1', role: 'viewer' },
  ] as const) {
    assert.deepEqual(parseTransitionAuditContext(JSON.stringify(asked)), asked);
    for (const { what, record } of damageEach(asked))
      assert.throws(() => parseTransitionAuditContext(JSON.stringify(record)), what);
  }
  assert.throws(() => parseTransitionAuditContext('{"via":"mail","from":null,"role":"admin"}'));
});

test('names and times that other versions know stay what they are', () => {
  assert.deepEqual(
    [TRANSITION_FIELD, AUDIT_CONTEXT_FIELD, MAX_NOTIFICATION_AGE_MS],
    ['transition', 'asked', 86_400_000],
  );
});
