/** The promises of a place's warning, over random alerts that a recipient sees with gaps, duplicates and restarts. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import type { Transition } from '../../../../contracts/alerts/alert-transition.ts';
import { earthquakeOfAlert } from '../../../../contracts/api/alert-earthquake.ts';
import { toPublicAlert } from '../../../../control/notifications/subscribers/public-alert.ts';
import { toPublicEarthquakeView } from '../../../../core/alerts/public-view.ts';
import { distanceM, pointAtBearing, type Position } from '../../../../core/geo/position.ts';
import { assess, atPoint, remainingMs } from '../../../../core/place-warning/assess.ts';
import {
  compareWarnings,
  decide,
  DEFAULT_PREFERENCES,
  isOngoing,
  NOT_TOLD,
  silence,
} from '../../../../core/place-warning/decide.ts';
import { isNewerVersion } from '../../../../core/alerts/newer-version.ts';
import { earthquakeOfTransition, purposeOf } from '../../../../core/place-warning/earthquake.ts';
import { EMPTY_HISTORY } from '../../../../core/place-warning/history.ts';
import { estimateShaking } from '../../../../core/seismology/estimate-shaking.ts';
import { at, DRILL, FALSE_ALARM, HOME, publish } from '../../../support/place-warning.ts';

const RULE = { within_m: 1, wave: { fast_m_s: 6500, slow_m_s: 3700 } };
const STEP_MS = 700;
const ENDS = {
  lost: undefined,
  cleared: { kind: 'cleared' },
  falseAlarm: FALSE_ALARM,
  unwatched: { kind: 'cancelled', actor: 'operator:telltale' },
} as const;

const tenths = (min: number, max: number) => fc.integer({ min: min * 10, max: max * 10 }).map((value) => value / 10);
const estimate = fc.record({
  afterS: fc.oneof({ arbitrary: tenths(0.2, 3), weight: 9 }, { arbitrary: tenths(3, 40), weight: 1 }),
  offKm: tenths(0, 60),
  bearing: tenths(0, 359),
  originS: tenths(-4, 4),
  change: tenths(-1, 1),
  /** How late the recipient gets this version; null if never. */
  delayS: fc.oneof(fc.constant(0), tenths(0, 4), fc.constant(null)),
  isRepeated: fc.boolean(),
});
const scenario = fc.record({
  km: tenths(0, 250),
  magnitude: tenths(5, 7.2),
  /** Leading versions without an origin, and then without a magnitude. */
  unlocated: fc.nat(3),
  unsized: fc.nat(2),
  // The long ones fill the history.
  estimates: fc.oneof(
    { arbitrary: fc.array(estimate, { minLength: 1, maxLength: 14, size: 'max' }), weight: 12 },
    { arbitrary: fc.array(estimate, { minLength: 60, maxLength: 70 }), weight: 1 },
  ),
  end: fc.constantFrom(...(Object.keys(ENDS) as (keyof typeof ENDS)[])),
  endAfterS: tenths(0.1, 90),
  isDrill: fc.nat(5).map((value) => value === 5),
  preferences: fc.record({ minIntensity: fc.constantFrom<number>(3, 3, 4, 5), drills: fc.boolean() }),
  silencedS: tenths(0, 60),
  restartS: tenths(0, 120),
});
type Scenario = typeof scenario extends fc.Arbitrary<infer Value> ? Value : never;

function publishAll({ km, magnitude, unlocated, unsized, estimates, end, endAfterS, isDrill }: Scenario): Transition[] {
  const versions: Transition[] = [];
  let seconds = 3;
  for (const [index, { afterS, offKm, bearing, originS, change }] of estimates.entries()) {
    const position = pointAtBearing(pointAtBearing(HOME, 90, km * 1000), bearing, offKm * 1000);
    const origin = { ...position, depth_m: 10_000, time_us: at(originS) * 1000, error_m: 9000 };
    const source = index < unlocated + unsized ? undefined : { position, magnitude: magnitude + change };
    const measured = [position, position].map((site) => ({ position: site, intensity: 4.5 + 2 * change }));
    const shaking = estimateShaking({ source, measured, sWaveMS: 3700 }, undefined);
    const evidence = {
      rule_version: 1,
      readings: [],
      origin: index < unlocated ? undefined : origin,
      shaking,
      warning_history: EMPTY_HISTORY,
    };
    seconds += afterS;
    versions.push(
      publish(versions.at(-1), Math.round(seconds * 10) / 10, evidence, { position, ...(isDrill && DRILL) }),
    );
  }
  const last = ENDS[end] && publish(versions.at(-1), Math.round(seconds + endAfterS + 1), undefined, ENDS[end]);
  return last === undefined ? versions : [...versions, last];
}

const exposureOf = (transition: Transition, place: Position = HOME) =>
  assess(earthquakeOfTransition(toPublicEarthquakeView(transition)), atPoint(place));

/** What the recipient is told at each step. The last version always arrives, if need be by a poll. */
function follow(given: Scenario, { isForgetful = false, isSilencing = false } = {}) {
  const versions = publishAll(given);
  const arrivals = versions
    .flatMap((transition, index) => {
      const { delayS = 0, isRepeated = false } = given.estimates[index] ?? {};
      if (delayS === null && index < versions.length - 1) return [];
      const publishedMs = transition.decided_us / 1000;
      const arrival = { exposure: exposureOf(transition), version: transition.version, publishedMs };
      return [0, ...(isRepeated ? [5] : [])].map((laterS) => ({
        ...arrival,
        atMs: publishedMs + ((delayS ?? 0) + laterS) * 1000,
      }));
    })
    .sort((a, b) => a.atMs - b.atMs);
  const untilMs = Math.max(...arrivals.map(({ atMs, exposure }) => Math.max(atMs, exposure.endsMs))) + 2 * STEP_MS;
  const steps = [];
  let [told, known, hasRestarted, hasSilenced] = [
    NOT_TOLD,
    undefined as (typeof arrivals)[number] | undefined,
    !isForgetful,
    !isSilencing,
  ];
  for (let nowMs = at(0); nowMs < untilMs; nowMs += STEP_MS) {
    while ((arrivals[0]?.atMs ?? Infinity) <= nowMs) {
      const next = arrivals.shift()!;
      if (known === undefined || isNewerVersion(next, known)) known = next;
    }
    if (known === undefined) continue;
    if (!hasRestarted && nowMs >= at(given.restartS)) [told, hasRestarted] = [NOT_TOLD, true];
    const warning = decide(known.exposure, told, given.preferences, nowMs);
    steps.push({ ...warning, nowMs, before: told, exposure: known.exposure, publishedMs: known.publishedMs });
    told = warning.told;
    if (!hasSilenced && nowMs >= at(given.silencedS) && isOngoing(warning))
      [told, hasSilenced] = [silence(warning), true];
  }
  return steps;
}
type Step = ReturnType<typeof follow>[number];

function assertSteady(steps: readonly Step[]): void {
  for (const [index, next] of steps.entries()) {
    const last = steps[index - 1];
    if (last === undefined || !isOngoing(last)) continue;
    const isStopped =
      next.withdrawnMs !== undefined || (next.purpose === 'drill' && next.exposure.earthquake.end !== undefined);
    if (isStopped) continue;
    assert.ok((next.level ?? 0) >= (last.level ?? 0), '2: the level never falls');
    assert.ok(
      isOngoing(next) || next.nowMs >= next.endsMs,
      '5: only a false alarm or the end of a drill stops a warning early',
    );
    const [was, is] = [last.exposure.countdown, next.exposure.countdown];
    if (was === undefined) continue;
    assert.ok(is !== undefined && is.deadlineMs <= was.deadlineMs, '3: the deadline never moves later');
    assert.ok(next.endsMs >= last.endsMs, '4: a located end never moves earlier');
    assert.ok(next.phase !== 'coming' || last.phase === 'coming', '3: the countdown never returns');
    assert.ok(next.phase !== 'now' || last.phase !== 'shaking', '4: "now" never returns');
    if (last.phase !== 'coming') continue;
    const fallMs = remainingMs(was, last.nowMs) - Math.max(0, remainingMs(is, next.nowMs));
    // The recipient may have been unaware of any version after the one that it had.
    const delayMs = next.exposure === last.exposure ? 0 : last.nowMs - last.publishedMs;
    assert.ok(fallMs > 0, '3: the countdown never rises');
    assert.ok(fallMs <= 2 * STEP_MS + delayMs + 1, '3: it runs at no more than double speed');
  }
  assert.ok(
    (steps.filter(({ phase }) => phase === 'now').length - 1) * STEP_MS <= 10_000,
    '4: "now" lasts at most 10 s',
  );
  assert.ok(steps.every((each) => each.magnitude === undefined || !isOngoing(each)));
}

function assertAnnouncements(steps: readonly Step[]): void {
  const warnings = steps.filter((each) => isOngoing(each) && each.announce !== undefined);
  for (const [index, { level = 0, before }] of warnings.slice(1).entries()) {
    const isReopened = before.end === 'closed' && level >= 5;
    assert.ok(level > (warnings[index]?.level ?? 0) || isReopened, '6: no class is announced twice before its closing');
  }
  const ends = steps.filter(({ announce }) => announce === 'closing' || announce === 'withdrawal');
  const { purpose, end } = steps.at(-1)!.exposure.earthquake;
  if (purpose === 'drill' && end === 'unwatched') return;
  assert.equal(ends.length > 0, steps.some(isOngoing), '8: everybody who was warned gets an end, and nobody else');
  if (ends.length > 0)
    assert.equal(
      steps.findLast(({ announce }) => announce !== undefined),
      ends.at(-1),
    );
  assert.ok(ends.every((each) => each.announce === 'withdrawal' || each.loudness === 'silent'));
}

test('a warning is steady, announced once for each class, and closed', async () => {
  const seen = new Set<string>();
  await fc.assert(
    fc.property(scenario, (given) => {
      const steps = follow(given, { isSilencing: true });
      assertSteady(steps);
      assertAnnouncements(steps);
      for (const each of steps) {
        seen
          .add(each.phase)
          .add(each.loudness)
          .add(each.announce ?? 'none');
        const { silencedLevel = 0 } = each.before;
        if (isOngoing(each) && (each.level ?? 0) >= Math.max(5, silencedLevel + 1))
          assert.equal(each.loudness, 'act', '7: a rise to V sounds');
      }
    }),
    { numRuns: 60 },
  );
  assert.equal(seen.size, 7 + 3 + 4, `the scenarios reach only ${[...seen].join()}`);
});

test('what a recipient has been told changes nothing on the screen, and forgetting it suppresses no warning', async () => {
  await fc.assert(
    fc.property(scenario, (given) => {
      const [kept, lost] = [follow(given), follow(given, { isForgetful: true })];
      const screenOf = ({ phase, level, seconds, endsMs }: Step) => [phase, level, seconds, endsMs].join();
      assert.deepEqual(lost.map(screenOf), kept.map(screenOf), '1');
      for (const [index, each] of kept.entries()) {
        if (isOngoing(each) && each.announce !== undefined) assert.notEqual(lost[index]?.announce, undefined, '6');
        if (each.loudness === 'act') assert.equal(lost[index]?.loudness, 'act', '6');
      }
    }),
    { numRuns: 12 },
  );
});

test('one version gives the same answer everywhere, covers the points of a cell, and outranks lesser warnings', async () => {
  await fc.assert(
    fc.property(scenario, fc.nat(), tenths(0, 60), tenths(0, 359), (given, pick, laterS, bearing) => {
      const versions = publishAll(given);
      const version = versions[pick % versions.length]!;
      const nowMs = version.decided_us / 1000 + laterS * 1000;
      const warningOf = (exposure: ReturnType<typeof assess>, preferences = given.preferences) =>
        decide(exposure, NOT_TOLD, preferences, nowMs);
      const streamed = warningOf(exposureOf(version));
      const polled = earthquakeOfAlert(toPublicAlert(version, RULE, []), purposeOf(version));
      assert.deepEqual(warningOf(assess(polled, atPoint(HOME))), streamed, '1: polled');
      assert.deepEqual(
        warningOf(assess(earthquakeOfTransition(version), atPoint(HOME))),
        streamed,
        '1: with full access',
      );

      const centre = pointAtBearing(HOME, bearing, 19_000);
      const cell = {
        nearestM: (from: Position) => Math.max(0, distanceM(from, centre) - 20_000),
        farthestM: (from: Position) => distanceM(from, centre) + 20_000,
      };
      assert.ok((warningOf(assess(polled, cell)).level ?? 0) >= (streamed.level ?? 0), '9: a cell');
      const stricter = warningOf(exposureOf(version), {
        ...given.preferences,
        minIntensity: given.preferences.minIntensity + 1,
      });
      assert.ok(stricter.phase === 'none' || stricter.phase === streamed.phase, '9: a higher threshold');

      if (!isOngoing(streamed) || streamed.purpose !== 'actual') return;
      for (const other of versions.map((each) => warningOf(exposureOf({ ...each, ...DRILL }), DEFAULT_PREFERENCES)))
        assert.ok(compareWarnings(streamed, other) < 0, '10: a rehearsal');
      for (const other of versions.map((each) => warningOf(exposureOf(each, centre), DEFAULT_PREFERENCES)))
        if ((other.level ?? 0) < (streamed.level ?? 0))
          assert.ok(compareWarnings(streamed, other) < 0, '10: weaker shaking');
    }),
    { numRuns: 25 },
  );
});
