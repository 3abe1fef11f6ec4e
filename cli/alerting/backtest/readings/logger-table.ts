/** Reads a table that was not written for Telltale. The first pass surveys it, and the second reads its values. */
import { CommandFailure } from '../../../../platform/lifecycle/command-failure.ts';
import { createNumberReader, NumberSurvey, parseCell, type NumberReader } from './cell-values.ts';
import type { TableLayout } from './column-roles.ts';
import { invalidField, quoteArgument } from './decisions.ts';
import { describeColumns } from './describe-columns.ts';
import { readTableRows, type TableFormat } from './find-table.ts';
import { HiddenSensorSearch } from './hidden-sensors.ts';
import { LoggerSeries } from './logger-series.ts';
import { checkChosenColumns, isProbe, joinFormulaInputs, matchMetrics, nameDevices } from './match-metrics.ts';
import { withMentionedZone } from './mentioned-zone.ts';
import { createMissingTest, isConventionalMarker } from './missing-values.ts';
import { assignedTo, type ReadingsFileOptions } from './options.ts';
import type { ReadingContext } from './reading-context.ts';
import { ReadingList } from './reading-list.ts';
import { checkUnitTargets, decideUnits } from './series-units.ts';
import { SeriesSplitter, type Series, type SplitRow } from './split-series.ts';
import { TimeReader, TimeSurvey } from './time-reader.ts';

interface SeriesSurvey {
  cells: number;
  hasValues: boolean;
  readonly spellings: Set<string>;
  readonly numbers: NumberSurvey;
}

/** A column of remarks can have any number of "units". A series that a rule reads is refused at its first unknown one. */
const MAX_SPELLINGS = 50;

export function readLoggerTable(context: ReadingContext, format: TableFormat): ReadingList {
  const { source, options, wanted, decisions } = context;
  const splitter = new SeriesSplitter(options);
  const { surveys, times } = survey(splitter.split(readTableRows(source, format)), options);
  const all = [...surveys.keys()];
  const headings = splitter.layouts.flatMap(({ columns }) => columns.map(({ heading }) => heading));
  const names = [...all.map(({ name }) => name), ...headings];
  checkChosenColumns([...names, ...format.first.headings], wanted, options);
  checkUnitTargets([...names, ...wanted.keys()], options);

  const withValues = new Set(all.filter((series) => surveys.get(series)?.hasValues));
  const probes = new Set([...withValues].filter((series) => isProbe(series, surveys.get(series)?.spellings ?? [])));
  const found = { all, withValues, probes };
  const metrics = matchMetrics(found, context);
  for (const layout of splitter.layouts) refuseOtherTimes(layout, [...metrics.keys()], options);
  const used = [...surveys].filter(([series]) => metrics.has(series));
  const list = new ReadingList(used.reduce((sum, [, { cells }]) => sum + cells, 0));
  const numberSurveys = used.map(([, { numbers }]) => numbers);
  const readers = createSeriesReaders(context, metrics, surveys, list);
  describeColumns(splitter.layouts, found, readers, decisions);

  const timeReader = new TimeReader(times, {
    options: withMentionedZone(context, format.first),
    decisions,
    allowsEarlyUnixTimes: false,
  });
  const readNumber = createNumberReader(numberSurveys, options.decimal, decisions);
  const rows = splitter.split(readTableRows(source, format, decisions));
  readValues(context, rows, { list, readers, times: timeReader, readNumber });
  list.discard(new Map([...readers.values()].flatMap((reader) => reader.finish())));
  return list;
}

function survey(rows: Iterable<SplitRow>, options: ReadingsFileOptions) {
  const surveys = new Map<Series, SeriesSurvey>();
  const times = new TimeSurvey();
  const isMissing = createMissingTest(options.missing);
  for (const { layout, cells, series: ofRow } of rows) {
    times.add(layout.time.timeOf(cells));
    for (const [index, { at, unitAt }] of layout.values.entries()) {
      const cell = cells[at];
      const series = ofRow[index];
      if (!cell || series === undefined) continue;
      let found = surveys.get(series);
      if (found === undefined) {
        found = { cells: 0, hasValues: false, spellings: new Set(), numbers: new NumberSurvey() };
        surveys.set(series, found);
      }
      found.cells += 1;
      if (!isMissing(cell)) surveyCell(found, cell, cells[unitAt ?? -1]);
    }
  }
  return { surveys, times };
}

function surveyCell(found: SeriesSurvey, cell: string, unitCell = ''): void {
  const value = parseCell(cell);
  found.hasValues ||= value.kind !== 'word';
  if (value.kind !== 'number') return;
  found.numbers.add(value.text);
  // A marker often lacks the unit that the values have.
  if (isConventionalMarker(Number(cell))) return;
  if (found.spellings.size < MAX_SPELLINGS) found.spellings.add(value.unit || unitCell);
}

function createSeriesReaders(
  context: ReadingContext,
  metrics: ReadonlyMap<Series, string>,
  surveys: ReadonlyMap<Series, SeriesSurvey>,
  list: ReadingList,
): ReadonlyMap<Series, LoggerSeries> {
  const { options, wanted, decisions } = context;
  const devices = nameDevices(metrics, options);
  joinFormulaInputs(devices, metrics, context.formulaInputs);
  const readers = new Map<Series, LoggerSeries>();
  for (const [series, { spellings }] of surveys) {
    const metric = metrics.get(series);
    const device = devices.get(series);
    if (metric === undefined || device === undefined) continue;
    const ruleUnit = wanted.get(metric);
    const units = decideUnits({ series, metric, ruleUnit, spellings }, options, decisions);
    readers.set(series, new LoggerSeries({ name: series.name, device, metric, ruleUnit, units }, list, context));
  }
  return readers;
}

interface ValueReaders {
  readonly list: ReadingList;
  readonly readers: ReadonlyMap<Series, LoggerSeries>;
  readonly times: TimeReader;
  readonly readNumber: NumberReader;
}

function readValues(context: ReadingContext, rows: Iterable<SplitRow>, parts: ValueReaders): void {
  const { list, readers, times, readNumber } = parts;
  const places = { file: context.source.file, noun: 'line' } as const;
  const searches = new Map<TableLayout, HiddenSensorSearch>();
  for (const row of rows) {
    const { layout, line, cells, series: ofRow } = row;
    const text = layout.time.timeOf(cells);
    const time = times.read(text, ofRow, layout.time.zoneOf(cells));
    if (time.ok) list.extendTo(time.value);
    if (!ofRow.some((series) => readers.has(series))) continue;
    if (!time.ok) throw invalidField(places, line, 'time', text, time.error);
    const timed = { line, tableLine: row.table.line, timeUs: time.value };
    for (const [index, series] of ofRow.entries()) {
      const column = layout.values[index];
      const cell = column && cells[column.at];
      if (cell) readers.get(series)?.add(timed, cell, cells[column.unitAt ?? -1] ?? '', readNumber);
    }
    if (!searches.has(layout)) searches.set(layout, searchAmongUnused(row, readers, context.options));
    searches.get(layout)?.add(ofRow, time.value, cells);
  }
  for (const search of searches.values()) refuseHiddenSensors(search);
}

function searchAmongUnused(
  { layout, series }: SplitRow,
  readers: ReadonlyMap<Series, LoggerSeries>,
  options: ReadingsFileOptions,
): HiddenSensorSearch {
  const isUnused = (each: Series | undefined): boolean =>
    each !== undefined && !readers.has(each) && assignedTo(options.column, each.heading) === undefined;
  return new HiddenSensorSearch(layout.values.filter((_, index) => isUnused(series[index])));
}

function refuseOtherTimes(layout: TableLayout, used: readonly Series[], options: ReadingsFileOptions): void {
  for (const column of layout.values.filter(({ heading }) => used.some((series) => series.heading === heading))) {
    const other = layout.otherTimeOf(column);
    if (other === undefined || assignedTo(options.column, other.heading) === 'ignore') continue;
    const option = (role: string): string => `--column ${quoteArgument(`${other.heading}=${role}`)}`;
    throw new CommandFailure(
      `"${column.heading}" may belong to the times in "${other.heading}": test one logger at a time, ` +
        `choosing only its column with --column and adding ${option('time')}, ` +
        `or add ${option('ignore')} if it does not`,
    );
  }
}

function refuseHiddenSensors(search: HiddenSensorSearch): void {
  const found = search.find();
  if (found === undefined) return;
  const examples = found.names.slice(0, 2).map((name) => `"${name}"`);
  const option = (role: string): string => `--column ${quoteArgument(`${found.heading}=${role}`)}`;
  throw new CommandFailure(
    `the column "${found.heading}" may name several sensors, such as ${examples.join(' and ')}: ` +
      `add ${option('sensor')}, or ${option('ignore')} if all rows are of one`,
  );
}
