import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseStationText } from '../../../../platform/seismic-files/station-text.ts';

const HEADER =
  '#Network|Station|Location|Channel|Latitude|Longitude|Elevation|Depth|Azimuth|Dip|SensorDescription|Scale|ScaleFreq|ScaleUnits|SampleRate|StartTime|EndTime';
const LINE = 'XX|A|--|HNZ|10.5|20|0|0|0|-90|[TEST] Sensor|2.1E5|1|M/S**2|100|2020-01-01T00:00:00|';

const parse = (...lines: readonly string[]) => parseStationText(Buffer.from([HEADER, ...lines].join('\n')), 'service');

test('a line that could be misread is skipped and named', async () => {
  for (const [line, problem] of [
    [LINE.replace('Sensor', 'Sensor|5'), /line 3 has the samplerate "M\/S/],
    [LINE.slice(0, LINE.indexOf('100|') + 2), /line 3 has another number of fields/],
    [LINE.replace('2.1E5', '210,000'), /line 3 has the scale "210,000"/],
    [LINE.replace('10.5', '105'), /line 3 has the latitude "105"/],
    [`${LINE}01.02.2021`, /line 3 has the endtime "01.02.2021"/],
  ] as const) {
    const read = await parse(LINE, line);
    assert.ok(read.ok);
    assert.deepEqual(
      read.value.epochs.map(({ channel, sensitivity, endUs, isTest }) => [channel, sensitivity, endUs, isTest]),
      [['XX.A..HNZ', 210_000, Infinity, true]],
    );
    assert.match(read.value.problem ?? '', problem);
    assert.equal((await parse(line)).ok, false);
  }
});

test('other work runs while a long list is read', async () => {
  let turns = 0;
  const count = (): void => {
    turns += 1;
    next = setImmediate(count);
  };
  let next = setImmediate(count);
  await parse(...Array<string>(1100).fill(LINE));
  clearImmediate(next);
  assert.ok(turns >= 3);
});
