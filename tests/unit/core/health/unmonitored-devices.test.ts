import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OFFLINE_TEMPLATE } from '../../../../core/detection/rules/offline-template.ts';
import { ruleSchema } from '../../../../core/detection/rules/rule.ts';
import { assessRuleHealth, overallHealthStatus } from '../../../../core/health/assess.ts';
import { describeFinding } from '../../../../core/health/describe-finding.ts';
import type { DeviceStates } from '../../../../core/health/device-states.ts';
import type { FleetDevice } from '../../../../core/health/finding.ts';
import { RuleCoverageAnalyser } from '../../../../core/health/rule-coverage-analyser.ts';

const device = (id: string, metrics: readonly string[], changes: Partial<FleetDevice> = {}): FleetDevice => ({
  id,
  site: null,
  owner: null,
  position: null,
  zones: [],
  tags: ['fridge'],
  status: 'Actual',
  metrics: new Map(metrics.map((name) => [name, null])),
  ...changes,
});
const rule = (changes: object = {}) =>
  ruleSchema.parse({
    kind: 'threshold',
    id: 'warm',
    version: 1,
    severity: 'Severe',
    headline: 'Warm',
    when: 'above',
    limit: 8,
    clear_limit: 7,
    scope: { metrics: ['temperature'], tags: ['fridge'] },
    ...changes,
  });
const WORKING = device('fridge-1', ['temperature', 'battery'], { numbers: ['temperature'] });
const door = (limit: number) => rule({ id: 'door', limit, clear_limit: 0.5, scope: { metrics: ['door'] } });

/** Whether the first rule can fire, and its findings. */
function assess(
  devices: readonly FleetDevice[],
  rules = [rule()],
  changes: Partial<DeviceStates> = {},
  disabledDevices: readonly FleetDevice[] = [],
): string[] {
  const model = new RuleCoverageAnalyser({
    rules,
    unreadableRules: [],
    devices: [WORKING, ...devices],
    disabledDevices,
    zones: new Map(),
  });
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
    lowBatteries: new Set<string>(),
    reportIntervalS: () => undefined,
    readingsPerReport: () => 1,
    ...changes,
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
  const { canFire, findings } = assessRuleHealth(rules[0] ?? rule(), context);
  return [canFire, ...findings.map((finding) => `${finding.level}: ${describeFinding(finding).cause}`)];
}

test('a device that a rule selects, and that never sent its metric, is named', () => {
  const misnamed = device('fridge-3', ['temp', 'battery']);
  const cause = 'fridge-3 has never sent temperature';
  const battery = rule({ id: 'battery', scope: { metrics: ['battery'] } });
  assert.deepEqual(assess([misnamed], [rule(), battery]), ['yes', `warning: ${cause}`]);
  const byId = rule({ scope: { metrics: ['temperature'], devices: ['fridge-1', 'fridge-3'] } });
  assert.deepEqual(assess([misnamed], [byId]), ['yes', `problem: ${cause}`]);
  assert.deepEqual(assess([misnamed], [rule({ scope: { metrics: ['temperature'] } })]), ['yes']);
  assert.deepEqual(assess([device('door-1', ['door'])], [rule(), door(0.5)]), ['yes']);
});

test('a Test or disabled device is a warning, a simulated one is not', () => {
  const fridge = (status: FleetDevice['status']) => [device('fridge-2', ['temperature'], { status })];
  assert.deepEqual(assess(fridge('Test')), [
    'yes',
    'warning: it raises no real alert for fridge-2, whose status is Test',
  ]);
  assert.deepEqual(assess([], [rule()], {}, fridge('Actual')), [
    'yes',
    'warning: it does not watch fridge-2, which is disabled',
  ]);
  assert.deepEqual(assess(fridge('Exercise'), [rule()], {}, fridge('Exercise')), ['yes']);
});

test('a dead probe is a problem, and the only one keeps its rule from firing', () => {
  const overdue = (metric: string) => ({ overdue: new Map([['fridge-1', [{ metric, isPeriodic: true }]]]) });
  const finding = 'problem: fridge-1 is online but stopped sending temperature';
  assert.deepEqual(assess([], [rule()], overdue('temperature')), ['no', finding]);
  assert.deepEqual(assess([device('fridge-2', ['temperature'])], [rule()], overdue('temperature')), ['yes', finding]);
  assert.deepEqual(assess([], [rule()], overdue('battery')), ['yes']);
});

test('a finding gives the label of a metric beside its name', () => {
  const labelled = device('cellar', ['7783226f'], { labels: new Map([['7783226f', 'температура']]) });
  const watching = rule({ scope: { devices: ['cellar'], metrics: ['7783226f'] } });
  const overdue = new Map([['cellar', [{ metric: '7783226f', isPeriodic: true }]]]);
  assert.deepEqual(assess([labelled], [watching], { overdue }), [
    'no',
    'problem: cellar is online but stopped sending температура (7783226f)',
  ]);
});

test('a limit that no boolean passes cannot fire', () => {
  const [devices, states] = [[device('door-1', ['door'])], { switches: new Map([['door-1', ['door']]]) }];
  assert.deepEqual(assess(devices, [door(1)], states), [
    'no',
    'problem: readings of door-1 are true (1) or false (0), and neither passes the limit 1',
  ]);
  assert.deepEqual(assess(devices, [door(0.5)], states), ['yes']);
  const registry = { unreadableRules: [], devices: [WORKING, ...devices], zones: new Map() };
  assert.deepEqual(new RuleCoverageAnalyser({ ...registry, rules: [rule(), door(1)] }).possibleSwitches, ['door-1']);
});

test('maintenance is informational, also if it leaves a rule without a device', () => {
  const [devices, states] = [
    [device('fridge-2', ['temperature'])],
    { isInMaintenance: (id: string) => id === 'fridge-1' },
  ];
  const info = 'info: no alerts are raised for fridge-1';
  assert.deepEqual(assess(devices, [rule()], states), ['yes', info]);
  assert.deepEqual(assess(devices, [rule({ status: 'Test' })], states), ['yes', info]);
  assert.deepEqual(assess([], [rule()], states), ['no', info]);
  assert.equal(
    overallHealthStatus([{ code: 'devices-in-maintenance', level: 'info', facts: { names: [], total: 1 } }]),
    'ok',
  );
});

test('a device that a rule misses only by the case of a tag is a warning', () => {
  const tagged = (tags: string[], metrics = ['temperature']) => [device('fridge-2', metrics, { tags })];
  const expected = ['yes', 'warning: tags are case-sensitive: the rule selects fridge, but the device has Fridge'];
  assert.deepEqual(assess(tagged(['Fridge', 'cellar'])), expected);
  assert.deepEqual(assess(tagged(['Fridge'], [])), expected, 'before its first reading');
  assert.deepEqual(assess(tagged(['Fridge', 'fridge'])), ['yes']);
  assert.deepEqual(assess(tagged(['Fridge'], ['door'])), ['yes']);
  const byId = rule({ scope: { metrics: ['temperature'], tags: ['fridge'], devices: ['fridge-1'] } });
  assert.deepEqual(assess(tagged(['Fridge']), [byId]), ['yes']);
});

test('a rule whose devices are all disabled is a problem, not a setup step', () => {
  const registry = { rules: [rule()], unreadableRules: [], devices: [], disabledDevices: [WORKING], zones: new Map() };
  const findings = new RuleCoverageAnalyser(registry).check(rule(), undefined, 0);
  assert.deepEqual(
    findings.map(({ code, level }) => [code, level]),
    [['devices-disabled', 'problem']],
  );
});

test('two thermometers of one device need their own limits, and to be watched separately for silence', () => {
  const scope = { metrics: ['temperature', 'freezer'] };
  const both = device('both', [], { metrics: new Map(scope.metrics.map((name) => [name, 'Cel'])) });
  const silence = (changes: object) =>
    ruleSchema.parse({
      kind: 'absence',
      id: 's',
      version: 1,
      severity: 'Minor',
      headline: 'S',
      absent_s: 600,
      scope,
      ...changes,
    });
  const texts = [rule({ scope }), silence({}), silence({ per_metric: true })].map((each) =>
    assess([both], [each]).join(),
  );
  assert.deepEqual(
    texts.map((text) => /another sensor that leaves the range|hides a dead one/.exec(text)?.[0]),
    ['another sensor that leaves the range', 'hides a dead one', undefined],
  );
});

test('an offline switch watches devices with any metric, and misses none', () => {
  const offline = (changes: object = {}) => [
    ruleSchema.parse({ ...OFFLINE_TEMPLATE.rules[0], version: 1, ...changes }),
  ];
  const devices = [device('pump', ['flow']), device('new', [])];
  const only = (id: string) => offline({ limit_for: 'device', scope: { metrics: ['*'], devices: [id] } });
  assert.deepEqual(assess(devices, offline(), { connection: () => 'offline' }), ['yes']);
  assert.deepEqual(assess(devices, only('pump')), ['yes']);
  assert.deepEqual(assess(devices, only('new')), ['no', 'problem: no enabled device in its scope has sent a message']);
});

test('readings that were skipped for their unit are no problem once the rule has a unit that fits', () => {
  const box = device('box', [], {
    metrics: new Map([
      ['light', 'lx'],
      ['sun', 'W/m2'],
    ]),
  });
  const skipped = new Map([['warm', new Map([['box', 'wrong_unit' as const]])]]);
  const canFire = (...metrics: string[]) => assess([box], [rule({ unit: 'lx', scope: { metrics } })], { skipped })[0];
  assert.deepEqual([canFire('light'), canFire('light', 'sun')], ['yes', 'no']);
});
