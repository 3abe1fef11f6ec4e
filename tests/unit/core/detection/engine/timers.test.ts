import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { HysteresisState, RetainedReading } from '../../../../../core/detection/state/hysteresis.ts';
import {
  hasTimers,
  nextRuleTimer,
  fireRuleTimer,
  type RuleWithTimers,
} from '../../../../../core/detection/evaluation/timers.ts';
import { deviceRuleSchema } from '../../../../../core/detection/rules/rule.ts';
import type { AlertLifecycleState } from '../../../../../core/detection/state/alert-lifecycle-state.ts';

/** By the clock of the log everything is an hour later. */
const HOUR_US = 3600e6;

function ruleWith(changes: Record<string, unknown> = {}): RuleWithTimers {
  const rule = deviceRuleSchema.parse({
    kind: 'threshold',
    id: 'door',
    version: 1,
    severity: 'Minor',
    headline: 'Open',
    scope: { metrics: ['x', 'y'] },
    when: 'above',
    limit: 10,
    clear_limit: 5,
    duration_s: 30,
    clear_after_s: 20,
    ...changes,
  });
  assert.ok(hasTimers(rule));
  return rule;
}

const last = (timeS: number, value: number): RetainedReading => ({
  timeUs: timeS * 1e6,
  countsUs: timeS * 1e6 + HOUR_US,
  value,
});

const beyond = (timeS: number, sinceS = timeS) => ({
  newestUs: timeS * 1e6,
  beyondSinceUs: sinceS * 1e6,
  lasting: last(timeS, 11),
});
const within = (timeS: number, sinceS = timeS) => ({
  newestUs: timeS * 1e6,
  withinSinceUs: sinceS * 1e6,
  alarmed: true,
  lasting: last(timeS, 1),
});

/** Seconds by the device's clock. */
function next(
  rule: RuleWithTimers,
  state: HysteresisState & AlertLifecycleState,
  reachedS?: number,
): number | undefined {
  const moment = nextRuleTimer(rule, 'dev-1', state, reachedS === undefined ? undefined : () => reachedS * 1e6);
  if (moment === undefined) return undefined;
  assert.equal(moment.dueUs - moment.atUs, HOUR_US, 'due when its reading would be as old by the log');
  return moment.atUs / 1e6;
}

test('rules that look at each reading by itself go on without one, unless they emit triggers or wait for hours', () => {
  const isOne = (changes: Record<string, unknown>) => hasTimers(deviceRuleSchema.parse({ ...ruleWith(), ...changes }));
  assert.deepEqual([isOne({}), isOne({ lateness_s: 60 }), isOne({ lateness_s: 61 })], [true, true, false]);
  assert.equal(isOne({ emits: 'trigger' }), false);
  assert.equal(isOne({ kind: 'rate', over_s: 10 }), false);
});

test('an alert is due when its condition has lasted, by the metric that is first', () => {
  const state = (metrics: HysteresisState['metrics']) => ({ raised: false, metrics });
  assert.equal(next(ruleWith(), state({ x: beyond(100) })), 130);
  assert.equal(next(ruleWith(), state({ x: beyond(100), y: beyond(95) })), 125);
  assert.equal(next(ruleWith(), state({ x: beyond(100, 10) })), 100, 'not before its last reading');
  assert.equal(next(ruleWith(), state({ x: within(100) })), undefined);
  assert.equal(next(ruleWith(), state({ z: beyond(100) })), undefined, 'of a metric that the rule names no more');
  assert.equal(next(ruleWith(), state({ x: { newestUs: 100e6, beyondSinceUs: 100e6 } })), undefined, 'nothing lasts');
});

test('it clears when all that alarmed has been quiet for long enough, or anything where nothing is known to have alarmed', () => {
  const state = (metrics: HysteresisState['metrics']) => ({ raised: true, metrics });
  assert.equal(next(ruleWith(), state({ x: within(100) })), 120);
  assert.equal(next(ruleWith(), state({ x: within(100), y: within(105) })), 125);
  assert.equal(next(ruleWith(), state({ x: within(105), y: within(100) })), 125);
  assert.equal(next(ruleWith(), state({ x: within(100), y: beyond(90) })), undefined);
  const calm = (timeS: number) => ({ ...within(timeS), alarmed: undefined });
  assert.equal(next(ruleWith(), state({ x: calm(105), y: calm(100) })), 120);
  assert.equal(next(ruleWith(), state({ x: within(105), y: calm(100) })), 125);
});

test('a level is due by itself while the alert goes on', () => {
  const rule = ruleWith({ levels: [{ severity: 'Severe', limit: 20, clear_limit: 15 }] });
  const state = { raised: true, metrics: { x: beyond(100) }, toldUs: 100e6 };
  assert.equal(next(rule, { ...state, levels: [{ raised: false, metrics: { x: beyond(100) } }] }), 130);
  assert.equal(next(rule, state), undefined);
});

test('people are told again of what goes on, as often as somebody was there to do it', () => {
  const rule = ruleWith({ repeat_every_s: 60 });
  const state = { raised: true, metrics: { x: beyond(100) }, toldUs: 100e6 };
  assert.equal(next(rule, state), 160);
  assert.equal(next(rule, state, 159), 160);
  assert.equal(next(rule, state, 300), 280, 'once for all that was missed');
  assert.equal(next(ruleWith(), state), undefined);
});

test('what a moment changes is told with its time, and with the reading that still holds', () => {
  const before = { raised: false, metrics: { x: beyond(100) } };
  const { state, transitions } = fireRuleTimer(ruleWith(), 'dev-1', before, 130e6);
  assert.deepEqual(
    transitions.map(({ kind, atUs, evidence }) => [kind, atUs, evidence.readings]),
    [['raised', 130e6, [{ device: 'dev-1', metric: 'x', time_us: 100e6, value: 11 }]]],
  );
  assert.deepEqual([state.raised, state.metrics.x.newestUs, state.metrics.x.lasting], [true, 100e6, last(100, 11)]);
  assert.deepEqual(fireRuleTimer(ruleWith(), 'dev-1', before, 129.9e6).transitions, []);
});

test('people are told again of the metric that is beyond the limit', () => {
  const before = { raised: true, metrics: { x: within(100), y: beyond(100) }, toldUs: 100e6 };
  const { transitions } = fireRuleTimer(ruleWith({ repeat_every_s: 60 }), 'dev-1', before, 160e6);
  assert.deepEqual(
    transitions.map(({ kind, evidence }) => [kind, evidence.readings[0]?.metric]),
    [['updated', 'y']],
  );
});

test('a fence tells where the device was', () => {
  const fence = deviceRuleSchema.parse({
    kind: 'geofence',
    id: 'fence',
    version: 1,
    severity: 'Minor',
    headline: 'Away',
    zone: 'harbour',
    when: 'outside',
    duration_s: 30,
  });
  assert.ok(hasTimers(fence));
  const position = { lat: 47, lon: 19 };
  const metrics = { '@position': { ...beyond(100), lasting: { ...last(100, 1), position } } };
  const { transitions } = fireRuleTimer(fence, 'dev-1', { raised: false, metrics }, 130e6);
  assert.deepEqual(transitions[0]?.position, position);
  assert.deepEqual(
    transitions[0].evidence.readings.map(({ metric, value }) => [metric, value]),
    [
      ['lat', 47],
      ['lon', 19],
    ],
  );
});

test('of two durations the one that arrived first is next, and where readings wait the one that began first', () => {
  const delayed = { ...beyond(95), lasting: { ...last(95, 11), countsUs: 110e6 + HOUR_US } };
  for (const metrics of [
    { x: beyond(100), y: delayed },
    { x: delayed, y: beyond(100) },
  ]) {
    const nextUs = (rule: RuleWithTimers) => nextRuleTimer(rule, 'dev-1', { raised: false, metrics })?.atUs;
    assert.deepEqual([nextUs(ruleWith()), nextUs(ruleWith({ lateness_s: 20 }))], [130e6, 125e6]);
  }
});
