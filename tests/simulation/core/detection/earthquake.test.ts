import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readRules } from '../../../../cli/rules-file.ts';
import { severitySchema } from '../../../../core/alerts/alert.ts';
import { distanceM } from '../../../../core/geo/position.ts';
import { shakingAt } from '../../../../core/seismology/shaking.ts';
import { scaleVector, ZERO_VECTOR } from '../../../../firmware-sim/scenarios/field/disturbance.ts';
import { createDisturbanceMotion } from '../../../../testbed/seismic/local-motions.ts';
import {
  alertsOf,
  atKm,
  earthquakeRules,
  packsOf,
  quakeAt,
  SPARSE_NETWORK,
  START_US,
  stationsAt,
  type Motion,
  type Recording,
  type Version,
} from '../../../support/simulated-stations.ts';

const EPICENTRE = atKm(0, 0);
const CITY = atKm(0, 300);
const ORIGIN_S = 22;

const quake = (magnitude: number, changes: Partial<Recording> = {}): Recording => ({
  stations: SPARSE_NETWORK,
  motions: [quakeAt(EPICENTRE, magnitude, ORIGIN_S)],
  untilS: ORIGIN_S + 35,
  ...changes,
});

function onlyAlert(alerts: readonly Version[][]): Version[] {
  assert.equal(alerts.length, 1);
  return alerts[0] ?? [];
}

const magnitudeOf = (versions: readonly Version[]): number => versions.at(-1)?.evidence.shaking?.magnitude ?? NaN;
const warnedAt = ({ evidence }: Version, place = CITY): number => shakingAt(evidence, place)?.warnedIntensity ?? 1;

test('a large earthquake grows, warns a distant city before its S wave, and stays active until that has passed', () => {
  const versions = onlyAlert(alertsOf(quake(7)));
  assert.ok(Math.abs(magnitudeOf(versions) - 7) <= 0.6, `M${magnitudeOf(versions)}`);
  const sWaveS = ORIGIN_S + 300 / 3.7;
  assert.ok((versions.find((version) => warnedAt(version) >= 3)?.publishedS ?? Infinity) < sWaveS - 50);
  assert.deepEqual([versions.at(-1)?.kind, versions.at(-1)?.severity], ['cleared', 'Severe']);
  assert.ok((versions.at(-1)?.publishedS ?? 0) > sWaveS);
  assert.ok(versions.length > 5 && versions.length < 45, `${versions.length} versions in 35 s`);
  const places = [0, 40, 90, 150, 300, 450].flatMap((km) => [atKm(km, 0), atKm(0, -km)]);
  for (const [index, version] of versions.slice(1).entries()) {
    const before = versions[index] ?? version;
    const rank = ({ severity }: Version): number => -severitySchema.options.indexOf(severity);
    assert.ok(rank(version) >= rank(before));
    for (const place of places) assert.ok(Math.floor(warnedAt(version, place)) >= Math.floor(warnedAt(before, place)));
  }
});

test('an M5 is Moderate, warns the places around it, and not the distant city', () => {
  const versions = onlyAlert(alertsOf(quake(5)));
  assert.ok(Math.abs(magnitudeOf(versions) - 5) <= 0.6, `M${magnitudeOf(versions)}`);
  assert.ok(versions.every((version) => warnedAt(version) < 3 && version.severity === 'Moderate'));
  assert.ok(versions.some((version) => warnedAt(version, atKm(20, 20)) >= 3));
});

test('an M5 under the stations warns them of VI, and is still Moderate', () => {
  const stations = stationsAt([
    [0, 0],
    [12, 2],
    [-10, 9],
    [2, -15],
    [25, 20],
    [-22, -18],
  ]);
  const versions = onlyAlert(alertsOf(quake(5, { stations, untilS: ORIGIN_S + 10 })));
  assert.ok(versions.some((version) => warnedAt(version, EPICENTRE) >= 6));
  assert.deepEqual([...new Set(versions.map(({ severity }) => severity))], ['Moderate']);
});

test('a rule stored by an earlier release estimates the magnitude too, unless its metrics are not acceleration', () => {
  const unset = { strong_motion: undefined, intensity_levels: undefined };
  const rules = readRules('deploy/rules/earthquake-sparse.json').map((rule) => ({ ...rule, ...unset }));
  const recording = quake(6, { untilS: ORIGIN_S + 20 });
  const packs = packsOf(recording);
  assert.ok(Math.abs(magnitudeOf(onlyAlert(alertsOf(recording, rules, packs))) - 6) <= 0.6);
  const velocities = packs.map((pack) => ({
    ...pack,
    readings: pack.readings.map((one) => ({ ...one, unit: 'm/s' })),
  }));
  assert.ok(onlyAlert(alertsOf(recording, rules, velocities)).every(({ evidence }) => evidence.shaking === undefined));
});

test('no single device decides the magnitude or the severity', () => {
  const healthy = magnitudeOf(onlyAlert(alertsOf(quake(5))));
  const tipping = createDisturbanceMotion('tipped', 1, 3);
  const tipped: Motion = ({ index }, elapsedS) => (index === 0 ? tipping(elapsedS - ORIGIN_S - 6) : ZERO_VECTOR);
  for (const faulty of [
    quake(5, { gainOf: ({ index }) => (index === 0 ? 100 : 1) }),
    quake(5, { motions: [quakeAt(EPICENTRE, 5, ORIGIN_S), tipped] }),
  ]) {
    const versions = onlyAlert(alertsOf(faulty));
    assert.ok(Math.abs(magnitudeOf(versions) - healthy) <= 0.5);
    assert.ok(versions.every((version) => warnedAt(version) < 3 && version.severity !== 'Extreme'));
  }
});

test('exercise devices do not enlarge an Actual alert', () => {
  const stations = SPARSE_NETWORK.map((one) => (one.index < 3 ? one : { ...one, status: 'Exercise' as const }));
  const alerts = alertsOf(quake(5, { stations, gainOf: ({ index }) => (index < 3 ? 1 : 20) }));
  const versions = onlyAlert(alerts.filter((alert) => alert.some(({ status }) => status === 'Actual')));
  assert.ok(magnitudeOf(versions) <= 5.6, `M${magnitudeOf(versions)}`);
});

test('a drill neither becomes Actual nor hides a real earthquake', () => {
  const simulated = SPARSE_NETWORK.map((one) => ({
    ...one,
    device: `sim-${one.index}`,
    index: one.index + 6,
    status: 'Exercise' as const,
  }));
  const [drill, real] = [quakeAt(EPICENTRE, 7, ORIGIN_S), quakeAt(EPICENTRE, 5, ORIGIN_S + 10)];
  const motions: Motion[] = [(station, elapsedS) => (station.status === 'Actual' ? real : drill)(station, elapsedS)];
  const alerts = alertsOf(quake(7, { stations: [...SPARSE_NETWORK, ...simulated], motions, untilS: ORIGIN_S + 30 }));
  assert.deepEqual(
    alerts.map((versions) => [...new Set(versions.map(({ status }) => status))]),
    [['Exercise'], ['Actual']],
  );
  assert.ok(alerts[1]?.every((version) => warnedAt(version) < 3));
});

const TWO_SITES = stationsAt([
  [0, 40],
  [45, 10],
]);

test('strong motion at two sites alerts without an origin, warns around them, and is not cancelled', () => {
  const versions = onlyAlert(alertsOf(quake(6.5, { stations: TWO_SITES })));
  assert.ok(
    versions.every(({ evidence }) => evidence.origin === undefined && evidence.shaking?.magnitude === undefined),
  );
  const [first] = versions;
  assert.ok(first !== undefined && first.status === 'Actual');
  assert.ok(TWO_SITES.every(({ position }) => warnedAt(first, position) >= 3));
  assert.equal(shakingAt(first.evidence, CITY)?.arrivalUs, undefined);
  assert.equal(versions.at(-1)?.kind, 'cleared');
});

test('strong motion needs the setting, two independent fixed sites, and two Actual ones for an Actual alert', () => {
  const recording = quake(6.5, { stations: TWO_SITES, untilS: ORIGIN_S + 25 });
  const packs = packsOf(recording);
  const statusesWith = (first: object, second: object = {}, rules = earthquakeRules()) => {
    const stations = TWO_SITES.map((station) => ({ ...station, ...(station.index === 0 ? first : second) }));
    return alertsOf({ ...recording, stations }, rules, packs).map((versions) => versions.at(-1)?.status);
  };
  assert.deepEqual(statusesWith({}), ['Actual']);
  assert.deepEqual(statusesWith({ status: 'Exercise' }), ['Exercise']);
  assert.deepEqual(statusesWith({ isMobile: true }), []);
  assert.deepEqual(statusesWith({ owner: 'town' }, { owner: 'town' }), []);
  assert.deepEqual(
    statusesWith(
      {},
      {},
      earthquakeRules().map((rule) => ({ ...rule, strong_motion: undefined })),
    ),
    [],
  );
});

test('an exercise device between two Actual sites does not keep their alert from being Actual', () => {
  const stations = stationsAt([
    [0, 40],
    [45, 10],
    [20, 25],
  ]).map((one) => (one.index === 2 ? { ...one, status: 'Exercise' as const } : one));
  assert.ok(alertsOf(quake(6.5, { stations })).some((versions) => versions[0]?.status === 'Actual'));
});

test('devices that all start in the middle of the shaking still raise one alert', () => {
  onlyAlert(alertsOf(quake(7.5, { fromS: ORIGIN_S + 25, untilS: ORIGIN_S + 70 })));
  const [first] = onlyAlert(alertsOf(quake(7, { fromS: ORIGIN_S + 12 })));
  assert.ok(first !== undefined && first.publishedS < ORIGIN_S + 22, `${first?.publishedS}`);
  assert.ok(SPARSE_NETWORK.filter(({ position }) => warnedAt(first, position) >= 3).length >= 2);
});

test('quiet neighbours contradict two sites that shake like an earthquake', () => {
  const shaking = quakeAt(EPICENTRE, 6.5, ORIGIN_S);
  const stations = stationsAt([
    [0, 40],
    [45, 10],
    [10, 35],
    [-8, 45],
    [50, 20],
    [38, 2],
  ]);
  const motions: Motion[] = [(station, elapsedS) => (station.index < 2 ? shaking(station, elapsedS) : ZERO_VECTOR)];
  assert.deepEqual(alertsOf(quake(6.5, { stations, motions })), []);
});

for (const kind of ['knock', 'tipped', 'train', 'pile-driver', 'carried-phone'] as const) {
  test(`${kind} at the only two sites at once raises nothing`, () => {
    const local = [1, 2].map((seed) => createDisturbanceMotion(kind, seed, 30));
    const motions: Motion[] = [({ index }, elapsedS) => local[index]?.(elapsedS - ORIGIN_S) ?? ZERO_VECTOR];
    assert.deepEqual(alertsOf({ stations: TWO_SITES, motions, untilS: ORIGIN_S + 30 }), []);
  });
}

test('a main shock after a foreshock gets one alert of its own', () => {
  const motions = [quakeAt(EPICENTRE, 4.5, ORIGIN_S), quakeAt(EPICENTRE, 7, ORIGIN_S + 30)];
  const [foreshock = [], main = [], ...others] = alertsOf(quake(7, { motions, untilS: ORIGIN_S + 65 }));
  assert.deepEqual(others, []);
  assert.ok(foreshock.every((version) => warnedAt(version) < 3));
  assert.ok(magnitudeOf(main) >= 6.4, `M${magnitudeOf(main)}`);
  assert.ok(Math.abs(((main.at(-1)?.atUs ?? 0) - START_US) / 1e6 - ORIGIN_S - 30) < 5);
});

test('a second earthquake elsewhere gets its own alert while the waves of the first are on their way', () => {
  const elsewhere = atKm(250, 0);
  const stations = stationsAt([
    [0, 20],
    [25, 5],
    [-30, 10],
    [250, 20],
    [275, 5],
    [220, 10],
  ]);
  const motions = [quakeAt(EPICENTRE, 5.5, ORIGIN_S), quakeAt(elsewhere, 5.5, ORIGIN_S + 15)];
  const places = alertsOf(quake(5.5, { stations, motions })).map((versions) => versions.at(-1)?.position ?? CITY);
  assert.equal(places.length, 2);
  for (const [index, source] of [EPICENTRE, elsewhere].entries())
    assert.ok(distanceM(places[index] ?? CITY, source) < 40_000);
});

for (const [when, afterS] of [
  ['with the P wave', 66],
  ['between the P and the S wave', 90],
] as const) {
  test(`a town's own earthquake gets an alert when it arrives ${when} of a distant M7`, () => {
    const town = atKm(450, 0);
    const stations = stationsAt([
      [0, 20],
      [25, 5],
      [-30, 10],
      [446, 3],
      [453, 5],
      [455, -4],
      [448, -6],
    ]);
    const distant = quakeAt(EPICENTRE, 7, ORIGIN_S);
    const motions: Motion[] = [
      // The town's sensors are at rest until its own earthquake.
      (station, elapsedS) => (station.index < 3 ? distant(station, elapsedS) : ZERO_VECTOR),
      quakeAt(town, 5.3, ORIGIN_S + afterS),
    ];
    const rules = earthquakeRules().map((rule) => ({ ...rule, strong_motion: undefined }));
    const [, [local] = [], ...others] = alertsOf({ stations, motions, untilS: ORIGIN_S + afterS + 12 }, rules);
    assert.deepEqual(others, []);
    assert.ok(local !== undefined && distanceM(local.position, town) < 30_000);
    assert.ok(local.publishedS < ORIGIN_S + afterS + 8, `after ${local.publishedS} s`);
  });
}

test('without strong_motion, a large earthquake in the faint waves of a distant M5 gets its own alert', () => {
  const stations = stationsAt([
    [0, 20],
    [25, 5],
    [-30, 10],
    [300, 20],
    [325, 5],
    [270, 10],
    [310, 50],
  ]);
  const motions = [quakeAt(EPICENTRE, 5, ORIGIN_S), quakeAt(atKm(300, 0), 7, ORIGIN_S + 43)];
  const rules = earthquakeRules().map((rule) => ({ ...rule, strong_motion: undefined }));
  const [, large = [], ...others] = alertsOf({ stations, motions, untilS: ORIGIN_S + 70 }, rules);
  assert.deepEqual(others, []);
  assert.ok((large[0]?.publishedS ?? Infinity) < ORIGIN_S + 43 + 15 && magnitudeOf(large) > 6.3);
});

test('aftershocks that one station feels alone do not cost it its vote', () => {
  const stations = SPARSE_NETWORK.slice(0, 3);
  const small = quakeAt(atKm(0, 20), 3, 0);
  const [fromS, everyS, count] = [ORIGIN_S + 100, 15, 8];
  const aftershocks: Motion = (station, elapsedS) =>
    station.index === 0 && elapsedS > fromS && elapsedS < fromS + count * everyS
      ? scaleVector(small(station, (elapsedS - fromS) % everyS), 3)
      : ZERO_VECTOR;
  const lastS = fromS + count * everyS + 40;
  const motions = [quakeAt(EPICENTRE, 5, ORIGIN_S), aftershocks, quakeAt(EPICENTRE, 5, lastS)];
  const rules = earthquakeRules().map((rule) => ({
    ...rule,
    strong_motion: undefined,
    ...(rule.kind === 'quorum' && { quarantine: { triggers: 2, within_s: 600 } }),
  }));
  assert.equal(alertsOf({ stations, motions, untilS: lastS + 10 }, rules).length, 2);
  assert.equal(
    alertsOf({ stations, motions: motions.slice(1), untilS: lastS + 10 }, rules).length,
    0,
    'without the earthquake',
  );
});
