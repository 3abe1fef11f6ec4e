import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  serialiseNextAlertRecord,
  hasAlertEnded,
  parseLatestAlertRecord,
  type LatestAlertRecord,
} from '../../../../contracts/alerts/alert-record.ts';
import type { Transition } from '../../../../contracts/alerts/alert-transition.ts';

const transition = (version: number, changes: Partial<Transition> = {}): Transition => ({
  alert_id: 'a',
  rule: 'flood',
  rule_kind: 'threshold',
  subject: 'gauge-1',
  version,
  kind: version === 1 ? 'raised' : 'updated',
  severity: 'Severe',
  status: 'Actual',
  headline: 'Flood',
  at_us: version,
  decided_us: version * 1000,
  actor: 'detection',
  position: null,
  zones: [],
  evidence: { rule_version: 1, readings: [] },
  ...changes,
});

function recordAfter(transitions: readonly Transition[]): LatestAlertRecord {
  let record: LatestAlertRecord | undefined;
  for (const next of transitions) record = parseLatestAlertRecord(serialiseNextAlertRecord(record, next));
  assert.ok(record !== undefined);
  return record;
}

test('a record has the last transition, and of those before it when they were', () => {
  assert.deepEqual(recordAfter([transition(1)]), { transition: transition(1), earlier: [] });
  assert.deepEqual(recordAfter([transition(1), transition(2), transition(3)]), {
    transition: transition(3),
    earlier: [
      { version: 1, decided_us: 1000 },
      { version: 2, decided_us: 2000 },
    ],
  });
});

test('another life of the alert begins anew', () => {
  const next = transition(1, { alert_id: 'b' });
  assert.deepEqual(recordAfter([transition(1), transition(2), next]), { transition: next, earlier: [] });
});

test('of a long life the first one and the last nineteen are kept', () => {
  const versionsOf = (count: number) =>
    recordAfter(Array.from({ length: count }, (_, index) => transition(index + 1))).earlier.map(
      ({ version }) => version,
    );
  const upTo = (first: number, last: number) => Array.from({ length: last - first + 1 }, (_, index) => first + index);
  assert.deepEqual(versionsOf(21), upTo(1, 20));
  assert.deepEqual(versionsOf(22), [1, ...upTo(3, 21)]);
  assert.deepEqual(versionsOf(30), [1, ...upTo(11, 29)]);
});

test('what was cleared or cancelled is over', () => {
  const over = (['raised', 'updated', 'cleared', 'cancelled'] as const).filter((kind) =>
    hasAlertEnded({ transition: transition(2, { kind }), earlier: [] }),
  );
  assert.deepEqual(over, ['cleared', 'cancelled']);
});
