import assert from 'node:assert/strict';
import { test } from 'node:test';
import { pointAtBearing, distanceM } from '../../../../core/geo/position.ts';
import { EMPTY_HISTORY, extendHistory } from '../../../../core/place-warning/history.ts';
import { DAY_S } from '../../../../core/time/units.ts';
import { countEntries, judge, type Catalogue } from '../../../../core/track-record/judge.ts';
import { shakingOfMagnitude } from '../../../../testbed/alerts/shaking.ts';

const TOWN = { name: 'Town', position: { lat: 17, lon: -99 } };
const STATIONS = [0, 120, 240].map((bearing) => pointAtBearing(TOWN.position, bearing, 10_000));
const START_MS = Date.UTC(2026, 0, 1);

const eventAt = (id: string, atS: number, km: number, magnitude: number, bearing = 90) => {
  const origin = {
    ...pointAtBearing(TOWN.position, bearing, km * 1000),
    depth_m: 10_000,
    time_us: (START_MS + atS * 1000) * 1000,
  };
  return { id, origin, magnitude, region: '' };
};
type Event = ReturnType<typeof eventAt>;
/** Shows that the catalogue lists earthquakes from M3 here. */
const SMALL = eventAt('small', -5 * DAY_S, 200, 3);

/** Raised 2 s after the cause's wave has passed the stations. Each estimate is the seconds since then, and a magnitude. */
function alertOf(id: string, cause: Event, { kmS = 6.2, thought = cause, estimates = [[0, cause.magnitude]] } = {}) {
  const votes = STATIONS.map((position) => ({
    position,
    ms: cause.origin.time_us / 1000 + Math.hypot(distanceM(cause.origin, position), 10_000) / kmS,
  }));
  const raisedMs = Math.max(...votes.map(({ ms }) => ms)) + 2000;
  const { origin } = thought;
  let [history, shaking] = [EMPTY_HISTORY, undefined as ReturnType<typeof shakingOfMagnitude> | undefined];
  for (const [afterS = 0, magnitude = 0] of estimates) {
    shaking = shakingOfMagnitude(origin, magnitude, shaking);
    history = extendHistory(history, { origin, shaking }, origin, (raisedMs + afterS * 1000) * 1000);
  }
  const times = { beganMs: origin.time_us / 1000, raisedMs, publishedMs: raisedMs + 60_000 };
  return {
    earthquake: {
      id,
      purpose: 'actual' as const,
      position: origin,
      origin,
      shaking,
      warning_history: history,
      ...times,
    },
    votes,
  };
}

type Alert = Parameters<typeof judge>[0][number];

/** Each station measured these accelerations, in m/s². */
const measuring = (alert: Alert, highest: number, first = highest): Alert => ({
  ...alert,
  votes: alert.votes.map((vote) => ({ ...vote, peakMS2: { first, highest } })),
});

const withoutEstimate = (alert: Alert): Alert => ({
  ...alert,
  earthquake: { ...alert.earthquake, origin: undefined, shaking: undefined, warning_history: undefined },
});

function grade(alerts: Parameters<typeof judge>[0], events: readonly Event[], readAfterS = 2 * DAY_S) {
  const { entries, unwarned } = judge(alerts, { source: 'X', events, readMs: START_MS + readAfterS * 1000 }, [TOWN]);
  const all = [...entries, ...unwarned.map(({ entry }) => entry).filter(({ places }) => places.length > 0)];
  const lines = all.map(({ outcome, alert, official }) => [outcome, alert?.id, official?.id].filter(Boolean).join(' '));
  return { lines: lines.sort(), entries: all, counts: countEntries(all) };
}

test('an alert whose epicentre is 300 km off is a hit, timed by the official origin', () => {
  const quake = eventAt('quake', 0, 150, 7);
  const { lines, entries } = grade([alertOf('a', quake, { thought: eventAt('', 0, 150, 7, 270) })], [quake, SMALL]);
  assert.deepEqual(lines, ['hit a quake']);
  const seconds = entries[0]?.places[0]?.warning_s ?? NaN;
  assert.ok(Math.abs(seconds - (150 / 3.7 - 159 / 6.2 - 2)) < 0.5, `${seconds} s`);
});

test('two earthquakes within a minute each get their own alert, and one alert does not hide the other', () => {
  // The second begins later, but its waves arrive first.
  const [far, near] = [eventAt('far', 0, 250, 6.8), eventAt('near', 20, 15, 4.8)];
  const [ofFar, ofNear] = [alertOf('a', far, { kmS: 6.8 }), alertOf('b', near)];
  assert.deepEqual(grade([ofFar, ofNear], [far, near]).lines, ['hit a far', 'hit b near']);
  assert.deepEqual(grade([ofNear], [far, near]).lines, ['hit b near', 'miss far']);
  assert.deepEqual(grade([ofFar], [far, near]).lines, ['hit a far', 'miss near']);
});

test('the median of two warnings lies between them', () => {
  const quakes = [eventAt('a', 0, 80, 7), eventAt('b', 3600, 150, 7)];
  const { entries, counts } = grade(
    quakes.map((quake) => alertOf(quake.id, quake)),
    quakes,
  );
  const [first = NaN, second = NaN] = entries.map(({ places }) => places[0]?.warning_s ?? NaN);
  assert.ok(Math.abs((counts.median_warning_s ?? NaN) - (first + second) / 2) < 0.06);
});

test('a distant earthquake explains the alert minutes later, and not one at its origin time', () => {
  const distant = eventAt('distant', 0, 3000, 7.8);
  const late = alertOf('late', distant, { kmS: 8.7, thought: eventAt('', 340, 40, 5), estimates: [[0, 5]] });
  const { lines, counts } = grade([alertOf('early', eventAt('', 0, 30, 5)), measuring(late, 0.005)], [distant, SMALL]);
  assert.deepEqual(lines, ['false-alert early', 'hit late distant']);
  assert.deepEqual([counts.needless, counts.places_warned_in_time], [1, 0]);
});

test('a distant earthquake does not explain a local alert, with or without amplitudes', () => {
  const cases = [
    { distant: eventAt('Japan', -1800, 8000, 7.4), magnitude: 4.5, peakMS2: 0.5 },
    { distant: eventAt('Mexico', -600, 2800, 7.2), magnitude: 3.5, peakMS2: 0.02 },
  ];
  for (const { distant, magnitude, peakMS2 } of cases) {
    const local = alertOf('a', eventAt('', 0, 15, magnitude));
    for (const alert of [measuring(local, peakMS2), local, withoutEstimate(local)])
      assert.deepEqual(grade([alert], [distant, SMALL], 3600).lines, ['unconfirmed a']);
    const own = measuring(alertOf('own', distant, { kmS: 8 }), 0.0002);
    assert.deepEqual(grade([own, local], [distant, SMALL], 3600).lines, [`hit own ${distant.id}`, 'unconfirmed a']);
  }
});

test('a match must explain the strongest shaking, and not only its onset', () => {
  const alert = measuring(alertOf('a', eventAt('', 0, 15, 4.5)), 0.9, 0.01);
  assert.deepEqual(grade([alert], [eventAt('regional', -100, 600, 6)], 3600).lines, ['unconfirmed a']);
});

test('an alert does not grow with a distant earthquake whose P wave happens to pass', () => {
  const local = eventAt('local', 0, 20, 5.9);
  const alert = alertOf('a', local, {
    estimates: [
      [0, 4],
      [15, 6.1],
    ],
  });
  assert.deepEqual(grade([alert], [local, eventAt('distant', -770, 10_000, 7.4)]).lines, ['hit a local']);
});

test('soft basins and deep earthquakes may shake far more than the average', () => {
  const cases = [
    { km: 380, depthKm: 20, magnitude: 8, peakMS2: 1.7 },
    { km: 1000, depthKm: 10, magnitude: 7.7, peakMS2: 0.2 },
    { km: 870, depthKm: 680, magnitude: 7.9, peakMS2: 0.7 },
    { km: 5, depthKm: 2, magnitude: 3, peakMS2: 1 },
  ];
  for (const { km, depthKm, magnitude, peakMS2 } of cases) {
    const quake = eventAt('quake', 0, km, magnitude);
    const alert = measuring(alertOf('a', quake, { kmS: 4 }), peakMS2);
    const listed = { ...quake, origin: { ...quake.origin, depth_m: depthKm * 1000 } };
    assert.deepEqual(grade([alert], [listed]).lines, ['hit a quake']);
  }
});

test('a foreshock need not explain the shaking of its main shock', () => {
  const fore = eventAt('fore', 0, 20, 3.5);
  const alert = measuring(
    alertOf('a', fore, {
      estimates: [
        [0, 3.6],
        [25, 6.8],
      ],
    }),
    5,
    0.02,
  );
  assert.deepEqual(grade([alert], [fore, eventAt('main', 25, 20, 7)]).lines, ['hit a fore', 'hit a main']);
});

test("a small unlisted shock in a large one's waves is neither its duplicate nor false", () => {
  for (const [km, afterS] of [
    [30, 12],
    [30, 35],
    [350, 90],
  ] as const) {
    const main = eventAt('main', 0, km, 7.1);
    const small = measuring(alertOf('b', eventAt('', afterS, 20, 4)), 0.4);
    assert.deepEqual(grade([alertOf('a', main), small], [main, SMALL]).lines, ['hit a main', 'unconfirmed b']);
  }
});

test("a distant earthquake's S wave is its duplicate, even if it was taken for a small local one", () => {
  const main = eventAt('main', 0, 330, 7.2);
  const second = measuring(alertOf('b', eventAt('', 92, 10, 3.5)), 0.04);
  assert.deepEqual(grade([alertOf('a', main, { kmS: 7 }), second], [main]).lines, ['duplicate b main', 'hit a main']);
});

test('renewed shaking is a duplicate for as long as the rupture can last, whatever magnitude it gets later', () => {
  const linesOf = (magnitude: number, second: Alert) => {
    const main = eventAt('main', 0, 60, magnitude);
    return grade([alertOf('a', main, { kmS: 8 }), measuring(second, 2)], [main, SMALL]).lines;
  };
  const renewedAt = (atS: number) => alertOf('b', eventAt('', atS, 10, 5), { estimates: [[8, 5]] });
  for (const second of [renewedAt(14), renewedAt(90), withoutEstimate(renewedAt(90))])
    assert.deepEqual(linesOf(7.8, second), ['duplicate b main', 'hit a main']);
  assert.deepEqual(linesOf(6.5, withoutEstimate(renewedAt(90))), ['hit a main', 'unconfirmed b']);
});

test('an earthquake that is far too weak for the stations confirms nothing', () => {
  const weak = eventAt('weak', 0, 280, 2.5);
  assert.deepEqual(grade([alertOf('a', weak, { estimates: [[0, 6]] })], [weak]).lines, ['false-alert a']);
});

test('a second alert is a duplicate, and a second listing is no miss', () => {
  const quake = eventAt('quake', 0, 80, 6);
  const alerts = [alertOf('p', quake), alertOf('s', quake, { kmS: 3.5 })];
  assert.deepEqual(grade(alerts, [quake, eventAt('again', 0.5, 85, 6.1)]).lines, ['duplicate s quake', 'hit p quake']);
});

test("a main shock that updates its foreshock's alert is no miss", () => {
  const [fore, main] = [eventAt('fore', 0, 20, 3.9), eventAt('main', 25, 20, 6.4)];
  const estimates = [
    [0, 4],
    [25, 6.1],
  ];
  assert.deepEqual(grade([alertOf('a', fore, { estimates })], [fore, main]).lines, ['hit a fore', 'hit a main']);
  assert.deepEqual(grade([alertOf('a', fore)], [fore, main]).lines, ['hit a fore', 'miss main']);
});

test('an unlisted alert is false only after a day, and if the catalogue would have listed it', () => {
  const outcome = (magnitude: number, events: readonly Event[], readAfterS: number) =>
    grade([alertOf('a', eventAt('', 0, 30, magnitude))], events, readAfterS).entries[0]?.outcome;
  assert.equal(outcome(5, [SMALL], 2 * DAY_S), 'false-alert');
  assert.equal(outcome(5, [SMALL], 3600), 'unconfirmed');
  assert.equal(outcome(3.2, [SMALL], 2 * DAY_S), 'unconfirmed');
  assert.equal(outcome(5, [SMALL], -60), 'not-checked');
  assert.equal(outcome(5, [], 2 * DAY_S), 'not-checked');
  assert.equal(outcome(5, [eventAt('other continent', -DAY_S, 9000, 3)], 2 * DAY_S), 'not-checked');
});

test('a withdrawn alert says so at once, and claims no seconds of warning', () => {
  const alert = alertOf('a', eventAt('', 0, 60, 6));
  const [entry] = grade([{ ...alert, earthquake: { ...alert.earthquake, end: 'false-alarm' } }], []).entries;
  assert.deepEqual([entry?.outcome, entry?.alert?.withdrawn, entry?.places[0]?.warning_s], ['not-checked', true, null]);
});

test('an alert is unconfirmed if an incomplete entry may be its earthquake, and otherwise still false', () => {
  const alert = alertOf('a', eventAt('', 0, 30, 5));
  const outcomeWith = (catalogue: Partial<Catalogue>) =>
    judge([alert], { source: 'X', events: [SMALL], readMs: Infinity, ...catalogue }, [TOWN]).entries[0]?.outcome;
  const here = TOWN.position;
  const far = pointAtBearing(here, 0, 3_000_000);
  const cases = [
    { known: {}, outcome: 'unconfirmed' },
    { known: { timeMs: START_MS, position: here }, outcome: 'unconfirmed' },
    { known: { timeMs: START_MS, magnitude: 5 }, outcome: 'unconfirmed' },
    { known: { position: here, magnitude: 5 }, outcome: 'unconfirmed' },
    { known: { timeMs: START_MS - 400_000, position: far, magnitude: 8 }, outcome: 'unconfirmed' },
    { known: { timeMs: START_MS - 3_600_000, position: here }, outcome: 'false-alert' },
    { known: { timeMs: START_MS + 600_000 }, outcome: 'false-alert' },
    { known: { timeMs: START_MS, position: far }, outcome: 'false-alert' },
    { known: { position: far, magnitude: 4 }, outcome: 'false-alert' },
  ];
  for (const { known, outcome } of cases)
    assert.equal(outcomeWith({ unusable: [{ id: 'x', defects: [], ...known }] }), outcome, JSON.stringify(known));
  const deep = eventAt('deep', -70, 30, 6.5);
  assert.equal(outcomeWith({ events: [SMALL, deep] }), 'false-alert');
  assert.equal(outcomeWith({ events: [SMALL, { ...deep, isDepthAssumed: true }] }), 'unconfirmed');
});
