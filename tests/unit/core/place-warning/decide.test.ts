import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Transition } from '../../../../contracts/alerts/alert-transition.ts';
import { toPublicEarthquakeView } from '../../../../core/alerts/public-view.ts';
import { pointAtBearing } from '../../../../core/geo/position.ts';
import { assess, atPoint } from '../../../../core/place-warning/assess.ts';
import { selectWarnings } from '../../../../core/place-warning/briefing.ts';
import { findSilenceUs } from '../../../../core/place-warning/cut-short.ts';
import {
  decide,
  DEFAULT_PREFERENCES,
  NOT_TOLD,
  type PlaceWarning,
  type Preferences,
} from '../../../../core/place-warning/decide.ts';
import { earthquakeOfTransition } from '../../../../core/place-warning/earthquake.ts';
import { toLocalWarning, wordWarning } from '../../../../core/residents/wording.ts';
import { at, DRILL, estimateOf, HOME, publish } from '../../../support/place-warning.ts';
import { shakingOfSites } from '../../../support/shaking-of-sites.ts';

const exposureOf = (transition: Transition) =>
  assess(earthquakeOfTransition(toPublicEarthquakeView(transition)), atPoint(HOME));
const warningAt = (
  seconds: number,
  transition: Transition,
  told = NOT_TOLD,
  preferences: Preferences = DEFAULT_PREFERENCES,
) => decide(exposureOf(transition), told, preferences, at(seconds));
const sequence = (...estimates: readonly (readonly [seconds: number, magnitude: number, km: number])[]) =>
  estimates.reduce<Transition | undefined>(
    (last, [seconds, magnitude, km]) => publish(last, seconds, estimateOf(magnitude, km)),
    undefined,
  )!;

test('a place is warned from intensity III with its own countdown, then "now", then "stay covered"', () => {
  const raised = sequence([5, 7.2, 186]);
  assert.deepEqual(
    [5, 49, 50, 59, 60, 140, 150]
      .map((seconds) => warningAt(seconds, raised))
      .map(({ phase, seconds }) => seconds ?? phase),
    [45, 1, 'now', 'now', 'shaking', 'shaking', 'over'],
  );
  for (const end of [
    { kind: 'cleared' },
    { kind: 'cancelled', actor: 'operator:telltale' },
    { kind: 'cancelled' },
  ] as const) {
    const bare = end.kind === 'cancelled' ? { rule_version: 1, readings: [] } : undefined;
    assert.deepEqual(
      warningAt(30, publish(raised, 10, bare, end)),
      warningAt(30, raised),
      'the waves outlive the alert',
    );
  }
  assert.equal(warningAt(5, sequence([5, 4.5, 186])).phase, 'none');
});

test('the countdown ignores a stray estimate, and catches up with a lasting one at double speed', () => {
  const steady = [
    [5, 7, 223],
    [6, 7, 223],
    [7, 7, 223],
    [8, 7, 149],
  ] as const;
  assert.equal(warningAt(20, sequence(...steady, [9, 7, 223], [10, 7, 223])).seconds, 40);
  const nearer = sequence(...steady, [9, 7, 149]);
  assert.deepEqual(
    [9, 14, 29, 34].map((seconds) => warningAt(seconds, nearer).seconds),
    [51, 41, 11, 6],
  );
});

test('a place is timed from its own warning, and one that is reached after its shaking has none', () => {
  const { warnedMs, leadMs = NaN } = exposureOf(sequence([5, 5, 186], [20, 7, 186]));
  assert.deepEqual([warnedMs, Math.round(leadMs / 1000)], [at(20), 30]);
  const late = warningAt(57, sequence([5, 5, 186], [57, 7, 186]));
  assert.deepEqual([late.phase, late.isLate], ['shaking', true]);
  const crept = sequence([5, 5.8, 186], [150, 6.1, 186]);
  assert.deepEqual(
    [warningAt(150, crept).phase, warningAt(150, crept).announce, exposureOf(crept).isMissed],
    ['over', undefined, true],
  );
});

test('a late warning is quiet news until it rises to V, and a route gives it a signal but no order', () => {
  const wordsOf = (warning: PlaceWarning) => [
    warning.loudness,
    wordWarning(toLocalWarning(warning), 'en', at(21)).title,
  ];
  const late = sequence([20, 4.5, 20]);
  const news = warningAt(20, late);
  assert.deepEqual(wordsOf(news), ['silent', 'Earthquake detected']);
  const risen = warningAt(21, publish(late, 21, estimateOf(6, 20)), news.told);
  assert.deepEqual(wordsOf(risen), ['act', 'Update: stronger shaking. Take cover']);
  const routed = decide(exposureOf(late), NOT_TOLD, 'routed', at(20));
  assert.deepEqual(wordsOf(routed), ['aware', 'Earthquake detected']);
});

test('a place that is reached after the history has filled gets a steady countdown, and no claim about its warning time', () => {
  const growing = Array.from({ length: 100 }, (_, index) => [5 + index / 10, 5 + index / 100, 300] as const);
  const [first, later] = [
    sequence(...growing, [20, 7, 300]),
    sequence(...growing, [20, 7, 300], [25, 7.1, 400], [29, 7.1, 400]),
  ];
  assert.deepEqual([warningAt(30, first).seconds, warningAt(30, later).seconds], [51, 51]);
  assert.deepEqual([exposureOf(later).leadMs, exposureOf(later).isMissed], [undefined, false]);
});

test('after the end, a wavering estimate does not bring the warning back, but a main shock does', () => {
  const foreshock = sequence([3, 5, 20]);
  const { told } = warningAt(45, foreshock, warningAt(3, foreshock).told);
  assert.equal(told.end, 'closed');
  const wavering = publish(foreshock, 46, estimateOf(5.4, 60));
  assert.equal(warningAt(46, wavering, told).phase, 'over');
  const { phase, loudness, announce } = warningAt(90, publish(wavering, 90, estimateOf(7.2, 20)), told);
  assert.deepEqual([phase, loudness, announce], ['shaking', 'act', 'stronger']);
});

test('a shock that reopens a closed warning of V gives the whole order again, once, also in the same class', () => {
  const first = sequence([3, 5, 10]);
  const closed = warningAt(60, first, warningAt(3, first).told);
  const second = publish(first, 70, estimateOf(5.6, 30));
  const resumed = warningAt(70, second, closed.told);
  assert.deepEqual([closed.announce, resumed.level, resumed.announce], ['closing', closed.level, 'stronger']);
  assert.equal(wordWarning(toLocalWarning(resumed), 'en', at(70)).title, 'Earthquake! Drop, cover and hold on');
  assert.ok(resumed.told.level > closed.told.level, 'a ledger would still take it for closed');
  assert.deepEqual(
    [71, 120].map((seconds) => warningAt(seconds, second, resumed.told).announce),
    [undefined, 'closing'],
  );
});

test('without a magnitude there is a gentle warning within 100 km, without a countdown, for two minutes', () => {
  const unlocatedAt = (km: number) => {
    const position = pointAtBearing(HOME, 90, km * 1000);
    return publish(
      undefined,
      5,
      { rule_version: 1, readings: [], shaking: shakingOfSites([position], 4) },
      { position },
    );
  };
  assert.equal(warningAt(10, unlocatedAt(200)).phase, 'none');
  const { phase, level, deadlineMs, loudness } = warningAt(10, unlocatedAt(90));
  assert.deepEqual([phase, level, deadlineMs, loudness], ['unlocated', undefined, undefined, 'aware']);
  assert.deepEqual(
    [119, 120].map((seconds) => warningAt(seconds, unlocatedAt(90)).phase),
    ['unlocated', 'over'],
  );
  assert.equal(warningAt(10, unlocatedAt(90), NOT_TOLD, { minIntensity: 4, drills: true }).phase, 'none');
});

test('a drill reaches only its own town, whatever the threshold, unless it is declined', () => {
  const phaseAt = (km: number, preferences: Preferences) =>
    warningAt(1, publish(undefined, 0, estimateOf(7.5, km), DRILL), NOT_TOLD, preferences).phase;
  assert.deepEqual(
    [
      phaseAt(50, { minIntensity: 8, drills: true }),
      phaseAt(50, { minIntensity: 3, drills: false }),
      phaseAt(200, DEFAULT_PREFERENCES),
    ],
    ['coming', 'none', 'none'],
  );
});

test('a warning that release 0.4.0 gave still counts when this release ends its alert', () => {
  const raised = sequence([5, 7.2, 186]);
  const old = { ...raised, evidence: { ...raised.evidence, warning_history: undefined } };
  const { isReached, isMissed } = exposureOf(publish(old, 300, estimateOf(7.2, 186), { kind: 'cleared' }));
  assert.deepEqual([isReached, isMissed], [true, false]);
});

test('who declines drills is spared exercises too, but not real earthquakes', () => {
  const phaseOf = (status: Transition['status'], drills: boolean) =>
    warningAt(6, { ...sequence([5, 7.2, 186]), status }, NOT_TOLD, { minIntensity: 3, drills }).phase;
  assert.deepEqual(
    [phaseOf('Exercise', true), phaseOf('Exercise', false), phaseOf('Actual', false)],
    ['coming', 'none', 'coming'],
  );
});

test('the closing gives a lower final estimate beside the warning, and the magnitude only if its range is narrow', () => {
  const closing = (range?: { low: number; high: number }) => {
    const final = estimateOf(5.8, 100);
    const last = publish(sequence([5, 7, 100]), 9, {
      ...final,
      shaking: { ...final.shaking!, magnitude_range: range },
    });
    const during = warningAt(10, last);
    assert.deepEqual([during.level, during.magnitude], [5, undefined]);
    return Object.values(wordWarning(toLocalWarning(warningAt(200, last, during.told), HOME.name), 'en', at(200))).join(
      ' / ',
    );
  };
  const estimate = 'Estimated in Acapulco: weak shaking. The warning was for moderate shaking. Aftershocks may follow.';
  assert.equal(closing({ low: 5.5, high: 6.1 }), `There was an earthquake (estimated M5.8) / ${estimate}`);
  for (const range of [{ low: 5.5, high: 6.2 }, undefined])
    assert.equal(closing(range), `There was an earthquake / ${estimate}`);
});

test('after strong shaking, an aftershock keeps people under cover until its estimate has stopped growing', () => {
  const main = publish(undefined, -595, estimateOf(7, 10, -600), { alert_id: 'main' });
  const isCoveredAt = (seconds: number, aftershock: Transition): boolean => {
    const all = [main, aftershock].map((each) => ({ ...warningAt(seconds, each), exposure: exposureOf(each) }));
    return selectWarnings(all, at(seconds)).length > 0;
  };
  const steady = sequence([3, 4.3, 10], [12, 4.3, 10]);
  const growing = sequence([3, 4.3, 10], [12, 4.5, 10]);
  const strong = publish(growing, 27, estimateOf(5.2, 10));
  assert.deepEqual([warningAt(26, growing).level, warningAt(27, strong).level], [4, 5]);
  for (let seconds = 12; seconds < 27; seconds += 1) assert.ok(isCoveredAt(seconds, growing), `after ${seconds} s`);
  assert.ok(isCoveredAt(27, strong));
  assert.deepEqual([warningAt(26, steady).phase, isCoveredAt(26, steady)], ['shaking', false]);
});

test('an estimate stays open if its stations fell silent while it was growing, but not if they did later', () => {
  const summaryIfSilentAt = (silentS: number, language: 'en' | 'es') => {
    const final = estimateOf(5.8, 100);
    const shaking = { ...final.shaking!, magnitude_range: { low: 5.6, high: 6 } };
    const warning_history = { origins: [], reached: [], silent_us: at(silentS) * 1000 };
    const last = sequence([5, 5.5, 100], [9, 7, 100]);
    const ended = publish(last, 70, { ...final, shaking, warning_history }, { kind: 'cleared' });
    return Object.values(wordWarning(toLocalWarning(warningAt(600, ended)), language, at(600))).join(' / ');
  };
  assert.match(
    summaryIfSilentAt(28, 'en'),
    /^There was an earthquake \/ Highest estimate: moderate shaking\. The sensors stopped/,
  );
  assert.match(summaryIfSilentAt(28, 'es'), /Los sensores dejaron de transmitir/);
  assert.match(summaryIfSilentAt(30, 'en'), /\(estimated M5\.8\) \/ Estimated: weak shaking\. The warning was/);
});

test('the stations are silent from when most of them were', () => {
  assert.equal(findSilenceUs([30, undefined, 10, 20]), 30);
  assert.equal(findSilenceUs([undefined, undefined, 10, 20]), undefined);
});
