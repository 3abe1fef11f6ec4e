import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readEventText } from '../../../../core/seismic-formats/read-event-text.ts';
import { describeUnusableEntries } from '../../../../core/seismic-formats/unusable-entry.ts';

const HEADER =
  '#EventID|Time|Latitude|Longitude|Depth/km|Author|Catalog|Contributor|ContributorID|MagType|Magnitude|MagAuthor|EventLocationName|EventType';
const line = (time = '2020-02-01T10:00:00.5', type = 'earthquake'): string =>
  `smi:a/1|${time}|-41.5|174|12.5|||X|1|Mw|5.2||Cook Strait|${type}`;

function read(...lines: readonly string[]) {
  const result = readEventText(lines.join('\n'));
  return result.ok ? result.value : assert.fail(result.error);
}

test('the spellings of different data centres give the same earthquake', () => {
  const origin = { time_us: Date.UTC(2020, 1, 1, 10, 0, 0, 500) * 1000, lat: -41.5, lon: 174, depth_m: 12_500 };
  const expected = {
    earthquakes: [{ id: 'smi:a/1', origin, magnitude: 5.2, region: 'Cook Strait' }],
    unusable: [],
    dismissed: [],
  };
  for (const lines of [
    [HEADER, line()],
    [HEADER.replace('|EventType', ''), line('2020-02-01T10:00:00.500Z').replace('|earthquake', '')],
    [HEADER.replaceAll('|', ' | '), line('2020-02-01 10:00:00.5', '')],
    [HEADER.replace('Depth/km', 'Depth/Km'), line('2020-02-01T10:00:00.500000', 'induced or triggered event')],
    [HEADER.replace('Depth/km', 'Depth'), line()],
    [HEADER.replace('Longitude', 'Longtitude'), line('2020/02/01 10:00:00.5000')],
    [HEADER, line().replace('|earthquake', ''), ''],
    ...['ke', 'unknown', 'other event', 'volcano-tectonic', 'a new type'].map((type) => [
      HEADER,
      line(undefined, type),
    ]),
  ])
    assert.deepEqual(read(...lines), expected);
});

test('only types that are known not to be earthquakes are dismissed', () => {
  const types = ['not existing', 'quarry blast', 'Mining_Explosion', 'duplicate', 'landslide', 'km'];
  const dismissed = types.map((type) => ({ id: 'smi:a/1', type }));
  const lines = types.map((type) => line(undefined, type));
  assert.deepEqual(read(HEADER, ...lines), { earthquakes: [], unusable: [], dismissed });
  assert.equal(read(HEADER.replace('EventType', 'ET'), line(undefined, 'qb')).dismissed.length, 1);
});

test('an unusable entry keeps what can be read, and the rest is used', () => {
  const cases = [
    { text: line('yesterday'), defect: 'time' },
    { text: line('2020-02-01'), defect: 'time' },
    { text: line().replace('smi:a/1', ''), defect: 'id' },
    { text: line().replace('-41.5', '141'), defect: 'position' },
    { text: line().replace('-41.5|174', '0|0.0'), defect: 'position' },
    { text: line().replace('12.5', '12500'), defect: 'depth' },
    ...['', '0.0', '-9', '9.99'].map((value) => ({ text: line().replace('5.2', value), defect: 'magnitude' })),
    ...['sm', 'suspected explosion'].map((type) => ({ text: line(undefined, type), defect: 'type' })),
  ];
  for (const { text, defect } of cases) {
    const { earthquakes, unusable } = read(HEADER, text, line());
    assert.deepEqual([earthquakes.length, unusable.map(({ defects }) => defects)], [1, [[defect]]], text);
  }
  assert.equal(
    describeUnusableEntries(read(HEADER, line().replace('-41.5', '')).unusable),
    'left out 1 entry that cannot be used: smi:a/1 M5.2 at 2020-02-01T10:00:00Z in line 2 (no valid position)',
  );
  assert.equal(read(HEADER, line().replace('12.5', '')).earthquakes[0]?.isDepthAssumed, true);
  assert.equal(readEventText('<html>').ok, false);
});

test('a text that ends before the last field of a row, or in an error message, is cut off', () => {
  const cuts = Array.from({ length: line().lastIndexOf('|') }, (_, index) => line().slice(0, index + 1));
  for (const rest of [...cuts, 'Error 413: too many\n']) {
    const { earthquakes, unusable } = read(HEADER, line(), rest);
    assert.deepEqual([earthquakes.length, unusable], [1, [{ id: '', defects: ['rest'], line: 3 }]], rest);
  }
});
