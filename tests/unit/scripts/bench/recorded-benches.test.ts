import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ReplayDevice, ReplayTransition } from '../../../../core/detection/engine/detection-replay.ts';
import type { Position } from '../../../../core/geo/position.ts';
import { intensityRingsForMagnitude, type ShakingFootprint } from '../../../../core/seismology/shaking.ts';
import { separateKnownMisses } from '../../../../measure/bench/detection/known-misses.ts';
import type { RecordedQuake } from '../../../../measure/bench/detection/network-folder.ts';
import { reportOutcomes } from '../../../../measure/bench/detection/outcomes-report.ts';
import { buildRecordingsReport } from '../../../../measure/bench/detection/recordings-report.ts';
import { scoreRecording } from '../../../../measure/bench/detection/score-recording.ts';
import { buildTownsReport } from '../../../../measure/bench/detection/towns.ts';
import { withNoise, withRecordingAdded } from '../../../../measure/bench/detection/transform-recording.ts';
import { shippedRules } from '../../../support/shipped-rules.ts';

const ORIGIN_US = 1_700_000_000e6;
const us = (afterS: number): number => ORIGIN_US + afterS * 1e6;
const QUAKE: RecordedQuake = {
  recording: 'main',
  path: '',
  originUs: ORIGIN_US,
  lat: 0,
  lon: 0,
  depthM: 10_000,
  magnitude: 7,
  expectsSilence: false,
  aftershocks: [],
  others: [],
  observed: undefined,
};
/** 33, 111 and 445 km east of the epicentre. */
const DEVICES: readonly ReplayDevice[] = Object.entries({ near: 0.3, middle: 1, far: 4 }).map(([device, lon]) => ({
  device,
  site: null,
  owner: null,
  position: { lat: 0, lon },
  zones: [],
  tags: [],
  status: 'Actual',
}));
const { quorum } = shippedRules();

interface Version {
  readonly subject?: string;
  readonly atS: number;
  /** Null for an alert without an origin. */
  readonly originS?: number | null;
  readonly onsetS?: number;
  readonly position?: Position;
  readonly magnitude?: number;
  readonly sites?: ShakingFootprint[];
}

function version({
  subject = 'main',
  atS,
  originS = 0,
  onsetS = (originS ?? 0) + 6,
  position = { lat: 0, lon: 0 },
  magnitude,
  sites = [],
}: Version): ReplayTransition {
  const source = magnitude === undefined ? undefined : { ...position, rings: intensityRingsForMagnitude(magnitude) };
  const evidence = {
    rule_version: 1,
    origin: originS === null ? undefined : { ...position, depth_m: 10_000, time_us: us(originS), error_m: 5000 },
    shaking: { magnitude, source, sites, warned: source === undefined ? sites : [source], s_wave_m_s: 3700 },
    readings: [{ device: 'near', metric: 'acc_x', time_us: us(onsetS), value: 1 }],
  };
  const transition = { subject, position, evidence, atUs: us(originS ?? onsetS), zones: [] };
  return {
    of: 'quorum',
    nowUs: us(atS),
    rule: quorum,
    transition: { ...transition, kind: 'updated', severity: 'Severe', status: 'Actual' },
  };
}

const score = (changes: Partial<RecordedQuake>, ...versions: readonly Version[]) =>
  scoreRecording({ ...QUAKE, ...changes }, versions.map(version), DEVICES, [{ name: 'Far', lat: 0, lon: 4 }]);

test('an alert for a foreshock or a distant earthquake is not taken for the main shock', () => {
  const foreshock = { subject: 'foreshock', atS: 1, originS: -12 };
  const distant = { subject: 'distant', atS: 2, position: { lat: 3, lon: 0 } };
  const missed = score({}, foreshock, distant);
  assert.deepEqual([missed.detected, missed.false_alerts], [false, 2]);
  const others = [{ ...QUAKE, originUs: us(-12) }];
  const found = score({ others }, foreshock, distant, { atS: 9 });
  assert.deepEqual([found.alert_s_after_origin, found.false_alerts], [9, 1]);
});

test('one more alert during a long rupture is not false, but is a problem unless it is known', () => {
  const again = (atS: number): Version => ({ subject: `again-${atS}`, atS, originS: null, onsetS: atS - 3 });
  const great = { magnitude: 7.8, recording: 'kaikoura_2016' };
  const scored = score(great, { atS: 9 }, again(80));
  assert.deepEqual([scored.false_alerts, scored.second_alert?.raised_s_after_origin], [0, 80]);
  const report = buildRecordingsReport([{ ...scored, delay_s_against_sparse_rules: null }]);
  assert.match(report.problems.join(), /a second alert/);
  assert.doesNotMatch(separateKnownMisses(report, [great.recording]).problems.join(), /a second alert/);

  assert.equal(score(great, { atS: 9 }, again(60), again(80)).false_alerts, 1);
  assert.equal(score(great, { atS: 9 }, again(200)).false_alerts, 1);
  assert.equal(score(great, { atS: 9 }, { ...again(80), position: { lat: 5, lon: 0 } }).false_alerts, 1);
  assert.equal(score({ magnitude: 7.2 }, { atS: 9 }, again(30)).false_alerts, 1);
});

test('an aftershock counts as found only with its own alert and an origin time within 5 s', () => {
  const aftershocks = [100, 200, 300].map((afterS) => ({ ...QUAKE, originUs: us(afterS) }));
  const alerts = [{ atS: 9 }, { subject: 'a', atS: 108, originS: 101 }, { subject: 'b', atS: 215, originS: 207 }];
  const scored = score({ aftershocks }, ...alerts);
  assert.deepEqual([scored.aftershocks_found, scored.false_alerts], [1, 0]);
});

test('an alert without an origin is a detection, and a site is not predicted from its own measurement', () => {
  const sites = [{ lat: 0, lon: 0.3, rings: [{ intensity: 5, radius_m: 100_000 }] }];
  const scored = score({}, { atS: 12, originS: null, sites });
  assert.deepEqual([scored.detected, scored.epicentre_error_km_first], [true, null]);
  assert.deepEqual(scored.versions, [
    { s_after_origin: 12, magnitude: null, intensity: { near: 1, middle: 5, far: 1 } },
  ]);
});

test('magnitudes, sites and places are scored by what had been published', () => {
  const observed = [
    { device: 'near', mmi_both: 6, first_both_s: { '4.0': 9 }, scored: true },
    { device: 'middle', mmi_both: 4.5, first_both_s: { '4.0': 30 }, scored: true },
    { device: 'far', mmi_both: 2, first_both_s: { '4.0': null }, scored: true },
  ];
  const scored = score({ observed }, { atS: 10, magnitude: 5 }, { atS: 14, magnitude: 6 }, { atS: 20, magnitude: 7.1 });
  assert.deepEqual(
    [scored.magnitude_error_first, scored.magnitude_error_after_5_s, scored.magnitude_error_final],
    [-2, -1, 0.1],
  );
  assert.deepEqual(scored.sites, {
    warned: ['near', 'middle', 'far'],
    in_time: ['middle'],
    late: ['near'],
    missed: [],
    needless: ['far'],
  });
  assert.equal(scored.places[0]?.warned_s_after_origin, 20);
  assert.deepEqual(score({ observed }, { atS: 10, magnitude: 5 }).sites?.missed, ['middle']);
});

test('a site without a time for VI is in time only if it was told before the last class that has one', () => {
  const observed = [{ device: 'near', mmi_both: 6.2, first_both_s: { '4.0': 9, '5.0': 12 }, scored: true }];
  const toldAt = (atS: number) => score({ observed }, { atS, magnitude: 7 }).sites_vi;
  assert.deepEqual([toldAt(11)?.in_time, toldAt(13)?.in_time, toldAt(13)?.late], [['near'], [], ['near']]);
});

test('an alert after more than a minute is a detection if it describes the earthquake', () => {
  const outcomeOf = (alert: Version) => {
    const { detected, false_alerts: falseAlerts } = score({}, alert);
    return [detected, falseAlerts];
  };
  assert.deepEqual(outcomeOf({ atS: 75 }), [true, 0]);
  assert.deepEqual(outcomeOf({ atS: 75, originS: null }), [true, 0]);
  assert.deepEqual(outcomeOf({ atS: 75, originS: 65 }), [false, 1]);
  assert.deepEqual(outcomeOf({ atS: 105, originS: null, onsetS: 100 }), [false, 1]);
});

test('outcomes count the sites that were told in time, and those that any version told too much', () => {
  const observed = [
    { device: 'near', mmi_both: 6.5, first_both_s: { '4.0': 9, '5.0': 11, '6.0': 15 }, scored: true },
    { device: 'middle', mmi_both: 2.4, first_both_s: {}, scored: true },
    { device: 'far', mmi_both: 4.1, first_both_s: { '4.0': 8 }, scored: true },
  ];
  const scored = score({ observed }, { atS: 10, magnitude: 7 }, { atS: 14, magnitude: 5 });
  assert.deepEqual(scored.outcomes, {
    sites: 3,
    reached_iv: 2,
    told_iii_before_iv: 0,
    reached_v: 1,
    told_iv_before_v: 1,
    reached_vi: 1,
    told_v_before_vi: 1,
    two_classes_too_high: 1,
    needless_iv: 1,
    needless_v: 1,
    level_falls: 0,
  });
  assert.deepEqual(reportOutcomes({ whole_networks: [scored] }).problems, [
    'outcomes.whole_networks.needless_iv is 1, above 0',
  ]);
});

test('expected silence passes without an alert and fails with one', () => {
  const problemsOf = (...versions: readonly Version[]) =>
    buildRecordingsReport([{ ...score({ expectsSilence: true }, ...versions), delay_s_against_sparse_rules: null }])
      .problems;
  assert.deepEqual(problemsOf(), []);
  assert.deepEqual(problemsOf({ atS: 9 }), ['false_alerts is 1, above 0']);
});

function judge(recording: string, ...versions: readonly Version[]) {
  const scored = { ...score({ recording }, ...versions), delay_s_against_sparse_rules: null };
  const { fields, problems } = separateKnownMisses(buildRecordingsReport([scored]), [recording]);
  return { known: fields.known_misses, gone: fields.known_misses_gone, problems };
}

test('a known miss is named and passes, and the same miss in another recording fails', () => {
  assert.deepEqual(judge('la_verne_2018'), { known: ['la_verne_2018: not detected'], gone: [], problems: [] });
  assert.deepEqual(judge('other'), { known: [], gone: [], problems: ['other: not detected'] });
});

test('a known miss fails when it gets worse, and is reported when it no longer occurs', () => {
  const peakingAt = (magnitude: number) => judge('hawaii_2019', { atS: 9, magnitude }, { atS: 12, magnitude: 7 });
  const miss = 'hawaii_2019: a magnitude was 0.8 above the catalogue';
  assert.deepEqual(peakingAt(7.8), { known: [miss], gone: [], problems: [] });
  assert.deepEqual(peakingAt(7.9).problems, ['hawaii_2019: a magnitude was 0.9 above the catalogue']);
  assert.deepEqual(peakingAt(7.7), { known: [], gone: [miss], problems: [] });
});

test('each recorded town without an alert or with a wrong magnitude is named', () => {
  const towns = [score({ recording: 'silent' }), score({ recording: 'low' }, { atS: 9, magnitude: 6.2 })];
  const { problems } = buildTownsReport(
    towns.map((one) => ({ score: one })),
    true,
  );
  assert.deepEqual(
    problems.filter((problem) => problem.includes(':')),
    ['silent: not detected', 'low: the final magnitude is -0.8 off'],
  );
});

/** One message of four samples. */
const second = (endS: number, x: number[], clockOffS = 0) => ({
  device_id: 'near',
  device_t: endS + clockOffS,
  cloud_t: endS,
  sr: 4,
  x,
  y: [0, 0, 0, 0],
  z: [0, 0, 0, 0],
});

test('an added recording is shifted, scaled and freed of its offset, also from a device with a wrong clock', () => {
  const base = [second(1001, [1, 1, 1, 1]), second(1002, [1, 1, 1, 1])];
  const added = [second(5001, [7, 7, 107, 7], -1800)];
  assert.deepEqual(
    withRecordingAdded(base, added, -4000, 0.02).map(({ x }) => x),
    [
      [1, 1, 3, 1],
      [1, 1, 1, 1],
    ],
  );
});

test('added noise has the given rms and depends only on the seed', () => {
  const quiet = Array.from({ length: 1000 }, (_, index) => second(1000 + index, [0, 0, 0, 0]));
  const samples = withNoise(quiet, 1.2, 1).flatMap(({ z }) => z);
  assert.ok(Math.abs(Math.hypot(...samples) / Math.sqrt(samples.length) - 1.2) < 0.05);
  assert.deepEqual(withNoise(quiet, 1.2, 1), withNoise(quiet, 1.2, 1));
  assert.notDeepEqual(withNoise(quiet, 1.2, 2), withNoise(quiet, 1.2, 1));
});
