import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RuleIndex } from '../../../../../core/detection/engine/rule-index.ts';
import { DeviceRuleEngine } from '../../../../../core/detection/engine/device-rule-engine.ts';
import { POSITION_METRIC } from '../../../../../core/detection/state/reading-evaluation.ts';
import { ruleSchema } from '../../../../../core/detection/rules/rule.ts';
import { HARBOUR } from '../../../../support/harbour.ts';
import { columnsOf } from '../../../../support/reading-columns.ts';

const us = (timeS: number): number => 1_700_000_000e6 + timeS * 1e6;
const TARGET = { device: 'dev-1', zones: [], tags: ['roof'] };

const high = (changes: Record<string, unknown> = {}) =>
  ruleSchema.parse({
    kind: 'threshold',
    id: 'high',
    version: 1,
    severity: 'Minor',
    headline: 'High',
    scope: { metrics: ['x'], tags: ['roof'] },
    when: 'above',
    limit: 10,
    clear_limit: 5,
    duration_s: 60,
    ...changes,
  });
const RULES = new RuleIndex([high()]);
const OFF = new RuleIndex([high({ version: 2, enabled: false })]);

function send(states: DeviceRuleEngine, timeS: number, value: number, rules = RULES): readonly string[] {
  const reading = { device: 'dev-1', metric: 'x', timeUs: us(timeS), value };
  return states.evaluate(TARGET, rules, columnsOf([reading]), us(timeS)).map(({ transition: { kind } }) => kind);
}

const kindsOf = (told: readonly { readonly transition: { readonly kind: string } }[]) =>
  told.map(({ transition }) => transition.kind);

/** What time has changed until then. */
const pass = (states: DeviceRuleEngine, timeS: number, rules = RULES) =>
  states.takeExpiredTimers(rules, us(timeS)).flatMap((due) => states.fireTimers(due, TARGET, rules, us(timeS)));

const reconcile = (states: DeviceRuleEngine, rules: RuleIndex, timeS: number, changes = {}) =>
  states.reconcile({ ...TARGET, ...changes }, rules, { nowUs: us(timeS), isBehind: false });

test('readings are put in the order of their times, and those of one time stay as they are', () => {
  const { values, ranks } = columnsOf([2, 1, 1].map((timeUs, value) => ({ metric: 'x', timeUs, value })));
  assert.deepEqual([...values.subarray(0, 3)], [1, 2, 0]);
  assert.deepEqual([...ranks.subarray(0, 3)], [0, 1, 2]);
});

test('time has something to do while a condition lasts, and until restored timers are set', () => {
  const states = new DeviceRuleEngine();
  assert.equal(states.hasPendingTimers, true);
  pass(states, 0);
  assert.equal(states.hasPendingTimers, false);
  send(states, 0, 11);
  assert.equal(states.hasPendingTimers, true);
  assert.deepEqual(pass(states, 60), [], 'it is due then, and not before');
  const [told, ...more] = pass(states, 60.1);
  assert.deepEqual([told?.transition.kind, told?.dueUs, told?.place, more.length], ['raised', us(60), 0, 0]);
  assert.equal(states.hasPendingTimers, false);
});

test('a device that the rule is not for is not told of when time has passed', () => {
  const states = new DeviceRuleEngine();
  send(states, 0, 11);
  const dueOnes = states.takeExpiredTimers(RULES, us(100));
  assert.deepEqual(
    dueOnes.map(({ rule, device }) => [rule.id, device]),
    [['high', 'dev-1']],
  );
  assert.deepEqual(reconcile(states, RULES, 100, { tags: [] }), []);
  for (const due of dueOnes) {
    assert.deepEqual(states.fireTimers(due, TARGET, RULES, us(100)), [], 'nothing is known of it any more');
  }
});

test('an alert of which only that is known is raised, whatever the state says', () => {
  const quick = new RuleIndex([high({ duration_s: 0 })]);
  const bare = new DeviceRuleEngine();
  bare.assumeRaised('high|dev-1', quick);
  assert.deepEqual(bare.raisedDevices, ['dev-1']);
  assert.deepEqual(send(bare, 0, 1, quick), ['cleared']);
  assert.deepEqual(bare.raisedDevices, []);
  const quiet = new DeviceRuleEngine();
  send(quiet, 0, 1, quick);
  quiet.assumeRaised('high|dev-1', quick);
  assert.deepEqual(send(quiet, 1, 1, quick), ['cleared']);
  const raised = new DeviceRuleEngine();
  send(raised, 0, 11, quick);
  raised.takeChanged();
  raised.assumeRaised('high|dev-1', quick);
  assert.equal(raised.takeChanged().size, 0, 'that is what it says');
});

test('what a rule has raised is taken back when it is switched off, once, also where only that is known', () => {
  const peak = { metric: 'x', value: 11, time_us: us(0) };
  for (const [raise, known] of [
    [(states: DeviceRuleEngine) => states.assumeRaised('high|dev-1', RULES), {}],
    [(states: DeviceRuleEngine) => void (send(states, 0, 11), pass(states, 61)), { peak }],
  ] as const) {
    const states = new DeviceRuleEngine();
    reconcile(states, RULES, 0);
    raise(states);
    const told = reconcile(states, OFF, 100);
    assert.deepEqual(
      told.map(({ device, dueUs, transition: { kind, atUs, evidence } }) => [device, dueUs, kind, atUs, evidence]),
      [['dev-1', us(100), 'cancelled', us(100), { rule_version: 2, ...known, readings: [] }]],
    );
    assert.deepEqual(reconcile(states, new RuleIndex([high({ enabled: false })]), 101), []);
    assert.deepEqual(states.raisedDevices, []);
  }
});

test('a device that has left the scope, or that nobody watches, has no alerts', () => {
  const raised = () => {
    const states = new DeviceRuleEngine();
    send(states, 0, 11);
    pass(states, 61);
    return states;
  };
  assert.deepEqual(reconcile(raised(), RULES, 70), []);
  assert.deepEqual(kindsOf(reconcile(raised(), RULES, 70, { tags: [] })), ['cancelled']);
  assert.deepEqual(reconcile(raised(), RULES, 70, { device: 'dev-2', tags: [] }), []);
  const states = raised();
  assert.deepEqual(kindsOf(states.removeDevice('dev-1', RULES, us(70))), ['cancelled']);
  assert.deepEqual(states.removeDevice('dev-1', RULES, us(71)), []);
  assert.deepEqual(states.removeDevice('dev-2', RULES, us(71)), []);
});

test('states are given away as they change, and another one goes on from them', () => {
  const states = new DeviceRuleEngine();
  send(states, 0, 11);
  const kept = states.takeChanged();
  assert.deepEqual([...kept.keys()], ['high|dev-1']);
  assert.equal(states.takeChanged().size, 0);
  const other = new DeviceRuleEngine(kept);
  assert.deepEqual(kindsOf(pass(other, 62)), ['raised']);
  assert.deepEqual(new DeviceRuleEngine(other.takeChanged()).raisedDevices, ['dev-1']);
});

test('what one pack causes is told in the order of its readings', () => {
  const ruleOf = (metric: string) => high({ id: metric, scope: { metrics: [metric] }, duration_s: 0 });
  const readings = ['b', 'a', 'c'].map((metric) => ({ device: 'dev-1', metric, timeUs: us(0), value: 11 }));
  const told = new DeviceRuleEngine().evaluate(
    TARGET,
    new RuleIndex(['a', 'b', 'c'].map(ruleOf)),
    columnsOf(readings),
    us(0),
  );
  assert.deepEqual(
    told.map(({ rule, index }) => [rule.id, index]),
    [
      ['b', 0],
      ['a', 1],
      ['c', 2],
    ],
  );
});

test('a device that stays in a zone is told of with where it is', () => {
  const fence = ruleSchema.parse({
    kind: 'geofence',
    id: 'fence',
    version: 1,
    severity: 'Minor',
    headline: 'Here',
    zone: 'harbour',
    when: 'inside',
    duration_s: 60,
  });
  const rules = new RuleIndex([fence], new Map([['harbour', HARBOUR]]));
  const states = new DeviceRuleEngine();
  const position = { lat: 47.5, lon: 19.5 };
  states.evaluate(TARGET, rules, columnsOf([{ metric: POSITION_METRIC, timeUs: us(0), value: 0, position }]), us(0));
  assert.deepEqual(
    pass(states, 61, rules).map(({ transition }) => [transition.kind, transition.position]),
    [['raised', position]],
  );
});

test('a state is given to each checkpoint before which it has changed, and to no other', () => {
  const states = new DeviceRuleEngine();
  const sizes = [0, 1, 1].map((timeS) => {
    send(states, timeS, 1);
    return states.takeChanged().size;
  });
  assert.deepEqual(sizes, [1, 1, 0]);
});

test('what a pack causes is told in the order of its readings, and of one reading in that of the rules', () => {
  const on = (id: string, metrics: readonly string[]) => high({ id, scope: { metrics }, duration_s: 0 });
  const rules = new RuleIndex([on('second', ['y']), on('third', ['x', 'y']), on('first', ['z'])]);
  const readings = Object.entries({ x: 1, z: 11, y: 11 }).map(([metric, value]) => ({
    device: 'dev-1',
    metric,
    timeUs: us(0),
    value,
  }));
  const caused = new DeviceRuleEngine().evaluate(TARGET, rules, columnsOf(readings), us(0));
  assert.deepEqual(
    caused.map(({ rule }) => rule.id),
    ['first', 'second', 'third'],
  );
});

test('an alert that nobody was told of is not cancelled, unless it turns out to be active', () => {
  const muted = new RuleIndex([high({ duration_s: 0, mutes: [{ until: '2100-01-01T00:00:00Z' }] })]);
  const [held, active] = [new DeviceRuleEngine(), new DeviceRuleEngine()];
  for (const states of [held, active]) send(states, 0, 11, muted);
  active.assumeRaised('high|dev-1', muted);
  assert.deepEqual(
    [held, active].map((states) => kindsOf(reconcile(states, OFF, 1))),
    [[], ['cancelled']],
  );
});

test('a device that loses its tag has each alert cancelled that is still active', () => {
  const limits = [6, 7, 20];
  const rules = new RuleIndex(
    limits.map((limit) => high({ id: `over-${limit}`, limit, clear_limit: limit, duration_s: 0 })),
  );
  const states = new DeviceRuleEngine();
  send(states, 0, 30, rules);
  send(states, 1, 11, rules);
  assert.deepEqual(
    reconcile(states, rules, 2, { tags: [] }).map(({ rule }) => rule.id),
    ['over-6', 'over-7'],
  );
});

test('what is known of a rule that is gone tells nothing, and keeps no timer', () => {
  const none = new RuleIndex([]);
  const [states, overdue] = [new DeviceRuleEngine(), new DeviceRuleEngine()];
  for (const each of [states, overdue]) send(each, 0, 11);
  assert.deepEqual(overdue.takeExpiredTimers(none, us(100)), []);
  states.assumeRaised('high|dev-1', none);
  assert.deepEqual([reconcile(states, none, 1), pass(states, 1, none)], [[], []]);
  assert.equal(states.hasPendingTimers, false);
});

test('an active alert without a state goes on through new rules and a clock that is set back', () => {
  const states = new DeviceRuleEngine();
  const rules = new RuleIndex([high(), high({ id: 'other' })]);
  states.assumeRaised('high|dev-1', rules);
  assert.deepEqual([reconcile(states, rules, 0), states.resetAfterClockStep(TARGET, rules, us(0), us(0))], [[], []]);
  assert.deepEqual(send(states, 1, 1, rules), ['cleared']);
});

test('a rule that has only ignored readings of a device has nothing to cancel', () => {
  const states = new DeviceRuleEngine();
  const reading = { device: 'dev-1', metric: 'x', timeUs: us(0), value: 11, unit: 'Pa' };
  states.evaluate(TARGET, new RuleIndex([high({ unit: 'm' })]), columnsOf([reading]), us(0));
  assert.deepEqual(reconcile(states, OFF, 1), []);
});

test('a position that waits is evaluated when the clock is set back', () => {
  const fence = ruleSchema.parse({
    kind: 'geofence',
    id: 'fence',
    version: 1,
    severity: 'Minor',
    headline: 'Away',
    zone: 'harbour',
    when: 'outside',
    lateness_s: 10,
  });
  const [states, rules] = [new DeviceRuleEngine(), new RuleIndex([fence], new Map([['harbour', HARBOUR]]))];
  const reading = { device: 'dev-1', metric: POSITION_METRIC, timeUs: us(20), value: 0, position: { lat: 0, lon: 0 } };
  states.evaluate(TARGET, rules, columnsOf([reading]), us(0));
  assert.deepEqual(kindsOf(states.resetAfterClockStep(TARGET, rules, us(1), us(1))), ['raised']);
});

test('what time causes has the same time and place, however late it is found', () => {
  const silent = ruleSchema.parse({
    kind: 'absence',
    id: 'silent',
    version: 1,
    severity: 'Minor',
    headline: 'Silent',
    scope: { metrics: ['x'] },
    absent_s: 60,
    repeat_every_s: 60,
  });
  const [states, rules] = [new DeviceRuleEngine(), new RuleIndex([silent])];
  send(states, 0, 1, rules);
  assert.deepEqual(
    pass(states, 200, rules).map(({ dueUs, place }) => ({ dueUs, place })),
    [
      { dueUs: us(60), place: 0 },
      { dueUs: us(180), place: 0 },
    ],
  );
});

test('a rule that is switched off raises nothing', () => {
  assert.deepEqual(send(new DeviceRuleEngine(), 0, 11, new RuleIndex([high({ duration_s: 0, enabled: false })])), []);
});
