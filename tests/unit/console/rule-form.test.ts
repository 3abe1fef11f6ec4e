import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatDurationText, parseDurationText } from '../../../console/format/duration-text.ts';
import { es } from '../../../console/i18n/rule-form/es.ts';
import { adaptLimitsToMetric } from '../../../console/pages/rule/change-metric.ts';
import { OPERATORS, operatorOf, withLimit, withOperator, withUnit } from '../../../console/pages/rule/condition.ts';
import { explainFieldError } from '../../../console/pages/rule/field-errors.ts';
import { parseFieldText } from '../../../console/pages/rule/fields.ts';
import {
  inputsOf,
  withInputAdded,
  withInputMetric,
  withInputRenamed,
} from '../../../console/pages/rule/formula/formula-draft.ts';
import { parseRuleInput } from '../../../control/alerting/rules/parse-rules.ts';
import { RULE_TEMPLATES } from '../../../core/detection/rules/rule-templates.ts';

const RANGE = RULE_TEMPLATES.find(({ id }) => id === 'cold-chain')?.rules[0] ?? {};

test('durations are read as people write them, and shown so that they read back', () => {
  const valid = {
    '10 min': 600,
    '1h': 3600,
    '90 s': 90,
    '1,5 h': 5400,
    '1h 30min': 5400,
    '2 días': 172_800,
    '0.1': 0.1,
  };
  for (const [text, seconds] of Object.entries(valid)) {
    assert.equal(parseDurationText(text), seconds, text);
    assert.equal(parseDurationText(formatDurationText(seconds)), seconds);
  }
  for (const text of ['', 'soon', '-5 min', '10 months', '1h 30', '1,000 s', '1:30'])
    assert.equal(parseDurationText(text), undefined, text);
});

test('a comma is a decimal sign unless it could separate thousands', () => {
  assert.deepEqual(
    ['2,5', '−18', '0,125', '1,000'].map((text) => parseFieldText('number', text)),
    [2.5, -18, 0.125, '1,000'],
  );
});

test('every operator can be reached from every other one', () => {
  for (const from of OPERATORS) {
    const draft = withOperator(RANGE, 'range', from);
    for (const to of OPERATORS) assert.equal(operatorOf(withOperator(draft, from, to), true), to, `${from} to ${to}`);
    assert.ok(parseRuleInput(draft).ok, from);
  }
});

test('recovery thresholds follow their limits, and a new unit converts all of them', () => {
  const typing = withLimit(RANGE, 'or_below/limit', '-', RANGE);
  assert.deepEqual(withLimit(typing, 'or_below/limit', -25, RANGE)['or_below'], { limit: -25, clear_limit: -24.5 });
  const { limit, clear_limit: clearLimit, or_below: lower, duration_s: durationS } = withUnit(RANGE, 'degF', 'Cel');
  assert.deepEqual([limit, clearLimit, lower, durationS], [46.4, 45.5, { limit: 35.6, clear_limit: 36.5 }, 600]);
});

test('errors are explained without JSON names, in Spanish too', () => {
  for (const [change, expected] of [
    [{ duration_s: 'pronto' }, es.errors.duration],
    [{ limit: undefined }, es.errors.required],
    [{ clear_limit: 9 }, es.errors.recoveryAtMost],
    [{ or_below: { limit: 9, clear_limit: 9 } }, es.errors.lowerLimit],
    [{ or_below: { limit: 2, clear_limit: 1 } }, es.errors.lowerRecovery],
    [{ repeat_every_s: 1e6 }, 'Debe ser como máximo 7 d.'],
  ] as const) {
    const draft = { ...RANGE, ...change };
    const parsed = parseRuleInput(draft);
    assert.deepEqual(parsed.ok ? [] : parsed.error.errors?.map((error) => explainFieldError(draft, error, es.errors)), [
      expected,
    ]);
  }
});

test('renaming an input changes neither functions, numbers nor longer names in the formula', () => {
  const draft = { formula: 'min(min, 1e3) + e3 + mint', inputs: { min: {}, e3: {}, mint: {} } };
  const renamed = withInputRenamed(withInputRenamed(draft, 'min', 'mín'), 'e3', 'x');
  assert.equal(renamed['formula'], 'min(mín, 1e3) + x + mint');
});

test('a new input gets a valid, unused name, and an input that is read keeps a unit that fits', () => {
  const level = { name: 'level', unit: 'm', display_unit: 'cm', numeric: true, devices: 1 };
  const added = ['1.level', '1-level', 'or', 'pi'].reduce((draft, metric) => withInputAdded(draft, metric, level), {});
  assert.deepEqual(Object.keys(inputsOf(added)), ['x1_level', 'x1_level2', 'or2', 'pi2']);
  const tank = { formula: '2 - d', inputs: { d: { metric: 'distance', unit: 'm' } } };
  assert.deepEqual(inputsOf(withInputMetric(tank, 'd', 'level', level)), { d: { metric: 'level', unit: 'm' } });
  const ratio = { name: 'full', unit: '/', display_unit: '/100', numeric: true, devices: 1 };
  const plain = { ...level, unit: null, display_unit: undefined };
  assert.deepEqual(inputsOf(withInputMetric(tank, 'd', 'level', plain)), { d: { metric: 'level', unit: 'm' } });
  assert.deepEqual(inputsOf(withInputMetric(tank, 'd', 'full', ratio)), { d: { metric: 'full', unit: '/100' } });
});

test('limits do not carry over to a metric of another quantity', () => {
  const metric = (unit: string | null, shown?: string) => ({
    name: 'x',
    unit,
    display_unit: shown,
    numeric: true,
    devices: 1,
  });
  const adapt = (draft: typeof RANGE, from: string | null, to: ReturnType<typeof metric>, wasBoolean = false) => {
    const { draft: next, limits } = adaptLimitsToMetric(draft, metric(from), to, wasBoolean);
    return [limits, next['unit'], next['limit'], next['or_below']];
  };
  assert.deepEqual(adapt(RANGE, 'Cel', metric('%')), ['cleared', '%', undefined, {}]);
  assert.deepEqual(adapt(RANGE, 'Cel', metric('/', 'ppm')), ['cleared', 'ppm', undefined, {}]);
  for (const unit of ['K', null])
    assert.deepEqual(adapt(RANGE, 'Cel', metric(unit)), ['kept', 'Cel', 8, RANGE['or_below']]);
  const plain = { kind: 'threshold', when: 'above', limit: 0.5, clear_limit: 0.5 };
  assert.deepEqual(adapt(plain, 'Cel', metric('m')), ['cleared', 'm', undefined, undefined]);
  assert.deepEqual(adapt(plain, null, metric(null), true), ['cleared', undefined, undefined, undefined]);
});
