import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  checkRuleAgainstRegistry,
  type KnownRuleReferences,
  type MetricInScope,
} from '../../../../../core/detection/rules/rule-warnings.ts';
import { ruleSchema, type Rule } from '../../../../../core/detection/rules/rule.ts';

const KNOWN: KnownRuleReferences = {
  devices: new Set(['boiler-1', 'boiler-2']),
  zones: new Set(['harbour']),
  tags: new Set(['roof']),
  metrics: new Set(['temperature', 'pressure']),
  rules: new Map([
    ['shaking', true],
    ['too-warm', false],
  ]),
};

const inCelsius: MetricInScope = { metric: 'temperature', unit: 'Cel', stated: [], devices: 1, example: 'boiler-1' };

function rule(changes: Record<string, unknown> = {}): Rule {
  return ruleSchema.parse({
    kind: 'threshold',
    id: 'rule',
    version: 1,
    severity: 'Minor',
    headline: 'Rule',
    scope: { metrics: ['temperature'] },
    when: 'above',
    limit: 30,
    clear_limit: 28,
    ...changes,
  });
}

const geofence = (zone: string): Rule =>
  ruleSchema.parse({
    kind: 'geofence',
    id: 'rule',
    version: 1,
    severity: 'Minor',
    headline: 'Rule',
    zone,
    when: 'inside',
  });

const quorum = (triggers: readonly string[]): Rule =>
  ruleSchema.parse({
    kind: 'quorum',
    id: 'rule',
    version: 1,
    severity: 'Minor',
    headline: 'Rule',
    triggers,
    k: 2,
    within_m: 1000,
    window_s: 1,
  });

test('a rule of what there is leaves no doubt', () => {
  const scope = { metrics: ['temperature'], devices: ['boiler-1'], zones: ['harbour'], tags: ['roof'] };
  assert.deepEqual(checkRuleAgainstRegistry(rule({ scope }), [inCelsius], KNOWN), { errors: [], warnings: [] });
  assert.deepEqual(checkRuleAgainstRegistry(geofence('harbour'), [], KNOWN).warnings, []);
  assert.deepEqual(checkRuleAgainstRegistry(quorum(['shaking']), [], KNOWN).warnings, []);
});

test('devices, zones, tags and rules that nobody knows are named once, with the one that is meant', () => {
  const scope = { metrics: ['temperature'], devices: ['boiler-3', 'boiler-3'], zones: ['pier'], tags: ['rof'] };
  const mutes = [{ until: '2027-01-01T00:00:00Z', devices: ['oven'] }];
  assert.deepEqual(checkRuleAgainstRegistry(rule({ scope, mutes }), [], KNOWN).warnings, [
    'there is no device boiler-3 yet; did you mean boiler-1?',
    'there is no device oven yet',
    'there is no zone pier yet',
    'there is no tag rof yet; did you mean roof?',
  ]);
  assert.deepEqual(checkRuleAgainstRegistry(geofence('habour'), [], KNOWN).warnings, [
    'there is no zone habour yet; did you mean harbour?',
  ]);
  assert.deepEqual(checkRuleAgainstRegistry(quorum(['flood', 'too-warm']), [], KNOWN).warnings, [
    'there is no rule flood yet',
    'the rule too-warm emits no triggers: give it "emits": "trigger"',
  ]);
});

test('a metric that no device has sent is doubted, once there are others', () => {
  const ofMetric = (metric: string, known = KNOWN) =>
    checkRuleAgainstRegistry(rule({ scope: { metrics: [metric] } }), [inCelsius], known).warnings;
  assert.deepEqual(ofMetric('temprature'), ['no device has sent the metric temprature yet; did you mean temperature?']);
  assert.deepEqual(ofMetric('pressure'), ['no device in its scope has sent pressure yet']);
  assert.deepEqual(ofMetric('pressure', { ...KNOWN, metrics: new Set() }), []);
});

test('a shorter name that the devices in scope send is suggested', () => {
  const warn = (known: KnownRuleReferences) =>
    checkRuleAgainstRegistry(rule(), [{ ...inCelsius, metric: 'temp' }], known).warnings;
  const expected = ['no device in its scope has sent temperature yet; did you mean temp?'];
  assert.deepEqual(warn(KNOWN), expected);
  assert.deepEqual(warn({ ...KNOWN, metrics: new Set(['temp']) }), expected);
});

test('that nobody has sent a metric is no news where the devices are not there', () => {
  const scope = { metrics: ['pressure'], devices: ['oven'] };
  assert.deepEqual(checkRuleAgainstRegistry(rule({ scope }), [], KNOWN).warnings, ['there is no device oven yet']);
});

test('a unit that fits none of the devices is refused, with those that would fit', () => {
  const inHpa = rule({ unit: 'hPa' });
  const explained =
    'the rule skips boiler-1: it sends temperature in Cel, which cannot be converted to hPa. To watch it, use one of these units: Cel, K, degF';
  assert.deepEqual(checkRuleAgainstRegistry(inHpa, [inCelsius], KNOWN), { errors: [explained], warnings: [] });
  const many = { ...inCelsius, devices: 3 };
  assert.deepEqual(checkRuleAgainstRegistry(inHpa, [many], KNOWN).errors, [
    'the rule skips 3 devices, such as boiler-1: they send temperature in Cel, which cannot be converted to hPa. To watch them, use one of these units: Cel, K, degF',
  ]);
  const inPascal = { ...inCelsius, unit: 'Pa', example: 'boiler-2' };
  assert.deepEqual(checkRuleAgainstRegistry(inHpa, [inCelsius, inPascal], KNOWN), {
    errors: [],
    warnings: [explained],
  });
  assert.deepEqual(checkRuleAgainstRegistry(inHpa, [inPascal], KNOWN), { errors: [], warnings: [] });
});

test('a metric without a unit is taken for what the rule says, which is told', () => {
  const plain = { ...inCelsius, unit: null };
  assert.deepEqual(checkRuleAgainstRegistry(rule({ unit: 'Cel' }), [plain], KNOWN), {
    errors: [],
    warnings: ['temperature of boiler-1 has no unit: it is assumed to be in Cel'],
  });
  assert.deepEqual(checkRuleAgainstRegistry(rule(), [plain], KNOWN).warnings, []);
});

test('limits without a unit are doubted where devices send another one than is stored', () => {
  const inPascal = { metric: 'pressure', unit: 'Pa', stated: ['hPa'], devices: 1, example: 'boiler-1' };
  const scope = { metrics: ['pressure'] };
  assert.deepEqual(checkRuleAgainstRegistry(rule({ scope }), [inPascal], KNOWN).warnings, [
    'pressure is sent in hPa, and without a unit the limits are in Pa: give it "unit": "hPa"',
  ]);
  const ratio = { kind: 'deviation', measure: 'z_score', long_s: 60, noise_floor: 1 };
  assert.deepEqual(
    checkRuleAgainstRegistry(rule({ scope, ...ratio }), [inPascal], KNOWN).warnings,
    [],
    'its limits have no unit',
  );
  assert.deepEqual(checkRuleAgainstRegistry(rule({ scope }), [{ ...inPascal, unit: null }], KNOWN).warnings, []);
  const silent = ruleSchema.parse({
    kind: 'absence',
    id: 'rule',
    version: 1,
    severity: 'Minor',
    headline: 'Rule',
    scope,
    absent_s: 60,
  });
  assert.deepEqual(checkRuleAgainstRegistry(silent, [inPascal], KNOWN).warnings, []);
});

test('a rule without limits fits any unit, and a mute for all names no device', () => {
  const silent = ruleSchema.parse({
    kind: 'absence',
    id: 'rule',
    version: 1,
    severity: 'Minor',
    headline: 'Rule',
    scope: { metrics: ['temperature'] },
    absent_s: 60,
    mutes: [{ until: '2100-01-01T00:00:00Z' }],
  });
  assert.deepEqual(checkRuleAgainstRegistry(silent, [inCelsius], KNOWN), { errors: [], warnings: [] });
});

test('the unit that is suggested fits the metric, also where some devices name none', () => {
  const stating = { ...inCelsius, stated: ['hPa', 'Cel', 'degF'] };
  const { warnings: doubts } = checkRuleAgainstRegistry(rule(), [{ ...inCelsius, unit: null }, stating], KNOWN);
  assert.match(doubts.join(), /limits are in Cel: give it "unit": "degF"/);
});

test("a formula's inputs are checked one by one, and the unit of its result is not", () => {
  const check = (formula: string, inputs: object) =>
    checkRuleAgainstRegistry(
      rule({ kind: 'formula', scope: {}, unit: 'litres', formula, inputs }),
      [inCelsius, inPascal],
      KNOWN,
    );
  const inPascal = { ...inCelsius, metric: 'pressure', unit: 'Pa', stated: ['hPa'] };
  const t = { metric: 'temperature' };
  assert.deepEqual(check('t', { t }), { errors: [], warnings: [] });
  assert.deepEqual(check('t', { t: { ...t, unit: 'hPa' } }).errors, [
    'inputs.t.unit: the rule skips boiler-1: it sends temperature in Cel, which cannot be converted to hPa. To watch it, use one of these units: Cel, K, degF',
  ]);
  const inputs = { t: { ...t, unit: 'degF' }, h: { metric: 'humidity' }, p: { metric: 'pressure' }, spare: t };
  assert.deepEqual(check('p + dew_point(t, h)', inputs).warnings, [
    'inputs.p.unit: pressure is sent in hPa, and without a unit the formula gets it in Pa: give it "unit": "hPa"',
    'no device has sent the metric humidity yet',
    'the formula does not read the input spare: use it, or remove it',
    'dew_point needs a temperature in Cel first, but the input t is in degF: give the input "unit": "Cel"',
  ]);
});
