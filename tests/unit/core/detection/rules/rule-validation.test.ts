import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  explainInvalidDeviceName,
  explainInvalidTagName,
  explainInvalidZoneName,
  ruleValidationErrors,
} from '../../../../../core/detection/rules/rule-validation.ts';
import { ruleSchema } from '../../../../../core/detection/rules/rule.ts';

function mistakes(changes: Record<string, unknown>): readonly (readonly [member: string, detail: string])[] {
  const rule = ruleSchema.parse({
    kind: 'threshold',
    id: 'rule',
    version: 1,
    severity: 'Minor',
    headline: 'Rule',
    scope: { metrics: ['x'] },
    when: 'above',
    limit: 2,
    clear_limit: 1,
    ...changes,
  });
  return ruleValidationErrors(rule).map(({ member, detail }) => [member, detail]);
}

test('names that no device, zone or tag can have are told with their place', () => {
  const scope = { metrics: ['x'], devices: ['dev:1', 'dev 1'], zones: ['harbour', 'The Harbour'], tags: ['roof', '#'] };
  assert.deepEqual(mistakes({ scope }), [
    ['scope.devices', '"dev 1" is not a valid device id: write "dev-1"'],
    ['scope.zones', '"The Harbour" is not a valid zone id: write "the-harbour"'],
    ['scope.tags', '"#" is not a valid tag: use letters, digits and _ . -'],
  ]);
  const mutes = [{ until: '2027-01-01T00:00:00Z' }, { until: '2027-01-01T00:00:00Z', devices: ['a/b'] }];
  assert.deepEqual(mistakes({ mutes }), [
    ['mutes[1].devices', '"a/b" is not a valid device id: use letters, digits and : . _ -'],
  ]);
  assert.deepEqual(mistakes({}), []);
});

test('an empty list makes a rule for nothing', () => {
  const detail = 'it is empty, so it matches nothing: omit it, or add an entry';
  assert.deepEqual(mistakes({ scope: { metrics: ['x'], devices: [] } }), [['scope.devices', detail]]);
});

test('a time zone that is another one than it reads is a mistake', () => {
  const windows = [{ days: ['mon'], from: '08:00', to: '17:00' }];
  const schedule = (timeZone: string) => ({ schedule: { time_zone: timeZone, windows } });
  assert.deepEqual(mistakes(schedule('Europe/Budapest')), []);
  assert.deepEqual(mistakes(schedule('EST')), [
    ['schedule.time_zone', '"EST": write a region and a city, such as America/New_York, or UTC'],
  ]);
});

test('several names in one text are taken apart, and a name that is nearly right is made right', () => {
  assert.equal(explainInvalidDeviceName('dev-1'), undefined);
  assert.equal(
    explainInvalidDeviceName('dev-1, dev-2;dev-3'),
    '"dev-1, dev-2;dev-3" is not a valid device id: write "dev-1", "dev-2", "dev-3"',
  );
  assert.equal(explainInvalidDeviceName(' Dev-1 '), '" Dev-1 " is not a valid device id: write "Dev-1"');
  assert.equal(
    explainInvalidZoneName('Old_Town  Hall'),
    '"Old_Town  Hall" is not a valid zone id: write "old-town-hall"',
  );
  assert.equal(explainInvalidTagName('roof, #'), '"roof, #" is not a valid tag: use letters, digits and _ . -');
});
