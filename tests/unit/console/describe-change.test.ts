import assert from 'node:assert/strict';
import { test } from 'node:test';
import { en } from '../../../console/i18n/en.ts';
import { es } from '../../../console/i18n/es.ts';
import {
  formatAuditAction,
  listAuditChanges,
  isConfigurationChange,
  auditSubjectHref,
  formatAuditSubject,
  formatAuditValue,
} from '../../../console/pages/security/describe-change.ts';
import { AUDIT_ACTIONS } from '../../../contracts/api/audit-actions.ts';

const LABELS = { allZones: 'All zones', concealed: '(value not logged)' };

test('a change says what was changed, and where it is changed again', () => {
  assert.equal(formatAuditSubject('rule:strong-motion', en.security.resourceTypes), 'Rule strong-motion');
  assert.equal(formatAuditSubject('rule:strong-motion', es.security.resourceTypes), 'Regla strong-motion');
  assert.equal(formatAuditSubject('rule:warm', en.security.resourceTypes, 'Too warm'), 'Rule Too warm');
  assert.equal(formatAuditSubject('route:night', en.security.resourceTypes, ''), 'Route night');
  assert.equal(formatAuditSubject('something:else', en.security.resourceTypes), 'something else');
  assert.equal(auditSubjectHref('device:mx-001'), '/devices/mx-001');
  assert.equal(auditSubjectHref('partition:readings_p20260101'), undefined);
});

test('who signs in or reads has changed nothing', () => {
  const changes = ['session.open', 'audit.read', 'rule.change', 'account.link', 'account.change', 'device.export'];
  assert.deepEqual(
    changes.filter((action) => isConfigurationChange({ action })),
    ['rule.change', 'account.change'],
  );
});

test('a member is a few words', () => {
  assert.equal(formatAuditValue(0.15), '0.15');
  assert.equal(formatAuditValue('2026-12-23T01:36:41.573Z'), '2026-12-23 01:36 UTC');
  assert.equal(formatAuditValue({ text: 'x'.repeat(100) }).length, 61);
});

test('every audit action has a phrase in both languages', () => {
  for (const { security } of [en, es])
    assert.deepEqual(
      AUDIT_ACTIONS.filter((action) => formatAuditAction(action, security.actions) === action),
      [],
    );
});

test('changes show units, and omit empty and internal fields', () => {
  const after = { duration_s: 0, note: null, cursor: '1-0', zones: null };
  assert.deepEqual(listAuditChanges({ action: 'account.change', before: { duration_s: 900 }, after }, LABELS), [
    { name: 'duration', before: '900 s', after: '0 s' },
    { name: 'zones', before: undefined, after: 'All zones' },
  ]);
});

test('a concealed field is named in plain words, also when it is changed', () => {
  const concealed = { concealed: ['email'] };
  for (const before of [null, concealed]) {
    assert.deepEqual(listAuditChanges({ action: 'account.change', before, after: concealed }, LABELS), [
      { name: 'email', before: undefined, after: '(value not logged)' },
    ]);
  }
});
