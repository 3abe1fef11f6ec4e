import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  DetectionReplay,
  type ReplayDevice,
  type ReplayTransition,
} from '../../../../../core/detection/engine/detection-replay.ts';
import { ruleSchema, type Rule } from '../../../../../core/detection/rules/rule.ts';

const us = (timeS: number): number => 1_700_000_000e6 + timeS * 1e6;
const common = { version: 1, severity: 'Minor', headline: 'Rule' };

const high = (changes: Record<string, unknown> = {}): Rule =>
  ruleSchema.parse({
    kind: 'threshold',
    id: 'high',
    ...common,
    scope: { metrics: ['x'] },
    when: 'above',
    limit: 10,
    clear_limit: 5,
    ...changes,
  });

const together = (changes: Record<string, unknown> = {}): Rule =>
  ruleSchema.parse({
    kind: 'quorum',
    id: 'together',
    ...common,
    triggers: ['high'],
    k: 2,
    within_m: 10_000,
    window_s: 5,
    clear_after_s: 30,
    ...changes,
  });

/** Some hundred metres apart, each of its own owner. */
function deviceOf(index: number, changes: Partial<ReplayDevice> = {}): ReplayDevice {
  return {
    device: `dev-${index}`,
    site: null,
    owner: `owner-${index}`,
    zones: ['hill'],
    tags: [],
    status: 'Actual',
    position: { lat: 47 + index / 100, lon: 19 },
    ...changes,
  };
}

const DEVICES = [deviceOf(1), deviceOf(2), deviceOf(3)];

function send(run: DetectionReplay, device: string, timeS: number, value: number, arrivedS = timeS): readonly string[] {
  const readings = [{ device, metric: 'x', timeUs: us(timeS), value }];
  return run.receive({ device, arrivedUs: us(arrivedS), readings }).map(inWords);
}

const pass = (run: DetectionReplay, timeS: number): readonly string[] => run.advanceTo(us(timeS)).map(inWords);

function inWords(told: ReplayTransition): string {
  const nowS = (told.nowUs - us(0)) / 1e6;
  const who = told.of === 'device' ? told.device : 'all';
  return `${who} ${told.rule.id} ${told.transition.kind}@${(told.transition.atUs - us(0)) / 1e6} at ${nowS}`;
}

test('readings are evaluated as they come, those of an unknown device not at all', () => {
  const run = new DetectionReplay([high()], DEVICES);
  assert.deepEqual(send(run, 'dev-1', 0, 11), ['dev-1 high raised@0 at 0']);
  assert.deepEqual(send(run, 'dev-9', 1, 11), []);
  assert.deepEqual(send(run, 'dev-1', 2, 1), ['dev-1 high cleared@2 at 2']);
});

test('a pack may list its readings in any order', () => {
  const run = new DetectionReplay([high()], DEVICES);
  const readings = [2, 0, 1].map((timeS) => ({
    device: 'dev-1',
    metric: 'x',
    timeUs: us(timeS),
    value: 11 - timeS * 5,
  }));
  assert.deepEqual(run.receive({ device: 'dev-1', arrivedUs: us(3), readings }).map(inWords), [
    'dev-1 high raised@0 at 3',
    'dev-1 high cleared@2 at 3',
  ]);
});

test('time tells of itself what is due, each second while something waits', () => {
  const run = new DetectionReplay([high({ duration_s: 10 })], DEVICES);
  assert.deepEqual(send(run, 'dev-1', 0, 11), []);
  assert.deepEqual(pass(run, 11), [], 'the log may be a second behind');
  assert.deepEqual(pass(run, 100), ['dev-1 high raised@10 at 12']);
});

test('devices that agree raise an alert, which clears by itself', () => {
  const run = new DetectionReplay([high({ emits: 'trigger' }), together()], DEVICES);
  assert.deepEqual(send(run, 'dev-1', 0, 11), ['dev-1 high raised@0 at 0']);
  assert.deepEqual(send(run, 'dev-2', 1, 11), ['dev-2 high raised@1 at 1', 'all together raised@0 at 1']);
  assert.deepEqual(pass(run, 30), []);
  assert.deepEqual(pass(run, 60), ['all together cleared@0 at 31']);
});

test('a rule that alerts has no vote, nor has a device without a position', () => {
  const [one, two] = DEVICES;
  assert.ok(one !== undefined && two !== undefined);
  const alerting = new DetectionReplay([high(), together()], DEVICES);
  const nowhere = new DetectionReplay([high({ emits: 'trigger' }), together()], [one, { ...two, position: undefined }]);
  for (const run of [alerting, nowhere]) {
    send(run, 'dev-1', 0, 11);
    assert.deepEqual(send(run, 'dev-2', 1, 11), ['dev-2 high raised@1 at 1']);
  }
});

test('who was heard and has felt nothing speaks against it', () => {
  const tellLast = (isThere: boolean): readonly string[] => {
    const run = new DetectionReplay([high({ emits: 'trigger' }), together({ fraction: 0.9 })], DEVICES);
    send(run, 'dev-1', 0, 11);
    if (isThere) for (const timeS of [1, 2, 3, 4]) send(run, 'dev-2', timeS, 0);
    return send(run, 'dev-3', 2, 11, 5);
  };
  assert.deepEqual([tellLast(false).length, tellLast(true).length], [2, 1]);
});

test('each alert of a quorum has a subject of its own', () => {
  const devices = [0, 1, 100, 101].map((index) => deviceOf(index));
  const run = new DetectionReplay([high({ emits: 'trigger' }), together()], devices);
  const subjects = devices
    .flatMap(({ device }) =>
      run.receive({ device, arrivedUs: us(0), readings: [{ device, metric: 'x', timeUs: us(0), value: 11 }] }),
    )
    .flatMap((told) => (told.of === 'quorum' ? [told.transition.subject] : []));
  assert.equal(new Set(subjects).size, 2);
});

test('a device that has missed three of its intervals speaks against nothing', () => {
  const run = new DetectionReplay([high({ emits: 'trigger' }), together({ fraction: 0.9 })], DEVICES);
  send(run, 'dev-1', 0, 11);
  for (const timeS of [1, 2, 3, 4]) send(run, 'dev-2', timeS, 0);
  assert.equal(send(run, 'dev-3', 2, 11, 10).at(-1), 'all together raised@0 at 10');
});
