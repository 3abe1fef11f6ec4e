import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { formatTransitions } from '../../../cli/alerting/backtest/format-backtest.ts';
import { formatEarthquake } from '../../../cli/alerting/backtest/format-earthquake.ts';
import { gradeRecording } from '../../../control/alerting/backtest/grade-recording.ts';
import { summariseEarthquakes } from '../../../control/alerting/backtest/summarise-earthquakes.ts';
import type { BacktestTransition } from '../../../control/alerting/backtest/describe-transition.ts';
import type { Evidence } from '../../../core/alerts/alert.ts';
import { runTelltale } from '../../support/command-line.ts';
import { ORIGIN_US, QUAKE_EPICENTRE, quakeEvidence } from '../../support/exported-earthquake.ts';
import { miniseedRecord, stationXml, temporaryFolderWith } from '../../support/miniseed-folder.ts';

const backtest = (...args: readonly string[]) => runTelltale(['backtest', ...args], {});

test('no earthquake is a normal result with reasons, and --rule replaces the shipped rules', async () => {
  const rule = { kind: 'threshold', id: 'high', headline: 'High', scope: { metrics: ['acc_z'] }, severity: 'Minor' };
  using folder = temporaryFolderWith({
    data: miniseedRecord([1000, 9000]),
    xml: stationXml({ sensitivity: 1000 }),
    rule: JSON.stringify({ ...rule, when: 'above', limit: 5, clear_limit: 4 }),
  });
  const shipped = await backtest('--miniseed', folder.path);
  assert.equal(shipped.code, 0);
  assert.match(
    shipped.stdout,
    /2 samples of 1 channel at 1 station[^]*No earthquake[^]*Too few stations[^]*motion is 4.0 m\/s² [^]*lead time/,
  );
  const own = await backtest('--miniseed', folder.path, '--rule', join(folder.path, 'rule'));
  assert.match(own.stdout, /raised +Minor +high +XX\.A[^]*no earthquake rule/);
});

test('one run names every channel without a response, and how to skip them', async () => {
  const data = ['XX.A..HNZ', 'XX.A..HNE', 'XX.B..HNZ', 'XX.B..HNE'].map((id) => miniseedRecord([1, 2], { id }));
  using folder = temporaryFolderWith({ data, xml: stationXml({}) });
  const [, skipped = ''] = /--skip (\S+)/.exec((await backtest('--miniseed', folder.path)).stderr) ?? [];
  assert.equal(skipped, 'XX.A..HNE,XX.B');
  const { stdout, stderr } = await backtest('--miniseed', folder.path, '--skip', skipped, '--skip', 'yy.*');
  assert.match(stdout, /2 samples of 1 channel/);
  assert.match(stderr, /--skip YY\.\* matches no channel/);
});

const version = (kind: string, evidence: Evidence): BacktestTransition => ({
  at: new Date(ORIGIN_US / 1000).toISOString(),
  decided_at: new Date(ORIGIN_US / 1000).toISOString(),
  kind,
  evidence,
  rule: 'quake',
  rule_kind: 'quorum',
  subject: '1',
  position: null,
  severity: 'Severe',
  status: 'Actual',
});

test('an alert that loses its estimate is summarised by the last version that had one', () => {
  const evidence = quakeEvidence(7);
  const lost = { ...evidence, shaking: { sites: [], warned: evidence.shaking?.warned ?? [], s_wave_m_s: 3700 } };
  const places = [{ name: 'Epicentre', ...QUAKE_EPICENTRE }];
  const [kept] = summariseEarthquakes([version('raised', evidence)], places, []);
  const [withdrawn] = summariseEarthquakes([version('raised', evidence), version('updated', lost)], places, []);
  assert.deepEqual(withdrawn, { ...kept, estimate_withdrawn: true });
  assert.equal(summariseEarthquakes([version('raised', lost)], places, [])[0]?.places[0]?.intensity, null);
});

test('a place is warned as a resident would be: nearby without a magnitude, but not after its shaking', () => {
  const places = [0.5, 1.5].map((north) => ({ name: 'A', ...QUAKE_EPICENTRE, lat: QUAKE_EPICENTRE.lat + north }));
  const first = { ...version('raised', { rule_version: 1, readings: [] }), position: QUAKE_EPICENTRE };
  const evidence = quakeEvidence(6.5);
  assert.ok(evidence.shaking);
  evidence.shaking.magnitude_range = { low: 6.2, high: 7 };
  const late = { ...version('updated', evidence), decided_at: new Date(ORIGIN_US / 1000 + 200_000).toISOString() };
  const [quake] = summariseEarthquakes([first, late], places, []);
  assert.ok(quake && Number(quake.places[1]?.max_intensity) >= 3);
  assert.deepEqual(
    quake.places.map(({ warned_at: warnedAt }) => warnedAt),
    [first.decided_at, null],
  );
  assert.match(formatEarthquake(quake, []).join('\n'), /6\.5 final \(likely 6\.2 to 7\.0\), 6\.5 first/);
});

test('a catalogue origin times the S wave of the nearest alert only', () => {
  const alerts = [0, 30e6].map((afterUs) => version('raised', quakeEvidence(7, ORIGIN_US + afterUs)));
  const known = { ...QUAKE_EPICENTRE, depth_m: 0, time_us: ORIGIN_US + 28e6 };
  const [first, second] = summariseEarthquakes(alerts, [{ name: 'Epicentre', ...QUAKE_EPICENTRE }], [known]);
  assert.deepEqual([first?.catalogue, second?.catalogue?.off_s, second?.places[0]?.warning_s], [null, 2, 28]);
});

test('seconds of warning are rounded down, as in the track record', () => {
  const known = { ...QUAKE_EPICENTRE, depth_m: 0, time_us: ORIGIN_US + 2.58e6 };
  const places = [{ name: 'Epicentre', ...QUAKE_EPICENTRE }];
  const [quake] = summariseEarthquakes([version('raised', quakeEvidence(7))], places, [known]);
  assert.equal(quake?.places[0]?.warning_s, 2.5);
});

test('an alert is false only if the entries of the catalogue file span its time', () => {
  const evidence = quakeEvidence(7);
  const stations = evidence.readings.map(({ device }) => ({
    id: device,
    position: QUAKE_EPICENTRE,
    isTest: false,
    quantity: 'acceleration' as const,
    axes: {},
  }));
  const recording = { stations, fromUs: ORIGIN_US, toUs: ORIGIN_US + 60e6 };
  const gradeWithEntriesOn = (...days: readonly number[]) => {
    const events = days.map((day) => {
      const origin = { ...QUAKE_EPICENTRE, depth_m: 0, time_us: ORIGIN_US + day * 86_400e6 };
      return { id: String(day), origin, magnitude: 2, region: '' };
    });
    const catalogue = { source: 'a.txt', events };
    const { record, notes } = gradeRecording(recording, [version('raised', evidence)], undefined, catalogue, []);
    return [record.entries[0]?.outcome, ...notes].join(': ');
  };
  assert.equal(gradeWithEntriesOn(-7, 2), 'false-alert');
  assert.match(gradeWithEntriesOn(-7), /^not-checked: a\.txt has entries only at \S+Z, so it may not cover/);
  assert.match(gradeWithEntriesOn(3, 2), /^not-checked: a\.txt has entries only from \S+Z to \S+Z, so/);
});

test('wrong options and a missing folder are explained', async () => {
  for (const [args, code, message] of [
    [['--miniseed', 'missing'], 1, /missing cannot be read: there is no such file or folder/],
    [['--miniseed', 'x', '--place', 'Oakland,-122.27,37.8'], 2, /name, latitude and longitude/],
    [['--miniseed', 'x', '--place', 'Rome,41,9,12,5'], 2, /name, latitude and longitude/],
    [['--miniseed', 'x', '--origin', '2019-10-15,37.9,-122'], 2, /time, latitude, longitude and depth/],
    [['--miniseed', 'x', '--origin', '2019-10-15,37.9,-122,10000'], 2, /kilometres, not metres/],
    [['--miniseed', 'x', '--skip', 'CRH'], 2, /stations or channels, such as NC.CRH/],
    [['--place', 'Rome,41.9,12.5'], 2, /--place needs --miniseed/],
    [['--rule', 'x'], 2, /^telltale: required option '--from <time>' not specified\n$/],
  ] as const) {
    const run = await backtest(...args);
    assert.equal(run.code, code, run.stderr);
    assert.match(run.stderr, message);
  }
});

test('the highest intensity of a place that is not warned is at least its final one', () => {
  const places = [1, 2, 3, 4].map((north) => ({ name: 'A', ...QUAKE_EPICENTRE, lat: QUAKE_EPICENTRE.lat + north }));
  const [quake] = summariseEarthquakes([version('raised', quakeEvidence(5.5))], places, []);
  const weak = quake?.places.filter(({ warned_at: warnedAt, intensity }) => warnedAt === null && Number(intensity) > 1);
  assert.ok(weak !== undefined && weak.length > 0);
  for (const place of weak) assert.equal(place.max_intensity, place.intensity);
});

test('the text times the warning from both origins, and names only nearby stations that did not vote', () => {
  const textWith = (offUs: number, isTest = false): string => {
    const known = { ...QUAKE_EPICENTRE, depth_m: 0, time_us: ORIGIN_US + offUs };
    const [quake] = summariseEarthquakes([version('raised', quakeEvidence(7))], [], [known]);
    assert.ok(quake);
    const stations = [
      { id: 'NEAR', position: QUAKE_EPICENTRE, isTest: false },
      { id: 'FIJI', position: { lat: -17, lon: 179 }, isTest: false },
      ...quake.voters.map((id) => ({ id, position: QUAKE_EPICENTRE, isTest })),
    ];
    return formatEarthquake({ ...quake, votes: quake.voters.length }, stations).join('\n');
  };
  assert.match(textWith(-9e6), /0\.0 s after the estimated origin and 9\.0 s after the catalogue origin/);
  assert.match(textWith(0), /votes +3 of 4 stations within 500 km; not NEAR\n.*km away and on time$/);
  assert.doesNotMatch(textWith(0), /TEST/);
  assert.match(textWith(0, true), /^\[TEST\] Earthquake/);
});

test('a catalogue origin on another continent matches no alert', () => {
  const known = { lat: -16.7, lon: 179.99, depth_m: 0, time_us: ORIGIN_US };
  assert.equal(summariseEarthquakes([version('raised', quakeEvidence(7))], [], [known])[0]?.catalogue, null);
});

test('the table of transitions marks an exercise', () => {
  const exercise = { ...version('raised', quakeEvidence(7)), status: 'Exercise' } as const;
  assert.match(formatTransitions([exercise]).join('\n'), /Severe \(Exercise\)/);
});
