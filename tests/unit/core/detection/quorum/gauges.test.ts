import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { EMPTY_QUORUM_STATE, type QuorumState } from '../../../../../core/detection/quorum/quorum-state.ts';
import type { QuorumTransition } from '../../../../../core/detection/quorum/quorum-event.ts';
import type { TriggerMessage } from '../../../../../core/detection/quorum/trigger.ts';
import type { QuorumRule } from '../../../../../core/detection/rules/rule.ts';
import { advanceQuorum, associateTrigger } from '../../../../support/quorum-course.ts';
import { networkOf, quakeRule, raised, START_US, type TestDevice } from '../../../../support/wave-triggers.ts';

/** A kilometre, in degrees of the equator. */
const KM = 1 / 111.195;

/** Two gauges within ten kilometres and ten seconds, without a wave. */
const flood = (changes: Record<string, unknown> = {}): QuorumRule =>
  quakeRule({
    wave: undefined,
    k: 2,
    fraction: 0,
    within_m: 10_000,
    window_s: 10,
    clock_uncertainty_s: 0,
    clear_after_s: 60,
    levels: [],
    ...changes,
  });

const gauge = (km: number, changes: Partial<TestDevice> = {}): TestDevice => ({
  device: `at-${km}`,
  site: null,
  owner: null,
  position: { lat: 0, lon: 19 + km * KM },
  ...changes,
});

/** The news of a gauge at a second, which comes at once. */
type Vote = readonly [km: number, timeS: number, peak?: number, kind?: TriggerMessage['kind']];

/** What is told of votes, as `kind votes`, and what is known then. */
function follow(rule: QuorumRule, votes: readonly Vote[], known: QuorumState = EMPTY_QUORUM_STATE) {
  let state = known;
  const transitions: QuorumTransition[] = [];
  for (const [km, timeS, peak = 1, kind = 'raised'] of votes) {
    const nowUs = START_US + timeS * 1e6;
    const { trigger } = raised(gauge(km), nowUs, peak);
    const after = associateTrigger(rule, state, { kind, trigger }, networkOf([], nowUs), nowUs);
    state = after.state;
    transitions.push(...after.transitions);
  }
  return { state, transitions, told: transitions.map(({ kind, evidence }) => `${kind} ${evidence.measure}`) };
}

const TWO: readonly Vote[] = [
  [0, 0],
  [5, 1],
];

test('votes agree up to the window and the distance, from the first of them', () => {
  const raises = (votes: readonly Vote[]) => follow(flood(), votes).told.length === 1;
  assert.deepEqual(
    [
      raises([
        [0, 0],
        [9.99, 10],
      ]),
      raises([
        [0, 0],
        [9.99, 10.001],
      ]),
    ],
    [true, false],
  );
  assert.equal(
    raises([
      [0, 0],
      [10.01, 1],
    ]),
    false,
  );
  assert.equal(
    follow(flood({ k: 3 }), [
      [0, 0],
      [9, 1],
      [-9, 2],
    ]).told.length,
    1,
    'the first one is between them',
  );
  assert.equal(
    follow(flood({ k: 3 }), [
      [-9, 0],
      [0, 1],
      [9, 2],
    ]).told.length,
    0,
  );
});

test('a rule may want many votes, also beside an alert that goes on', () => {
  const rule = flood({ k: 30, window_s: 60 });
  const votes = (fromKm: number, fromS: number, count: number): readonly Vote[] =>
    Array.from({ length: count }, (_, index) => [fromKm + index / 100, fromS + index / 100]);
  assert.deepEqual(follow(rule, votes(0, 0, 29)).told, []);
  assert.deepEqual(follow(rule, [...votes(0, 0, 30), ...votes(12, 10, 45)]).told, ['raised 30', 'raised 45']);
});

test('a vote that fits joins the alert, and is told when there are twice as many', () => {
  const { told, state } = follow(flood(), [...TWO, [1, 2], [2, 3], [3, 4]]);
  assert.deepEqual(told, ['raised 2', 'updated 4']);
  assert.equal(state.events[0]?.members.length, 5);
  assert.deepEqual(state.open, []);
});

test('who votes again keeps the alert going for as long as it takes to clear; anybody else has the window', () => {
  const membersAfter = (vote: Vote) => {
    const { state } = follow(flood(), [...TWO, vote]);
    return [state.events[0]?.members.length, state.open.length, ((state.events[0]?.shookUs ?? 0) - START_US) / 1e6];
  };
  assert.deepEqual(membersAfter([0, 61]), [2, 0, 61]);
  assert.deepEqual(membersAfter([0, 61.1]), [2, 1, 1]);
  assert.deepEqual(membersAfter([7, 11]), [3, 0, 11]);
  assert.deepEqual(membersAfter([7, 11.1]), [2, 1, 1]);
  assert.deepEqual(membersAfter([10.1, 2]), [2, 1, 1]);
});

test('what is told again has the largest peak of each, whichever way it comes', () => {
  const rule = flood({ levels: [{ severity: 'Extreme', peak: 5 }] });
  for (const kind of ['raised', 'updated'] as const) {
    const { transitions } = follow(rule, [
      ...TWO,
      [0, 2, 5, kind],
      [5, 3, 4.9, kind],
      [5, 4, 6, kind],
      [0, 5, 2, kind],
    ]);
    assert.deepEqual(
      transitions.map(({ severity, evidence }) => [severity, evidence.readings.map(({ value }) => value)]),
      [
        ['Moderate', [1, 1]],
        ['Extreme', [5, 6]],
      ],
    );
  }
});

test('a vote that has become stronger counts so also before the others come', () => {
  const rule = flood({ levels: [{ severity: 'Extreme', peak: 5 }] });
  const { transitions } = follow(rule, [
    [0, 0],
    [0, 1, 7, 'updated'],
    [5, 2, 8],
  ]);
  assert.deepEqual(
    transitions.map(({ severity }) => severity),
    ['Extreme'],
  );
});

test('of a device its newest trigger waits', () => {
  const { transitions } = follow(flood(), [
    [0, 0],
    [0, 5],
    [5, 8],
  ]);
  assert.deepEqual(
    transitions[0]?.evidence.readings.map(({ time_us: timeUs }) => (timeUs - START_US) / 1e6),
    [5, 8],
  );
});

test('a vote that fits two alerts joins the one that is nearer in time', () => {
  const second: readonly Vote[] = [
    [15, 8],
    [15.1, 8.1],
    [15.2, 8.2],
  ];
  const { state } = follow(flood(), [...TWO, ...second, [8, 10]]);
  assert.deepEqual(
    state.events.map(({ members }) => members.length),
    [2, 4],
  );
});

test('a vote finds the nearest others, however many wait that have one vote together', () => {
  const rule = flood({ k: 4 });
  const many = Array.from({ length: 24 }, (_, index) => gauge(index / 10, { owner: `owner-${index % 3}` }));
  let state = EMPTY_QUORUM_STATE;
  const told = [...many, gauge(5)].map((device, index) => {
    const nowUs = START_US + index;
    const after = associateTrigger(rule, state, raised(device, nowUs), networkOf([], nowUs), nowUs);
    state = after.state;
    return after.transitions.length;
  });
  assert.deepEqual([told.indexOf(1), told.length], [24, 25]);
});

test('who triggers all the time and is silent now does not speak against an alert', () => {
  const raisesWith = (quarantine: object) => {
    const rule = flood({ fraction: 0.6, quarantine });
    let { state } = follow(rule, [
      [1, -300],
      [1, -290],
      [1, -280],
    ]);
    return TWO.flatMap(([km, timeS]) => {
      const nowUs = START_US + timeS * 1e6;
      const around = networkOf([gauge(1), gauge(2)], nowUs + 5e6);
      const after = associateTrigger(rule, state, raised(gauge(km), nowUs), around, nowUs);
      state = after.state;
      return after.transitions;
    }).length;
  };
  assert.equal(raisesWith({ triggers: 1, within_s: 600 }), 1);
  assert.equal(raisesWith({ triggers: 3, within_s: 600 }), 0);
});

test('the end of a trigger takes no vote back, and the same again changes nothing', () => {
  const { state } = follow(flood(), TWO.slice(0, 1));
  assert.equal(follow(flood(), [[0, 5, 1, 'cleared']], state).state, state);
  assert.equal(follow(flood(), [[0, 0]], state).state, state);
});

test('what comes a minute after the longest window is past', () => {
  const rule = flood();
  const late = (afterS: number) =>
    associateTrigger(
      rule,
      EMPTY_QUORUM_STATE,
      raised(gauge(0), START_US),
      networkOf([], START_US),
      START_US + afterS * 1e6,
    ).state;
  assert.equal(late(70).open.length, 1);
  assert.equal(late(70.1), EMPTY_QUORUM_STATE);
});

test('beyond the distance from an alert that goes on there is another one, which takes half as many votes again', () => {
  const beside = (km: number, votes: number): readonly Vote[] =>
    Array.from({ length: votes }, (_, index) => [km + index / 10, 20 + index / 10]);
  assert.deepEqual(follow(flood(), [...TWO, ...beside(15, 2)]).told, ['raised 2']);
  assert.deepEqual(follow(flood(), [...TWO, ...beside(15, 3)]).told, ['raised 2', 'raised 3']);
  assert.deepEqual(follow(flood(), [...TWO, ...beside(25, 2)]).told, ['raised 2', 'raised 2'], 'far from both');
  assert.deepEqual(follow(flood(), [...TWO, ...beside(9.5, 8)]).told, ['raised 2'], 'where the first one is');
});

test('time forgets votes that stay alone, and ends an alert that nobody keeps going', () => {
  const rule = flood();
  const pass = (state: QuorumState, timeS: number) => {
    const nowUs = START_US + timeS * 1e6;
    return advanceQuorum(rule, state, networkOf([], nowUs), nowUs);
  };
  const alone = follow(rule, TWO.slice(0, 1)).state;
  assert.equal(pass(alone, 70).state.open.length, 1);
  assert.equal(pass(alone, 70.1).state.open.length, 0);
  const event = follow(rule, TWO).state;
  assert.deepEqual([pass(event, 60.9).transitions, pass(event, 60.9).state.events], [[], event.events]);
  const over = pass(event, 61);
  assert.deepEqual([over.transitions.length, over.transitions[0]?.kind, over.state.events.length], [1, 'cleared', 0]);
});

test('an alert is taken back when too few of those around have heard it, and its votes were false', () => {
  const rule = flood({ fraction: 0.5 });
  const { state } = follow(rule, TWO);
  const among = (silent: number) => {
    const devices = Array.from({ length: silent }, (_, index) => gauge(0.1 + index / 100));
    return advanceQuorum(rule, state, networkOf(devices, START_US + 3e6), START_US + 3e6);
  };
  assert.deepEqual(among(6).transitions, [], 'a quarter has');
  const taken = among(7);
  assert.deepEqual(
    taken.transitions.map(({ kind }) => kind),
    ['cancelled'],
  );
  assert.deepEqual(Object.keys(taken.state.falseTriggers), ['at-0', 'at-5']);
});

test('of one owner no more than eight votes wait, the newest', () => {
  let state = EMPTY_QUORUM_STATE;
  for (let km = 0; km < 20; km += 1) {
    const news = raised(gauge(km * 100, { owner: km < 10 ? 'many' : null }), START_US + km);
    state = associateTrigger(flood(), state, news, networkOf([], START_US), START_US + km).state;
  }
  const names = state.open.map(({ device }) => device);
  assert.deepEqual([names.length, names[0]], [18, 'at-200']);
});

test('a device that goes into quarantine loses its waiting vote, and the others keep theirs', () => {
  const rule = flood({ k: 3, quarantine: { triggers: 1, within_s: 600 } });
  assert.deepEqual(
    follow(rule, [...TWO, [5, 2]]).state.open.map(({ device }) => device),
    ['at-0'],
  );
});

test('an alert clears by its last vote, not by the one that raised it', () => {
  const { state } = follow(flood(), [...TWO, [5, 30]]);
  const endsAt = (timeS: number) =>
    advanceQuorum(flood(), state, networkOf([], 0), START_US + timeS * 1e6).transitions.length;
  assert.deepEqual([endsAt(89), endsAt(90)], [0, 1]);
});

test('a vote of an alert that comes again changes nothing', () => {
  const { state } = follow(flood(), TWO);
  assert.equal(follow(flood(), TWO, state).state, state);
});

test('time forgets false triggers also while nothing else happens', () => {
  const state = { ...EMPTY_QUORUM_STATE, falseTriggers: { 'at-0': [START_US] } };
  assert.deepEqual(advanceQuorum(flood(), state, networkOf([], 0), START_US + 601e6).state, EMPTY_QUORUM_STATE);
  assert.equal(advanceQuorum(flood(), state, networkOf([], 0), START_US + 1e6).state, state);
});

test('many devices with one vote together do not hide the votes behind them', () => {
  const school = Array.from({ length: 30 }, (_, index) => gauge(index / 1000, { site: 'school' }));
  const owned = Array.from({ length: 24 }, (_, index) => gauge(index / 1000, { owner: `owner-${index % 3}` }));
  for (const [crowd, k] of [
    [school, 3],
    [owned, 5],
  ] as const) {
    let state = EMPTY_QUORUM_STATE;
    for (const [index, device] of [...crowd, gauge(5), gauge(-5)].entries()) {
      assert.equal(state.events.length, 0);
      const nowUs = START_US + index * 1000;
      ({ state } = associateTrigger(flood({ k }), state, raised(device, nowUs), networkOf([], nowUs), nowUs));
    }
    assert.equal(state.events.length, 1, `k = ${k}`);
  }
});

test('an earlier trigger that is alone keeps no quorum from alerting', () => {
  const { told, state } = follow(flood(), [[-12, -1], ...TWO]);
  assert.deepEqual([told, state.open.map(({ device }) => device)], [['raised 2'], ['at--12']]);
});

test('nor does one that is near enough, but among silent devices', () => {
  const silent = [-10, -11, -12, -13, -14].map((km) => gauge(km));
  let state = EMPTY_QUORUM_STATE;
  for (const [second, km] of [-9, 0, 0.5].entries()) {
    const nowUs = START_US + second * 1e6;
    const network = networkOf(silent, nowUs + 60e6);
    ({ state } = associateTrigger(flood({ fraction: 0.6 }), state, raised(gauge(km), nowUs), network, nowUs));
  }
  assert.deepEqual(
    state.events.map(({ members }) => members.map(({ device }) => device)),
    [['at-0', 'at-0.5']],
  );
});

test('votes alert exactly when k of them are near the first of those k, whoever else has triggered', async () => {
  // Never 10 km apart to the metre.
  const places = fc.uniqueArray(
    fc.integer({ min: -10, max: 10 }).map((step) => 3 * step),
    { maxLength: 7 },
  );
  await fc.assert(
    fc.property(places, fc.integer({ min: 2, max: 4 }), (kms, k) => {
      const agree = kms.some((first, at) => kms.slice(at).filter((km) => Math.abs(km - first) < 10).length >= k);
      const { told } = follow(
        flood({ k }),
        kms.map((km, second) => [km, second]),
      );
      assert.equal(told.length > 0, agree);
    }),
  );
});
