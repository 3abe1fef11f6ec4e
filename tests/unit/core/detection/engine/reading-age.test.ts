import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  readingStalenessOf,
  acceptsReadingAge,
  type ReadingStaleness,
} from '../../../../../core/detection/state/reading-age.ts';
import { deviceRuleSchema, type DeviceRule } from '../../../../../core/detection/rules/rule.ts';
import { MINUTE_US } from '../../../../../core/time/units.ts';

const NOW_US = 1_700_000_000e6;

function ruleWith(changes: Record<string, unknown> = {}): DeviceRule {
  return deviceRuleSchema.parse({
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
}

const absence = deviceRuleSchema.parse({
  kind: 'absence',
  id: 'rule',
  version: 1,
  severity: 'Minor',
  headline: 'Rule',
  scope: { metrics: ['x'] },
  absent_s: 60,
});

test('a reading is live up to a minute after it was measured, by the clock of its device and by ours', () => {
  const envelope = { createdUs: NOW_US, receivedUs: NOW_US };
  assert.equal(readingStalenessOf(NOW_US - MINUTE_US, envelope), undefined);
  assert.deepEqual(readingStalenessOf(NOW_US - MINUTE_US - 1, envelope), {
    isHeld: false,
    isLate: true,
    wasOld: true,
    ageUs: MINUTE_US + 1,
  });
});

test('what an envelope was held on its way counts as age', () => {
  const held = { createdUs: NOW_US - 301e6, receivedUs: NOW_US };
  assert.deepEqual(readingStalenessOf(NOW_US - 302e6, held), {
    isHeld: true,
    isLate: true,
    wasOld: true,
    ageUs: 302e6,
  });
  const slow = { createdUs: NOW_US - 300e6, receivedUs: NOW_US };
  assert.equal(readingStalenessOf(NOW_US - 302e6, slow)?.ageUs, 2e6);
});

test('each rule takes readings as old as it has use for', () => {
  const young: ReadingStaleness = { isHeld: false, isLate: false, wasOld: false, ageUs: 0 };
  const late = { ...young, isLate: true, ageUs: 3600e6 };
  assert.deepEqual(
    [acceptsReadingAge(absence, late), acceptsReadingAge(absence, { ...young, isHeld: true })],
    [true, false],
  );
  assert.deepEqual([acceptsReadingAge(ruleWith(), young), acceptsReadingAge(ruleWith(), late)], [true, true]);
  assert.equal(acceptsReadingAge(ruleWith({ emits: 'trigger' }), late), false);
  const rate = { kind: 'rate', over_s: 60 };
  assert.deepEqual([acceptsReadingAge(ruleWith(rate), young), acceptsReadingAge(ruleWith(rate), late)], [true, false]);
  assert.equal(acceptsReadingAge(ruleWith({ ...rate, lateness_s: 60 }), late), false);
  const patient = ruleWith({ ...rate, lateness_s: 3600 });
  assert.deepEqual(
    [acceptsReadingAge(patient, late), acceptsReadingAge(patient, { ...late, ageUs: 3600e6 + 1 })],
    [true, false],
  );
});

test('a vote is for now: what was old when it came is none', () => {
  const young: ReadingStaleness = { isHeld: false, isLate: false, wasOld: false, ageUs: 0 };
  const trigger = ruleWith({ emits: 'trigger' });
  assert.equal(acceptsReadingAge(trigger, young), true);
  assert.equal(acceptsReadingAge(trigger, { ...young, wasOld: true }), false);
  assert.equal(acceptsReadingAge(ruleWith({ emits: 'trigger', lateness_s: 5 }), { ...young, wasOld: true }), false);
  assert.equal(acceptsReadingAge(ruleWith(), { ...young, wasOld: true }), true, 'alerts are late rather than lost');
});
