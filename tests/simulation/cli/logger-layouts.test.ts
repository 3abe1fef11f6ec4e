import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import type { ReadingsFileOptions } from '../../../cli/alerting/backtest/readings/options.ts';
import { parseReadingsFile } from '../../support/readings-file.ts';
import { sweep } from '../../support/sweeps.ts';

interface Unit {
  readonly spelling: string;
  /** To the rule's unit, written out here so that the reader's tables are not checked against themselves. */
  readonly convert: (value: number) => number;
  /** The argument of `--unit` for a spelling that the reader need not know. */
  readonly option?: string;
}

const times = (factor: number) => (value: number) => value * factor;
const fromFahrenheit = (value: number): number => ((value - 32) * 5) / 9;
const QUANTITIES: readonly { metric: string; ruleUnit: string; names: string[]; units: Unit[] }[] = [
  {
    metric: 'temperature',
    ruleUnit: 'Cel',
    names: ['Temperature', 'Temp', 'air_temperature'],
    units: [
      ...['°C', 'degC', 'C'].map((spelling) => ({ spelling, convert: times(1) })),
      ...['°F', 'Deg F', 'F', 'Fahrenheit'].map((spelling) => ({ spelling, convert: fromFahrenheit })),
    ],
  },
  {
    metric: 'level',
    ruleUnit: 'm',
    names: ['Level', 'Water Level', 'Stage'],
    units: [
      ...['m', 'metres'].map((spelling) => ({ spelling, convert: times(1) })),
      ...['ft', 'feet'].map((spelling) => ({ spelling, convert: times(0.3048) })),
      { spelling: 'cm', convert: times(0.01) },
      { spelling: 'in', convert: times(0.0254), option: 'in' },
      { spelling: 'pies', convert: times(0.3048), option: 'ft' },
    ],
  },
  {
    metric: 'power',
    ruleUnit: 'W',
    names: ['Power', 'active_power'],
    units: [
      ...['W', 'Watts'].map((spelling) => ({ spelling, convert: times(1) })),
      { spelling: 'kW', convert: times(1000) },
      { spelling: 'MW', convert: times(1e6) },
    ],
  },
];

/** The logger's clock is 5 h 30 min ahead of UTC. */
const OFFSET_MS = 5.5 * 3_600_000;
const MONTHS = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

function partsOf(ms: number) {
  const [yyyy = '', mm = '', dd = '', hh = '', min = ''] = new Date(ms + OFFSET_MS).toISOString().split(/\D/);
  const clock12 = `${Number(hh) % 12 || 12}:${min}:00 ${Number(hh) < 12 ? 'AM' : 'PM'}`;
  return { yyyy, yy: yyyy.slice(2), mm, dd, hh, min, clock: `${hh}:${min}`, clock12, month: MONTHS[Number(mm) - 1] };
}

type Parts = ReturnType<typeof partsOf>;
const TIME_FORMATS: readonly { write: (t: Parts, ms: number) => string[]; dateOrder?: 'dmy' | 'mdy' | 'ymd' }[] = [
  { write: (_, ms) => [new Date(ms).toISOString()] },
  { write: (_, ms) => [String(ms / 1000)] },
  { write: (_, ms) => [String(ms)] },
  { write: (_, ms) => [`${ms}000000`] },
  { write: (_, ms) => [((ms + OFFSET_MS) / 86_400_000 + 25_569).toFixed(7)] },
  { write: (t) => [`${t.yyyy}-${t.mm}-${t.dd}T${t.clock}:00+05:30`] },
  { write: (t) => [`${t.yyyy}/${t.mm}/${t.dd}`, t.clock] },
  { write: (t) => [`${t.yyyy}${t.mm}${t.dd}${t.hh}${t.min}`] },
  { write: (t) => [`${t.yyyy}${t.mm}${t.dd}`, t.clock] },
  { write: (t) => [`${t.dd}.${t.mm}.${t.yyyy} ${t.clock}`] },
  { write: (t) => [`${t.dd}.${t.mm}.${t.yy}`, t.clock] },
  { write: (t) => [`${t.dd}-${t.month}-${t.yy} ${t.clock}`] },
  { write: (t) => [`${t.month} ${t.dd}, ${t.yyyy} ${t.clock12}`] },
  { write: (t) => [`${t.dd}/${t.mm}/${t.yyyy} ${t.clock}`], dateOrder: 'dmy' },
  { write: (t) => [`${t.dd}/${t.mm}/${t.yy}`, t.clock], dateOrder: 'dmy' },
  { write: (t) => [`${t.mm}/${t.dd}/${t.yy} ${t.clock12}`], dateOrder: 'mdy' },
  { write: (t) => [`${Number(t.mm)}/${Number(t.dd)}/${t.yyyy}`, t.clock12], dateOrder: 'mdy' },
  { write: (t) => [`${t.yy}/${t.mm}/${t.dd} ${t.clock}`], dateOrder: 'ymd' },
];

const files = fc.constantFrom(...QUANTITIES).chain((quantity) =>
  fc.record({
    quantity: fc.constant(quantity),
    name: fc.constantFrom(...quantity.names),
    unit: fc.constantFrom(...quantity.units),
    unitPlace: fc.constantFrom('brackets', 'comma', 'suffix', 'row', 'column', 'cell'),
    layout: fc.constantFrom('one sensor', 'columns', 'rows', 'blocks', 'entities'),
    sensorHeading: fc.constantFrom('device', 'Sensor ID', 'Location', 'Shelf'),
    timeFormat: fc.constantFrom(...TIME_FORMATS),
    separator: fc.constantFrom(',', ';', '\t'),
    decimal: fc.constantFrom('point' as const, 'comma' as const),
    decimals: fc.constantFrom(0, 1, 3),
    hasTitle: fc.boolean(),
    hasRowNumbers: fc.boolean(),
    isNewestFirst: fc.boolean(),
    startDay: fc.integer({ min: 0, max: 4000 }),
    stepMinutes: fc.constantFrom(1, 10, 420, 1440),
    /** Two sensors' values in thousandths. Null is a missing value. */
    values: fc.array(fc.tuple(...[0, 1].map(() => fc.option(fc.integer({ min: 1000, max: 98_000 }), { freq: 12 }))), {
      minLength: 3,
      maxLength: 8,
    }),
    marker: fc.constantFrom('', 'NaN', 'unavailable', '-9999'),
  }),
);
type File = typeof files extends fc.Arbitrary<infer Value> ? Value : never;

const SENSORS = ['north', 'south'];

function samplesOf(file: File) {
  const sensors = file.layout === 'one sensor' ? SENSORS.slice(0, 1) : SENSORS;
  const rows = file.values.map((values, row) =>
    sensors.map((sensor, index) => ({
      sensor,
      // Sensors that have their own rows report at different times.
      ms: Date.UTC(2015, 0, 1 + file.startDay, 0, row * file.stepMinutes * 2 + (file.layout === 'rows' ? index : 0)),
      written: typeof values[index] === 'number' ? (values[index] / 1000).toFixed(file.decimals) : undefined,
    })),
  );
  return file.isNewestFirst ? rows.toReversed() : rows;
}

function write(file: File): string {
  const { unit, unitPlace, layout, timeFormat } = file;
  const unitEndings: Partial<Record<string, string>> = {
    brackets: ` (${unit.spelling})`,
    comma: `, ${unit.spelling}`,
    suffix: `_${unit.spelling}`,
  };
  const withUnit = (name: string): string => name + (unitEndings[unitPlace] ?? '');
  const cellOf = (written: string | undefined): string => {
    const number = file.decimal === 'comma' ? written?.replace('.', ',') : written;
    if (number === undefined) return file.marker;
    return unitPlace === 'cell' ? `${number} ${unit.spelling}` : number;
  };
  const samples = samplesOf(file);
  const singles =
    layout === 'blocks' ? samples.flat().toSorted((a, b) => a.sensor.localeCompare(b.sensor)) : samples.flat();
  const isWide = layout === 'one sensor' || layout === 'columns';
  const rows = isWide ? samples : singles.map((sample) => [sample]);
  const timeOf = (ms: number): string[] => timeFormat.write(partsOf(ms), ms);
  const namesByLayout: Partial<Record<string, string[]>> = {
    columns: SENSORS.map((sensor) => `${sensor} ${file.name}`),
    entities: ['state'],
  };
  const names = namesByLayout[layout] ?? [file.name];
  const before = [
    ...(file.hasRowNumbers ? ['No.'] : []),
    ...(timeOf(0).length === 2 ? ['Date', 'Time'] : ['Timestamp']),
    ...(isWide ? [] : [layout === 'entities' ? 'entity_id' : file.sensorHeading]),
  ];
  const table = [
    ...(file.hasTitle ? [['Export of the plant'], ['Serial number', '4711']] : []),
    [...before, ...names.map(withUnit), ...(unitPlace === 'column' ? ['Unit'] : [])],
    ...(unitPlace === 'row' ? [[...before.map(() => ''), ...names.map(() => unit.spelling)]] : []),
    ...rows.map((row, index) => [
      ...(file.hasRowNumbers ? [String(index + 1)] : []),
      ...timeOf(row[0]!.ms),
      ...(isWide ? [] : [layout === 'entities' ? `sensor.${row[0]!.sensor}_${file.quantity.metric}` : row[0]!.sensor]),
      ...row.map(({ written }) => cellOf(written)),
      ...(unitPlace === 'column' ? [unit.spelling] : []),
    ]),
  ];
  const quote = (cell: string): string => (cell.includes(file.separator) ? `"${cell}"` : cell);
  return table.map((cells) => cells.map(quote).join(file.separator)).join('\n');
}

/** What the file's owner answers when a refusal names an option. */
function answersFor(file: File): readonly (readonly [RegExp, ReadingsFileOptions])[] {
  const { metric } = file.quantity;
  const columns = file.layout === 'columns' ? { name: `*${file.name}*`, value: metric } : undefined;
  return [
    [/--time-zone/, { timeZone: 'Asia/Kolkata' }],
    [/--date-order/, { dateOrder: file.timeFormat.dateOrder }],
    [/--decimal/, { decimal: file.decimal }],
    [/--unit/, { unit: file.unit.option === undefined ? undefined : [{ name: metric, value: file.unit.option }] }],
    [/--column/, { column: [columns ?? { name: file.sensorHeading, value: 'sensor' }] }],
  ];
}

function readWithAnswers(file: File, text: string, options: ReadingsFileOptions = {}) {
  try {
    return parseReadingsFile(text, 'f', options, new Map([[file.quantity.metric, file.quantity.ruleUnit]])).readings;
  } catch (error) {
    const [, answer] = answersFor(file).find(([option]) => option.test(String(error))) ?? [];
    const isNew = Object.entries(answer ?? {}).some(([name, value]) => value !== undefined && !(name in options));
    assert.ok(isNew, `refused without an option that helps: ${String(error)}\n${text}`);
    return readWithAnswers(file, text, { ...options, ...answer });
  }
}

/** Each sensor's readings, in a form that does not depend on the names of devices. */
function bySensor(readings: readonly { sensor: string; ms: number; value: number }[]): string[] {
  const sensors = [...new Set(readings.map(({ sensor }) => sensor))];
  const lineOf = (name: string): string =>
    readings
      .filter(({ sensor }) => sensor === name)
      .toSorted((a, b) => a.ms - b.ms)
      .map(({ ms, value }) => `${new Date(ms).toISOString()} ${Math.round(value * 1e5 + 0.123)}`)
      .join();
  return sensors.map(lineOf).sort();
}

test('a file of any layout, unit, separator and time format is read exactly, if need be with the option that it asks for', async () => {
  await fc.assert(
    fc.property(files, (file) => {
      // An unknown word at the end of a name cannot be told from the rest of the name.
      fc.pre(!(file.unitPlace === 'suffix' && file.unit.spelling === 'pies'));
      const text = write(file);
      const expected = samplesOf(file)
        .flat()
        .flatMap(({ sensor, ms, written }) =>
          written ? { sensor, ms, value: file.unit.convert(Number(written)) } : [],
        );
      const read = readWithAnswers(file, text)
        .filter(({ value }) => !Number.isNaN(value))
        .map(({ device, timeUs, value }) => ({ sensor: device, ms: timeUs / 1000, value }));
      assert.deepEqual(bySensor(read), bySensor(expected), `${text}\nwas read as ${JSON.stringify(read)}`);
    }),
    { numRuns: sweep({ sample: 100, whole: 400 }) },
  );
});
