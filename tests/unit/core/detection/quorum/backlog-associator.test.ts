import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BacklogAssociator } from '../../../../../core/detection/quorum/backlog-associator.ts';
import { QuorumEngine, type QuorumDecision } from '../../../../../core/detection/quorum/quorum-engine.ts';
import { quorumRuleSchema } from '../../../../../core/detection/rules/rule.ts';

const us = (seconds: number): number => (1_700_000_000 + seconds) * 1e6;
const RULES = [
  quorumRuleSchema.parse({
    kind: 'quorum',
    id: 'city',
    version: 1,
    severity: 'Severe',
    headline: 'Shaking',
    triggers: ['shaken'],
    k: 3,
    within_m: 20_000,
    window_s: 2,
    clear_after_s: 60,
  }),
];

/** One pass of the worker at `nowS`, with a trigger of each device at `atS`. Returns `<kind> <votes>` of live transitions. */
function pass(associator: BacklogAssociator, devices: number[], atS: number, completeUs: number, nowS: number) {
  const decisions: QuorumDecision[] = devices.flatMap((index) => {
    const trigger = {
      id: `${atS}-${index}`,
      rule: 'shaken',
      device: `dev-${index}`,
      site: null,
      owner: null,
      zones: [],
      position: { lat: 47 + index / 1000, lon: 19 },
      metric: 'x',
      onsetUs: us(atS),
      peak: 1,
      status: 'Actual' as const,
    };
    const received = { message: { kind: 'raised' as const, trigger }, receivedUs: us(atS) };
    return associator.receive(RULES, received, completeUs === Infinity && atS === nowS, us(nowS));
  });
  for (let next; (next = associator.applyNext(RULES, completeUs, us(nowS)));) decisions.push(...next);
  decisions.push(...associator.advance(RULES, completeUs, us(nowS)), ...associator.publishDeferred(RULES, us(nowS)));
  return decisions.map(({ transition: { kind, evidence } }) => `${kind} ${evidence.measure}`);
}

const start = (): BacklogAssociator => new BacklogAssociator(new QuorumEngine(), us(0), []);

test('live triggers raise their alert in the same pass while a shard is an hour behind', () => {
  const associator = start();
  assert.deepEqual(pass(associator, [1, 2, 3], 3600, us(0), 3600), ['raised 3']);
  assert.deepEqual(pass(associator, [0], 3599, Infinity, 3610), ['updated 4']);
  assert.deepEqual(pass(associator, [], 0, Infinity, 3700), ['cleared 4']);
  assert.deepEqual([associator.takePast(), associator.isCatchingUp], [[], false]);
});

test('a backlog of seconds raises its alert at the deciding vote, without waiting for slower shards', () => {
  assert.deepEqual(pass(start(), [0, 1, 2, 3, 4, 5], 100, us(99), 107), ['raised 3', 'updated 6']);
});

test('an older backlog waits for slower shards, and raises its alert with all votes', () => {
  const associator = start();
  assert.deepEqual(pass(associator, [0, 1, 2, 3, 4, 5], 100, us(99), 120), []);
  assert.deepEqual(pass(associator, [], 0, us(99), 122), ['raised 6']);
});

test('an alert from before an outage is cleared after it, without a new warning for what has passed', () => {
  const associator = start();
  assert.deepEqual(pass(associator, [0, 1, 2], 10, Infinity, 10), ['raised 3']);
  assert.deepEqual(pass(associator, [3, 4, 5], 11, Infinity, 200), ['cleared 6']);
  assert.deepEqual(associator.takePast(), []);
});

test('an event that ends before the slowest shard has caught up is not reported again as a past one', () => {
  const associator = start();
  assert.deepEqual(pass(associator, [1, 2, 3], 100, us(0), 100), ['raised 3']);
  assert.deepEqual(pass(associator, [9], 200, us(0), 200), ['cleared 3']);
  assert.deepEqual(pass(associator, [0], 99, Infinity, 210), []);
  assert.deepEqual(associator.takePast(), []);
});

test('an earthquake is raised after the clock is corrected, whatever its stations reported while it was ahead', () => {
  for (const early of [[9], [0], [0, 1, 2]]) {
    const associator = start();
    pass(associator, early, 3600, Infinity, 3600);
    const ended = associator.followClock(RULES, us(30)).map(({ transition }) => transition.kind);
    assert.deepEqual(ended, early.length === 3 ? ['cleared'] : []);
    assert.equal(pass(associator, [0, 1, 2], 30, Infinity, 30).at(-1), 'raised 3', String(early));
  }
});
