import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeAlertSubject } from '../../../cli/alerting/alerts/describe-alert-subject.ts';

test('a quorum is printed with its position, any other alert with its device', () => {
  const position = { lat: 16.218, lon: -98.013 };
  const alert = { rule: 'earthquake', rule_kind: 'quorum', subject: '1798239834483-0', position, evidence: {} };
  assert.equal(describeAlertSubject({ ...alert, evidence: { origin: position } }), 'earthquake at 16.22°N 98.01°W');
  assert.equal(describeAlertSubject(alert), 'earthquake first detected at 16.22°N 98.01°W');
  assert.equal(
    describeAlertSubject({ ...alert, rule: 'warm', rule_kind: 'threshold', subject: 'tank' }),
    'warm at tank',
  );
});
