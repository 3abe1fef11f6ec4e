import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import type { BacktestEarthquake } from '../../../control/alerting/backtest/summarise-earthquakes.ts';
import { distanceM } from '../../../core/geo/position.ts';
import { readRecordHeaders, readRecordSamples } from '../../../platform/seismic-files/miniseed-file.ts';
import { scanSeismicFolder } from '../../../platform/seismic-files/scan-folder.ts';
import { runTelltale } from '../../support/command-line.ts';
import { temporaryFolderWith } from '../../support/miniseed-folder.ts';
import { RECORDINGS } from '../../support/recorded-packs.ts';
import { skipWithout } from '../../support/outside-data.ts';

const PLEASANT_HILL = join(RECORDINGS, 'miniseed');
const CATALOGUE = { time: '2019-10-15T05:33:42.81Z', lat: 37.938, lon: -122.057, magnitude: 4.46 };
const skip = skipWithout(PLEASANT_HILL);

const backtest = (...args: readonly string[]) => runTelltale(['backtest', ...args], {});

test('the Pleasant Hill files decode to the published sample count and sum', { skip }, () => {
  const records = scanSeismicFolder(PLEASANT_HILL, Infinity).miniseed.flatMap((file) => [...readRecordHeaders(file)]);
  const counts = records.flatMap(readRecordSamples);
  assert.deepEqual([counts.length, counts.reduce((sum, count) => sum + count)], [355_914, 16_376_356_109]);
});

test('the shipped rules find Pleasant Hill within 10 km and one magnitude unit', { skip }, async () => {
  const places = ['San Jose, CA,37.34,-121.89', 'Los Angeles,34.05,-118.24'].flatMap((place) => ['--place', place]);
  const lines = [
    '#EventID|Time|Latitude|Longitude|Depth/km|Magnitude',
    `hit|${CATALOGUE.time}|${CATALOGUE.lat}|${CATALOGUE.lon}|14|${CATALOGUE.magnitude}`,
    'missed|2019-10-15T05:39:00|37.3|-121.9|8|4.4',
    'after the recording|2019-10-15T06:39:00|37.3|-121.9|8|6',
    'bad|yesterday|37.3|-121.9|8|6',
  ];
  using folder = temporaryFolderWith({ catalogue: lines.join('\n') });
  const catalogue = ['--catalogue', join(folder.path, 'catalogue')];
  const { code, stdout } = await backtest('--miniseed', PLEASANT_HILL, '--json', ...places, ...catalogue);
  assert.match(
    stdout,
    /"track_record":\{"hits":1,"misses":1,"false_alerts":0,"unconfirmed":0,.*bad M6.0 in line 5 \(no valid time/,
  );
  assert.deepEqual([code, stdout.trimEnd().includes('\n')], [0, false]);
  const [found, ...others] = (JSON.parse(stdout) as { earthquakes: BacktestEarthquake[] }).earthquakes;
  assert.ok(found !== undefined && others.length === 0);
  assert.ok(distanceM(CATALOGUE, { lat: found.lat ?? NaN, lon: found.lon ?? NaN }) <= 10_000);
  assert.ok(Math.abs((found.magnitude ?? NaN) - CATALOGUE.magnitude) <= 1, `M${found.magnitude}`);
  assert.ok(Math.abs(Date.parse(found.time) - Date.parse(CATALOGUE.time)) < 1000, found.time);
  // The S wave needs 19 s to San Jose, and the warning at least 3 s.
  const [near, far] = found.places;
  assert.equal(near?.name, 'San Jose, CA');
  assert.ok(near.warning_s !== null && near.warning_s > 12 && near.warning_s < 18, `${near.warning_s} s`);
  assert.deepEqual([far?.warned_at, far?.warning_s], [null, null]);
});

test('the text shows the warning, a late one as negative, and its assumptions', { skip }, async () => {
  const origins = ['--origin', `${CATALOGUE.time},37.938,-122.057,14`, '--origin', '2019-10-15T06:00,37,-122,5'];
  const args = ['--miniseed', PLEASANT_HILL, '--to', '2019-10-15T05:34:00Z', '--place', 'Concord,37.97,-122.03'];
  const textFrom = async (from: string) => (await backtest(...args, ...origins, '--from', from)).stdout;
  // Without lead time the onsets are lost, and the warning comes after the S wave.
  const late = await textFrom('2019-10-15T05:33:43.81Z');
  assert.match(late, /location +not located.*\n +magnitude +not estimated/);
  const stdout = await textFrom('2019-10-15T05:33:20Z');
  assert.match(
    stdout,
    /catalogue +2019-10-15T05:33:42.810Z; the estimate is [\d.]+ km away[^]*No alert matches .*T06:00/,
  );
  assert.match(
    stdout,
    /warned at .* s after the estimated origin and [\d.]+ s after the catalogue origin\n +location +3[78]\.\d+, -122\.\d+ .*\n +magnitude +\d\.\d final/,
  );
  assert.match(stdout, /votes +\d+ of \d+ stations/);
  assert.match(late, /Concord .* -\d\.\d s \(too late\)[^]*no network/);
});
