import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { z } from 'zod';
import {
  parseDetectionCheckpoint,
  serialiseDetectionCheckpoint,
} from '../../../../../contracts/redis/detect-checkpoint.ts';
import { Detector, triggerActivityOf } from '../../../../../core/detection/engine/detector.ts';
import { DeviceRuleEngine } from '../../../../../core/detection/engine/device-rule-engine.ts';
import { ReadingColumns } from '../../../../../core/detection/state/reading-columns.ts';
import { RuleIndex } from '../../../../../core/detection/engine/rule-index.ts';
import { ruleSchema } from '../../../../../core/detection/rules/rule.ts';
import { GeophoneDifferentiator, inputMetricsOf } from '../../../../../core/detection/signal/geophone.ts';
import { RuleDeviceCoverage } from '../../../../../core/health/coverage.ts';
import type { FleetDevice } from '../../../../../core/health/finding.ts';

const SHIPPED = z
  .array(z.looseObject({}))
  .parse(JSON.parse(readFileSync('deploy/rules/earthquake.json', 'utf8')))
  .map((rule) => ruleSchema.parse({ version: 1, ...rule }));
const TARGET = { device: 'shake', zones: [], tags: [] };
const START_US = 1_800_000_000e6;

/** One second of `vel_z` at 100 Hz. */
function velocitySecond(second: number, velocityAt: (s: number) => number, unit = 'm/s') {
  const readings = Array.from({ length: 100 }, (_, index) => ({
    device: TARGET.device,
    metric: 'vel_z',
    unit,
    timeUs: START_US + second * 1e6 + index * 1e4,
    value: velocityAt(second + index / 100),
  }));
  const nowUs = START_US + (second + 1) * 1e6;
  const times = { arrivedUs: nowUs, receivedUs: nowUs, createdUs: nowUs };
  return { ...times, readings: new ReadingColumns().load(readings) };
}

/** Noise, and from second 30 on a 2 Hz wave whose acceleration peaks at 0.126 m/s². */
const quake = (s: number): number => 4e-5 + 1e-7 * Math.sin(s * 97) + (s < 30 ? 0 : 0.01 * Math.sin(4 * Math.PI * s));

test('velocity triggers as acceleration, which other rules do not see', () => {
  const alarm = { kind: 'threshold', id: 'alarm', version: 1, severity: 'Minor', headline: 'Alarm', when: 'beyond' };
  const rules = new RuleIndex([
    ...SHIPPED,
    ruleSchema.parse({ ...alarm, scope: { metrics: ['acc_z'] }, limit: 0.01, clear_limit: 0.005 }),
  ]);
  const run = (unit: string) => {
    const detector = new Detector(new DeviceRuleEngine());
    return Array.from({ length: 33 }, (_, s) => detector.receive(TARGET, rules, velocitySecond(s, quake, unit)));
  };
  const results = run('m/s');
  const raised = results.flatMap(({ caused }) => caused).filter(({ transition }) => transition.kind === 'raised');
  assert.deepEqual(
    raised.map(({ rule, transition }) => [rule.id, transition.strength?.unit]),
    [['shaking', 'm/s2']],
  );
  const peak = results.flatMap(({ reports }) => reports).at(-1)?.motion.recent;
  assert.ok(peak !== undefined && Math.abs(peak.acceleration / 0.126 - 1) < 0.1, JSON.stringify(peak));
  assert.ok(Math.abs(peak.velocity / 0.01 - 1) < 0.2, JSON.stringify(peak));
  assert.equal(run('Cel').flatMap(({ caused }) => caused).length, 0);
});

test('a geophone is an online station, unless it is stuck', () => {
  const rules = new RuleIndex(SHIPPED);
  const detector = new Detector(new DeviceRuleEngine());
  const sensor = detector.sensors.of(TARGET.device);
  for (let second = 0; second < 30; second += 1) detector.receive(TARGET, rules, velocitySecond(second, quake));
  const pack = velocitySecond(30, quake);
  const { usedGeophone } = detector.receive(TARGET, rules, pack);
  assert.equal(triggerActivityOf(TARGET, rules, pack, usedGeophone)?.rules[0]?.id, 'shaking');
  assert.deepEqual([sensor.state.problems, Math.round(sensor.state.motion?.rateHz ?? 0)], [[], 100]);
  const flat = (): number => 4e-5;
  for (let second = 31; second < 60; second += 1) detector.receive(TARGET, rules, velocitySecond(second, flat));
  assert.equal(sensor.isStuck, true);
});

test('after a takeover, differentiation continues from the checkpoint', () => {
  const derive = (differentiator: GeophoneDifferentiator, second: number): number | undefined =>
    differentiator.derive('shake', velocitySecond(second, quake).readings, 0, Infinity)?.measured.length;
  const first = new GeophoneDifferentiator();
  for (const second of [0, 1, 2]) derive(first, second);
  const fields = serialiseDetectionCheckpoint({ position: '0', states: new Map(), geophones: first.takeChanged() });
  assert.equal(derive(new GeophoneDifferentiator(parseDetectionCheckpoint(fields).geophones), 3), 100);
});

test('coverage and backtests count a station that sends only velocity', () => {
  const station = (id: string, unit: string): FleetDevice => ({
    id,
    zones: [],
    tags: [],
    site: null,
    owner: null,
    status: 'Actual',
    position: null,
    metrics: new Map([['vel_z', unit]]),
  });
  const { usable } = new RuleDeviceCoverage(SHIPPED, [station('a', 'm/s'), station('b', 'Cel')]).devicesOf('shaking');
  assert.deepEqual(
    usable.map(({ id }) => id),
    ['a'],
  );
  assert.ok(SHIPPED.flatMap(inputMetricsOf).includes('vel_z'));
});
