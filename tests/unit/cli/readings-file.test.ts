import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseReadingsFile } from '../../support/readings-file.ts';

const AT = Date.parse('2026-11-22T10:00:00Z') * 1000;
const line = (changes: object): string =>
  JSON.stringify({ device: 'dev-1', metric: 'temperature', time: '2026-11-22T10:00:00Z', value: 21.5, ...changes });

const read = (text: string) =>
  parseReadingsFile(text, 'r').readings.flatMap(({ timeUs, value }) =>
    Number.isNaN(value) ? [] : [[timeUs - AT, value]],
  );

test('a time is the same however a program writes it', () => {
  for (const time of [
    ...['2026-11-22T10:00:00Z', '2026-11-22 10:00:00+00:00', '2026-11-22T11:00:00+0100', '2026-11-22 10:00 UTC'],
    ...[AT / 1e6, AT / 1e3, AT, AT * 1000, String(AT / 1e6)],
  ]) {
    assert.deepEqual(read(line({ time })), [[0, 21.5]], String(time));
  }
  assert.deepEqual(read(line({ time: '2026-11-22T10:00:00.123456Z' })), [[123_456, 21.5]]);
});

test('objects in lines or in a list and tables are the same readings', () => {
  const expected = [
    [0, 21.5],
    [60_000_000, 1],
  ];
  const objects = [line({}), line({ time: '2026-11-22T10:01:00Z', value: true }), line({ value: null })];
  const rows = ['"dev-1";temperature;2026-11-22T10:00:00Z;21,5', 'dev-1;temperature;2026-11-22T10:01:00Z;TRUE', ';;;'];
  for (const text of [
    objects.join('\r\n\r\n'),
    `[\n${objects.join(',\n')}\n]\n`,
    JSON.stringify(
      objects.map((each) => JSON.parse(each) as object),
      null,
      2,
    ),
    ['device;metric;time;value', ...rows].join('\r\n'),
    ['sep=;', 'Device;Metric;Time;Value;', ...rows, 'dev-1;temperature;2026-11-22T10:02:00Z;;'].join('\n'),
    [
      'room,device,metric,time,value',
      ...rows.map((row) => `3,${row}`.replace('21,5', '21.5').replaceAll(';', ',')),
    ].join('\n'),
    ['device,metric,time,value', ...rows.map((row) => row.replace('21,5', '21.5').replaceAll(';', ','))].join('\n'),
  ]) {
    assert.deepEqual(read(text), expected, text);
  }
});

test('a unit makes of a value what the platform stores of it', () => {
  const [reading] = parseReadingsFile(line({ metric: 'co2', value: 1800, unit: 'ppm' }), 'r').readings;
  assert.deepEqual([reading?.value, reading?.unit], [0.0018, '/']);
});

test('readings may be in any unit that a rule can use', () => {
  for (const [value, unit, stored] of [
    [41, 'degF', [5, 'Cel']],
    [2, 'bar', [200_000, 'Pa']],
    [36, 'm3/h', [0.01, 'm3/s']],
  ] as const) {
    const reading = parseReadingsFile(line({ value, unit }), 'r').readings[0];
    assert.deepEqual([reading?.value, reading?.unit], stored);
  }
});

test('what is not clear is refused with its line, its name, its value and the reason', () => {
  const table = (...rows: readonly string[]): string => ['device;metric;time;value', ...rows].join('\n');
  for (const [text, why] of [
    [
      `${line({})}\n${line({ time: '2026-11-22T10:00:00' })}`,
      /^r, line 2: invalid reading\. It should.*\n.*"time" "2026-11-22T10:00:00" has no time zone: add Z/,
    ],
    [
      line({ time: 'Sunday at 10:00' }),
      /^r, line 1: invalid reading\. It should.*\n.*"time" "Sunday at 10:00" is not a timestamp: write it as 2026-11-22T10:00:00Z$/,
    ],
    [line({ time: '2026-02-30T10:00:00Z' }), /is not a valid date and time/],
    [line({ time: 5e9 }), /"time" 5000000000 is not a Unix time before 2100$/],
    [
      line({ value: 'open' }),
      /^r, line 1: invalid reading\. It should.*\n.*"value" "open" is not a number; rules compare only numbers$/,
    ],
    [line({ value: undefined }), /"value" is missing$/],
    [
      line({ units: 'Cel' }),
      /"units" is not a field of a reading: expected device, metric, time, value, unit, lat, lon$/,
    ],
    [line({ unit: 'degrees' }), /"unit" "degrees" is not a SenML unit such as Cel/],
    [line({ lat: 1, lon: 2 }), /"value" 21\.5 cannot be combined with lat and lon/],
    [`[${line({})}, 7]`, /^r, reading 2: invalid reading\. It should look like/],
    [
      '{"device": "dev-1", "value": 21,5}',
      /^r, line 1: invalid reading\. It should.*\n.*a decimal point is needed, not a comma/,
    ],
    [line({}).replace('}', ', "value": 3}'), /"value" appears twice/],
    [
      table('dev-1;t;2026-11-22T10:00:00Z;1,234'),
      /^r, line 2: invalid reading\. It should.*\n.*"value" "1,234" is ambiguous: use a decimal point/,
    ],
    [
      table('dev-1;t;2026-11-22T10:00:00Z;1.5', 'dev-1;t;2026-11-22T10:00:00Z;2,5'),
      /^r, line 3: invalid reading\. It should.*\n.*"value" "2,5" is ambiguous/,
    ],
    [table('dev-1;t;2026-11-22T10:00:00Z;1.031,5'), /"1\.031,5" is ambiguous: use a decimal point/],
    ['device,metric,time,value,units\ndev-1,t,1,2,Cel', /"units" is not a field of a reading/],
    [line({ metric: 'Temp °C' }), /"metric" "Temp °C" is not a valid metric name$/],
    ['Readings of November\n', /^r, line 1: invalid reading\..*\n.*begins with the line device,metric,time,value$/],
  ] as const) {
    assert.throws(() => parseReadingsFile(text, 'r'), { name: 'CommandFailure', message: why });
  }
});
