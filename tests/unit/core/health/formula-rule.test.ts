import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ruleSchema } from '../../../../core/detection/rules/rule.ts';
import type { HeldValue } from '../../../../core/detection/series/series-store.ts';
import { assessRuleHealth } from '../../../../core/health/assess.ts';
import { describeFinding } from '../../../../core/health/describe-finding.ts';
import type { DeviceStates, FormulaFault } from '../../../../core/health/device-states.ts';
import { findFormulaFault } from '../../../../core/health/formula-rule.ts';
import { RuleCoverageAnalyser } from '../../../../core/health/rule-coverage-analyser.ts';

const NOW_US = 1e15;
const DRY = {
  kind: 'formula',
  id: 'dry',
  version: 1,
  severity: 'Severe',
  headline: 'Dry',
  formula: 'p && f == 0',
  inputs: { p: { metric: 'pump' }, f: { metric: 'flow', unit: 'l/s', max_age_s: 600 } },
  when: 'above',
  limit: 0.5,
  clear_limit: 0.5,
};

function held(metric: string, value: number, changes: Partial<HeldValue> = {}): HeldValue {
  return { metric, value, timeUs: NOW_US, arrivedUs: NOW_US, ageUs: 0, ...changes };
}

interface TestDevice {
  /** Undefined if the worker keeps no series. */
  readonly values: readonly HeldValue[] | undefined;
  /** The metrics in the registry. By default, those of the values. */
  readonly sent?: readonly string[];
}

const WORKING = { values: [held('pump', 1), held('flow', 2)] };

/** Whether the rule can fire, and its findings. Another formula with the same scope must not affect them. */
function assess(fleet: Readonly<Record<string, TestDevice>>, changes = {}, live: Partial<DeviceStates> = {}): string[] {
  const rule = ruleSchema.parse({ ...DRY, ...changes });
  assert.ok(rule.kind === 'formula');
  const other = ruleSchema.parse({ ...rule, id: 'other', formula: 'x', inputs: { x: { metric: 'x' } } });
  const faults = new Map<string, FormulaFault>();
  const devices = Object.entries(fleet).map(([id, { values, sent = values?.map(({ metric }) => metric) }]) => {
    const fault = findFormulaFault(rule, values, NOW_US);
    if (fault !== undefined) faults.set(id, fault);
    const metrics = new Map(sent?.map((name) => [name, null]));
    return { id, site: null, owner: null, position: null, zones: [], tags: [], status: 'Actual', metrics } as const;
  });
  const model = new RuleCoverageAnalyser({ rules: [other, rule], unreadableRules: [], devices, zones: new Map() });
  const states: DeviceStates = {
    connection: () => 'online',
    lastSeenMs: () => 0,
    clockOffsetMs: () => 0,
    isClockCorrected: () => false,
    isFaulty: () => false,
    isQuarantined: () => false,
    isInMaintenance: () => false,
    skipped: new Map(),
    overdue: new Map(),
    switches: new Map(),
    lowBatteries: new Set(),
    reportIntervalS: () => undefined,
    readingsPerReport: () => 2,
    formulaFaults: new Map([[rule, faults]]),
    ...live,
  };
  const context = {
    model,
    states,
    delivery: undefined,
    hasChannels: true,
    isStreamOnly: false,
    platform: [],
    nowMs: 0,
  };
  const { canFire, findings } = assessRuleHealth(rule, context);
  for (const finding of findings) assert.doesNotMatch(describeFinding(finding, 'es').cause, /undefined|NaN/);
  return [canFire, ...findings.map((finding) => `${finding.level}: ${describeFinding(finding).cause}`)];
}

test('devices that have sent only some inputs are one finding, and those without any are none', () => {
  const onlyPump = { values: [held('pump', 0)] };
  const cause = 'b, c have never sent flow (input f)';
  const fleet = { a: WORKING, b: onlyPump, c: onlyPump, door: { values: [held('open', 0)] } };
  assert.deepEqual(assess(fleet), ['yes', `warning: ${cause}`]);
  assert.deepEqual(assess(fleet, { scope: { devices: ['b', 'c', 'door'] } }), [
    'no',
    `problem: ${cause}`,
    'problem: door has never sent pump, flow',
  ]);
  assert.deepEqual(assess({ b: onlyPump, c: onlyPump }, { formula: 'p || f == 0' }), ['yes', `warning: ${cause}`]);
});

test('an unknown input is named, even while the other one decides the result', () => {
  const off = held('pump', 0);
  const old = { timeUs: NOW_US - 601e6, arrivedUs: NOW_US - 601e6 };
  for (const [values, cause] of [
    [[off], 'it has no value of flow (input f) from a'],
    [[off, held('flow', 2, old)], 'the value of flow (input f) from a is older than 600 s'],
    [[off, held('flow', 2, { unit: 'Cel' })], 'the value of flow (input f) from a cannot be converted to l/s'],
    [undefined, 'readings of a last went to a worker of an earlier release, which ignores formulas'],
  ] as const) {
    const a = { values, sent: ['pump', 'flow'] };
    assert.deepEqual(assess({ a }), ['no', `problem: ${cause}`]);
    assert.deepEqual(assess({ a, b: WORKING }), ['yes', `problem: ${cause}`]);
  }
});

test("an input's age is counted on the clock of its device", () => {
  const behind = { timeUs: NOW_US - 3600e6 };
  assert.deepEqual(assess({ a: { values: [held('pump', 1, behind), held('flow', 2, behind)] } }), ['yes']);
});

test('an undefined result is reported with its inputs', () => {
  assert.deepEqual(assess({ a: { values: [held('pump', 1), held('flow', 0)] } }, { formula: 'p / f' }), [
    'no',
    'problem: its formula has no result for a, as after a division by zero (a: p = 1, f = 0)',
  ]);
});

test('a maximum age that is shorter than the time between readings is a warning', () => {
  assert.deepEqual(assess({ a: WORKING }, {}, { reportIntervalS: () => 900 }), [
    'yes',
    'warning: readings of a are up to 900 s apart, and inputs.f.max_age_s allows at most 600 s',
  ]);
});
