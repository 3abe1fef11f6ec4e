/** Finds the tables of a text: their separator, their header, and which lines are readings. */
import { declaredSeparatorOf, readCsvRows, type CsvRow } from '../../../../core/text/parse-csv.ts';
import { CommandFailure } from '../../../../platform/lifecycle/command-failure.ts';
import { invalidField, invalidReading, type Decisions } from './decisions.ts';
import { isRdbFormatRow, isToa5UnitsRow } from './dialects.ts';
import { assignedTo, type ReadingsFileOptions } from './options.ts';
import type { TextSource } from './text-source.ts';
import { isTimeText, parseTimeNumber, parseWrittenTime } from './time-text.ts';
import { parseUnit } from './unit-names.ts';

type Cells = readonly string[];

/** A file can have several tables, as InfluxDB and the USGS write one for each series or site. */
export interface Table {
  readonly line: number;
  readonly headings: Cells;
  /** The titles and comments above the header. */
  readonly preamble: readonly Cells[];
  /** The rows between the header and the first reading, such as units. */
  readonly annotations: readonly Cells[];
  readonly firstRow: Cells;
  readonly timeAt: number;
}

export interface TableRow extends CsvRow {
  readonly table: Table;
}

/** Returns the column of the times, or -1 if the rows are no header and reading. */
type TimeColumnFinder = (headings: Cells, row: Cells) => number;

export interface TableFormat {
  readonly separator: string;
  readonly first: Table;
  readonly findTimeColumn: TimeColumnFinder;
}

/** Rarest first: decimal commas and titles put commas into every kind of table. */
const SEPARATORS: ReadonlyMap<string, string> = new Map([
  ['\t', 'tabs'],
  [';', 'semicolons'],
  ['|', 'bars'],
  [',', 'commas'],
]);
const MAX_PREAMBLE_ROWS = 5000;
const MAX_ANNOTATION_ROWS = 3;
const TIME_HEADING =
  /date|time|observed|datum|zeit|fecha|hora|heure|aika|^tid$|^ora$|last_changed|created|recorded|epoch|^ts$/i;
const OTHER_TIME_HEADING = /^_?(?:start|stop|elapsed)|uptime|run ?time|zone/i;
const SUMMARY = /^(?:total|sum|min|max|av|mean|median|count|std|mittel|promedio)/i;
/** Too short for a Unix time or a spreadsheet's day number. */
const SHORT_NUMBER = /^-?\d{1,4}(?:[.,]\d+)?$/;
const STARTS_WITH_DIGIT = /^-?\d/;
const LINE_END = /\r\n|\n|\r/g;

const isDate = (cell: string): boolean => parseWrittenTime(cell) !== undefined;
const isNumber = (cell: string): boolean => parseTimeNumber(cell) !== undefined;
export const isTimeHeading = (heading: string): boolean =>
  TIME_HEADING.test(heading) && !OTHER_TIME_HEADING.test(heading);

/** A column with a time's heading, and preferably with a date. Telltale's export has `time` beside `local_time`. */
function findByHeading(headings: Cells, row: Cells): number {
  const columns = [...headings.keys()].filter((at) => isTimeHeading(headings[at] ?? '') && isTimeText(row[at] ?? ''));
  const dated = columns.filter((at) => isDate(row[at] ?? ''));
  // If the time columns hold only a time of day (14.15), the date is under a heading that was not recognised.
  const isClockOnly = columns.length > 0 && columns.every((at) => SHORT_NUMBER.test(row[at] ?? ''));
  if (isClockOnly && row.some(isDate)) return row.findIndex(isDate);
  return dated.find((at) => /^_?time$/i.test(headings[at] ?? '')) ?? dated[0] ?? columns[0] ?? -1;
}

/** Any column of dates, below a row that is not one of units. */
function findByContent(headings: Cells, row: Cells): number {
  const isUnitsRow = headings.every((heading, at) => heading === '' || isDate(row[at] ?? '') || parseUnit(heading));
  return isUnitsRow || headings.some(isNumber) || headings.length < row.length ? -1 : row.findIndex(isDate);
}

/** Times in an unknown format. Finding them lets the error name their line. */
function findUnreadable(headings: Cells, row: Cells): number {
  return headings.findIndex((heading, at) => isTimeHeading(heading) && /\d/.test(row[at] ?? ''));
}

/** Makes headings unique: the second `Time` becomes `Time #2`. */
export function numberRepeats(headings: Cells): Cells {
  const seen = new Map<string, number>();
  return headings.map((heading) => {
    const count = (seen.get(heading) ?? 0) + 1;
    seen.set(heading, count);
    return count === 1 || heading === '' ? heading : `${heading} #${count}`;
  });
}

function findersFor({ column = [] }: ReadingsFileOptions): readonly TimeColumnFinder[] {
  const usual = [findByHeading, findByContent, findUnreadable];
  if (!column.some(({ value }) => value === 'time')) return usual;
  const findChosen: TimeColumnFinder = (headings, row) => {
    const chosenAt = numberRepeats(headings).findIndex((heading) => assignedTo(column, heading) === 'time');
    const cell = row[chosenAt] ?? '';
    if (isTimeText(cell) && !SHORT_NUMBER.test(cell)) return chosenAt;
    // It has only the time of day, which belongs to the nearest date before it.
    return row.findLastIndex((each, at) => at < chosenAt && isDate(each));
  };
  return [findChosen, ...usual];
}

export function findTableFormat(source: TextSource, options: ReadingsFileOptions, decisions: Decisions): TableFormat {
  const [head = ''] = source.chunks();
  const declared = declaredSeparatorOf(head);
  for (const findTimeColumn of findersFor(options)) {
    for (const separator of declared === undefined ? SEPARATORS.keys() : [declared]) {
      const first = findFirstTable(readCsvRows(head, separator), findTimeColumn);
      if (first === undefined) continue;
      decisions.note(
        `the header is line ${first.line}; cells are separated by ${SEPARATORS.get(separator) ?? separator}`,
      );
      return { separator, first, findTimeColumn };
    }
  }
  if (head.trim() === '') throw new CommandFailure(`${source.file} is empty`);
  throw new CommandFailure(
    `${source.file}, line 1: invalid reading. The file has no header with rows of times below it.\n` +
      '  A logger\'s table needs times such as 2026-11-22 10:00; to name their column, add --column "<heading>=time". ' +
      "Telltale's own format is JSON, or begins with the line device,metric,time,value",
  );
}

function findFirstTable(rows: Iterable<CsvRow>, findTimeColumn: TimeColumnFinder): Table | undefined {
  const above: CsvRow[] = [];
  for (const row of rows) {
    const table = tableBeginningAt(row, above, findTimeColumn);
    if (table !== undefined) return table;
    if (above.push(row) > MAX_PREAMBLE_ROWS) return undefined;
  }
  return emptyOwnTable(above);
}

/** An export of a period without readings has only its header. */
function emptyOwnTable(rows: readonly CsvRow[]): Table | undefined {
  const [header] = rows;
  if (header === undefined || !header.cells.includes('metric') || !header.cells.includes('time')) return undefined;
  const timeAt = header.cells.indexOf('time');
  return { line: header.line, headings: header.cells, preamble: [], annotations: [], firstRow: [], timeAt };
}

/** The table whose first reading is `row`, if one of the rows just above it is a header. */
function tableBeginningAt(row: CsvRow, above: readonly CsvRow[], findTimeColumn: TimeColumnFinder): Table | undefined {
  if (isRdbFormatRow(row.cells)) return undefined;
  for (let at = above.length - 1; at >= above.length - 1 - MAX_ANNOTATION_ROWS; at -= 1) {
    const header = above[at];
    if (header === undefined || header.cells.some(isDate)) return undefined;
    if (header.cells.length < 2 || isToa5UnitsRow(header.cells, above[at - 1]?.cells)) continue;
    const timeAt = findTimeColumn(header.cells, row.cells);
    if (timeAt < 0) continue;
    const cellsOf = (rows: readonly CsvRow[]) => rows.map(({ cells }) => cells);
    return {
      line: header.line,
      headings: header.cells,
      preamble: cellsOf(above.slice(0, at)),
      annotations: cellsOf(above.slice(at + 1)).filter((cells) => !cells.some(isNumber)),
      firstRow: row.cells,
      timeAt,
    };
  }
  return undefined;
}

function* readRows(source: TextSource, separator: string): Generator<CsvRow> {
  let linesBefore = 0;
  for (const chunk of source.chunks()) {
    for (const { line, cells } of readCsvRows(chunk, separator)) yield { line: linesBefore + line, cells };
    linesBefore += countLineEnds(chunk);
  }
}

function countLineEnds(text: string): number {
  let count = 0;
  while (LINE_END.test(text)) count += 1;
  return count;
}

/** Yields the rows that are readings. A row with a number is never left out without a note. */
export function* readTableRows(source: TextSource, format: TableFormat, decisions?: Decisions): Generator<TableRow> {
  const places = { file: source.file, noun: 'line' } as const;
  let table = format.first;
  let others: CsvRow[] = [];
  let isFirstRow = true;
  const noteOthers = (rows: readonly CsvRow[]): void => {
    for (const { line } of rows.filter(({ cells }) => !isComment(cells))) {
      decisions?.noteOneOf('lines that are not readings', `line ${line} is not a reading`);
    }
  };
  for (const row of readRows(source, format.separator)) {
    if (row.line <= format.first.line) continue;
    const next = others.length === 0 ? undefined : nextTableAt(row, others, format);
    if (next === undefined && !isReading(row.cells, table.timeAt)) {
      if (others.push(row) > MAX_PREAMBLE_ROWS) throw invalidTime(others[0] ?? row);
      continue;
    }
    if (others.length > 0) {
      table = next ?? table;
      const untimed = others.find(({ line, cells }) => line > table.line && lacksOnlyItsTime(cells));
      if (untimed !== undefined) throw invalidTime(untimed);
      if (!isFirstRow) noteOthers(others.filter(({ line }) => next === undefined || line < next.line));
      others = [];
    }
    isFirstRow = false;
    if (/^\d+$/.test(row.cells[table.headings.length] ?? '')) {
      throw invalidReading(places, row.line, 'it has more cells than the header: put decimal commas in quotes');
    }
    yield { table, line: row.line, cells: row.cells };
  }
  const cutOff = others.find(({ cells }) => lacksOnlyItsTime(cells) && (cells[table.timeAt] ?? '') !== '');
  if (cutOff !== undefined && table.timeAt > 0) throw invalidTime(cutOff);
  noteOthers(others);

  function invalidTime({ line, cells }: CsvRow) {
    return invalidField(
      places,
      line,
      'time',
      cells[table.timeAt] ?? '',
      `is not a timestamp: correct "${table.headings[table.timeAt]}" in this row, or remove the row`,
    );
  }
}

/** A later table has the same heading for its times, which tells its header from a remark such as "Time adjusted". */
function nextTableAt(row: CsvRow, above: readonly CsvRow[], { first, findTimeColumn }: TableFormat): Table | undefined {
  const table = tableBeginningAt(row, above, findTimeColumn);
  return table?.headings[table.timeAt] === first.headings[first.timeAt] ? table : undefined;
}

function isReading(cells: Cells, timeAt: number): boolean {
  const time = cells[timeAt] ?? '';
  if (!STARTS_WITH_DIGIT.test(time)) return isDate(time);
  if (isComment(cells) && !isDate(time)) return false;
  return !(SHORT_NUMBER.test(time) && isSummary(cells)) && !isRdbFormatRow(cells) && !isRemark(cells, time);
}

/** Such as "144 records". */
function isRemark(cells: Cells, time: string): boolean {
  return cells.every((cell) => cell === '' || cell === time) && !isTimeText(time);
}

const isComment = (cells: Cells): boolean => cells[0]?.startsWith('#') === true;
const isSummary = (cells: Cells): boolean => SUMMARY.test(cells.find((cell) => cell !== '') ?? '');

function lacksOnlyItsTime(cells: Cells): boolean {
  return cells.some(isNumber) && !isSummary(cells) && !isComment(cells);
}
