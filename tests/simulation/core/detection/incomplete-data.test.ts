/** Real recordings with gaps, fills and steps, under the shipped rules. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import type { ReplayPack } from '../../../../core/detection/engine/detection-replay.ts';
import { shakingAt } from '../../../../core/seismology/shaking.ts';
import { readRecordedDataset } from '../../../../measure/bench/detection/network-folder.ts';
import { recordedPacks, RECORDINGS } from '../../../support/recorded-packs.ts';
import { alertsOf, earthquakeRules, type Version } from '../../../support/simulated-stations.ts';
import { skipLongReplay, skipWithout } from '../../../support/outside-data.ts';

const FOLDER = join(RECORDINGS, 'california');
const skip = skipWithout(FOLDER);
/** What raw samples have in addition to the motion, in m/s². */
const OFFSETS: Readonly<Record<string, number>> = { acc_x: 0.12, acc_y: -0.2, acc_z: 9.81 };

/** Returns the value that a station sends, or undefined for none. Times are seconds after the origin. */
type Fault = (value: number, atS: number, channel: string) => number | undefined;

async function load(name: string, fromS: number, untilS: number) {
  const { devices, quakes } = readRecordedDataset(FOLDER);
  const quake = quakes.find(({ recording }) => recording === name);
  assert.ok(quake !== undefined);
  const secondsOf = (timeUs: number): number => (timeUs - quake.originUs) / 1e6;
  const packs: ReplayPack[] = [];
  for await (const pack of recordedPacks(quake.path)) {
    if (secondsOf(pack.arrivedUs) > untilS) break;
    if (secondsOf(pack.arrivedUs) >= fromS) packs.push(pack);
  }
  const stations = devices.map((device, index) => ({ ...device, index, position: device.position ?? quake }));
  const alertsWith = (fault: Fault): Version[][] => {
    const faulty = packs.map((pack) => ({
      ...pack,
      readings: pack.readings.flatMap(({ device, metric, timeUs, value: motion }) => {
        const value = fault(motion + (OFFSETS[metric] ?? 0), secondsOf(timeUs), `${device} ${metric}`);
        return value === undefined ? [] : { device, metric, timeUs, value };
      }),
    }));
    const sent = faulty.filter(({ readings }) => readings.length > 0);
    return alertsOf({ stations, motions: [], untilS, startUs: quake.originUs }, earthquakeRules(), sent);
  };
  return { epicentre: quake, alertsWith };
}

let loaded: ReturnType<typeof load> | undefined;
const pleasantHill = () => (loaded ??= load('pleasant_hill_2019', -30, 13));

const between = (fromS: number, untilS: number, sent: number | undefined): Fault => {
  return (value, atS) => (atS >= fromS && atS < untilS ? sent : value);
};

function stuckBetween(fromS: number, untilS: number): Fault {
  const last = new Map<string, number>();
  return (value, atS, channel) => (atS >= fromS && atS < untilS ? last : last.set(channel, value)).get(channel);
}

function assertUnlocatedWarning(alerts: readonly Version[][], epicentre: { lat: number; lon: number }, byS: number) {
  assert.equal(alerts.length, 1);
  const versions = alerts.flat();
  assert.ok((versions[0]?.publishedS ?? Infinity) < byS);
  for (const { evidence } of versions) {
    assert.deepEqual([evidence.origin, evidence.shaking?.magnitude], [undefined, undefined]);
    assert.ok((shakingAt(evidence, epicentre)?.intensity ?? 0) >= 3);
  }
}

function assertPleasantHill(alerts: readonly Version[][], byS = 3.7): void {
  assert.equal(alerts.length, 1);
  const [publishedS = NaN, magnitude = NaN] = [
    alerts[0]?.[0]?.publishedS,
    alerts[0]?.at(-1)?.evidence.shaking?.magnitude,
  ];
  assert.ok(publishedS > 3 && publishedS < byS, `after ${publishedS} s`);
  assert.ok(Math.abs(magnitude - 4.46) <= 0.8, `M${magnitude}`);
}

test('a published magnitude stays when the stations that measured it tip over', { skip }, async () => {
  const { epicentre, alertsWith } = await pleasantHill();
  const versions = alertsWith((value, atS) => value + 3 * Math.min(1, Math.max(0, atS - 6))).flat();
  assert.ok(versions.length > 2);
  for (const { evidence } of versions) {
    assert.ok(evidence.shaking?.magnitude !== undefined);
    assert.ok((shakingAt(evidence, epicentre)?.intensity ?? 0) >= 3);
  }
});

test(
  'data that resumes in the shaking of an M7.1 warns without an origin, also after its aftershocks',
  { skip: skipLongReplay(FOLDER) },
  async () => {
    const { epicentre, alertsWith } = await load('ridgecrest_2019', -12, 66);
    assertUnlocatedWarning(alertsWith(between(-10, 30, undefined)), epicentre, 37);
  },
);

for (const [name, fault] of [
  ['a gap', between(-3, 5, undefined)],
  ['zeros', between(-3, 5, 0)],
  ['a stuck value', stuckBetween(-3, 5)],
] as const) {
  test(`onsets lost in ${name} give a warning without an origin`, { skip }, async () => {
    const { epicentre, alertsWith } = await pleasantHill();
    assertUnlocatedWarning(alertsWith(fault), epicentre, 12);
  });
}

for (const [name, fault] of [
  ['three seconds of zeros', between(-12, -9, 0)],
  ['a tenth of a second of zeros', between(-8, -7.9, 0)],
  ['a step in the offset', (value, atS) => value + (atS > -8 ? 0.02 : 0)],
  ['a gap that ends just before the P wave', between(-5, 1, undefined)],
] satisfies [string, Fault][]) {
  test(`${name} at all stations: no false alert, and the real one on time`, { skip }, async () => {
    assertPleasantHill((await pleasantHill()).alertsWith(fault));
  });
}

test('coarse sensors that repeat one value until the P wave keep their onsets', { skip }, async () => {
  const { alertsWith } = await pleasantHill();
  assertPleasantHill(alertsWith((value) => Math.round(value / 0.04) * 0.04));
});
