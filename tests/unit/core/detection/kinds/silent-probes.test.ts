import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  parseDetectionCheckpoint,
  serialiseDetectionCheckpoint,
} from '../../../../../contracts/redis/detect-checkpoint.ts';
import { DeviceRuleEngine } from '../../../../../core/detection/engine/device-rule-engine.ts';
import type { RuleTransition } from '../../../../../core/detection/state/reading-evaluation.ts';
import { RuleIndex } from '../../../../../core/detection/engine/rule-index.ts';
import { hiddenProbeWarnings } from '../../../../../core/detection/rules/rule-warnings.ts';
import { deviceRuleSchema } from '../../../../../core/detection/rules/rule.ts';
import { checkHiddenProbes } from '../../../../../core/health/unmonitored-devices.ts';
import { IngestDowntime } from '../../../../../core/telemetry/downtime.ts';
import { columnsOf } from '../../../../support/reading-columns.ts';

const START_US = 1_700_000_000e6;
const us = (minute: number): number => START_US + minute * 60e6;
const TARGET = { device: 'kitchen', zones: [], tags: [] };

const silence = (changes: object = {}) =>
  deviceRuleSchema.parse({
    kind: 'absence',
    id: 'silent',
    version: 1,
    severity: 'Moderate',
    headline: 'Silent',
    scope: { metrics: ['fridge', 'freezer'] },
    absent_s: 600,
    per_metric: true,
    ...changes,
  });

/** A worker that restarts from its checkpoint before every step. */
function openKitchen(changes: object = {}, downtime = IngestDowntime.NONE) {
  let rule = silence(changes);
  const hash: Record<string, string> = {};
  const log: string[] = [];
  const record = (caused: readonly { readonly transition: RuleTransition }[]): void => {
    for (const { kind, atUs, evidence } of caused.map(({ transition }) => transition)) {
      const names = evidence.silent_metrics?.map(({ metric }) => metric) ?? [];
      log.push([(atUs - START_US) / 60e6, kind, ...names].join(' '));
    }
  };
  const step = (minute: number, act?: (engine: DeviceRuleEngine, rules: RuleIndex) => void): void => {
    const [engine, rules] = [new DeviceRuleEngine(parseDetectionCheckpoint(hash).states), new RuleIndex([rule])];
    engine.downtime = downtime;
    record(engine.reconcile(TARGET, rules, { nowUs: us(minute), isBehind: false }));
    for (const timer of engine.takeExpiredTimers(rules, us(minute)))
      record(engine.fireTimers(timer, TARGET, rules, us(minute)));
    act?.(engine, rules);
    Object.assign(hash, serialiseDetectionCheckpoint({ position: '0', states: engine.takeChanged() }));
  };
  return {
    log,
    step,
    edit: (edited: object) => void (rule = silence(edited)),
    sweep: (minute: number) =>
      step(minute, (engine) => engine.startAbsenceTimer(rule, 'kitchen', ['fridge', 'freezer'], us(minute))),
    send: (minutes: readonly number[], ...metrics: string[]) => {
      for (const minute of minutes) {
        const readings = metrics.map((metric) => ({ device: 'kitchen', metric, timeUs: us(minute), value: 4 }));
        step(minute, (engine, rules) => record(engine.evaluate(TARGET, rules, columnsOf(readings), us(minute))));
      }
    },
  };
}

test('one dead probe raises an alert that lasts until it returns, but only with per_metric', () => {
  for (const [isPerMetric, expected] of [
    [true, ['10 raised freezer', '20 cleared freezer']],
    [undefined, []],
  ] as const) {
    const { send, log } = openKitchen({ per_metric: isPerMetric });
    send([0], 'freezer', 'fridge');
    send([5, 10, 15], 'fridge');
    send([20], 'fridge', 'freezer');
    assert.deepEqual(log, expected);
  }
});

test('a device that dies raises one alert, which follows the probes that return and fail', () => {
  const { send, step, log } = openKitchen();
  send([0], 'freezer');
  send([0.5], 'fridge');
  send([30], 'fridge');
  step(45);
  assert.deepEqual(log, ['10 raised freezer fridge', '30 updated freezer', '40 updated freezer fridge']);
});

test('a metric that the device never sent is not watched, and one that was already dead counts from the sweep', () => {
  const { send, sweep, log } = openKitchen();
  send([0, 10, 20], 'fridge');
  sweep(21);
  send([30, 35], 'fridge');
  assert.deepEqual(log, ['31 raised freezer']);
});

test('removing a probe cancels its alert, and the other is still watched', () => {
  for (const edited of [{ removed_probes: ['kitchen/freezer'] }, { scope: { metrics: ['fridge'] } }]) {
    const { send, sweep, step, edit, log } = openKitchen();
    send([0], 'freezer', 'fridge');
    send([9, 18], 'fridge');
    edit(edited);
    sweep(19);
    send([25, 34], 'fridge');
    step(50);
    assert.deepEqual(log, ['10 raised freezer', '19 cancelled', '44 raised fridge']);
  }
});

test('an outage of ingest does not make the second probe silent', () => {
  const { send, log } = openKitchen({}, new IngestDowntime([[us(19), us(60)]]));
  send([0], 'freezer', 'fridge');
  send([9, 18, 61], 'fridge');
  assert.deepEqual(log, ['10 raised freezer']);
});

test('a rule that lets one probe hide another gets a hint, and a finding where a device has two', () => {
  const hints = (isPerMetric: boolean | undefined, unit: string) => {
    const rule = silence({ per_metric: isPerMetric });
    const metrics = new Map(Object.entries({ fridge: 'Cel', freezer: unit }));
    const device = { ...TARGET, id: 'kitchen', site: null, owner: null, position: null, metrics };
    return [hiddenProbeWarnings(rule).length, checkHiddenProbes(rule, [{ ...device, status: 'Actual' }]).length];
  };
  assert.deepEqual(hints(undefined, 'Cel'), [1, 1]);
  assert.deepEqual(hints(undefined, '%RH'), [1, 0]);
  assert.deepEqual(hints(false, 'Cel'), [0, 0]);
});
