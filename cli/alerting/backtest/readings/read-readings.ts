/**
 * Reads a file of readings. A logger's table passes through these stages, each of which notes what it decided, and
 * refuses what it would have to guess:
 *
 * 1. `find-table`: the separator, the header, and the lines that are readings;
 * 2. `column-roles`: which columns hold times, sensors, units and values;
 * 3. `split-series`, `match-metrics`, `series-units`: the series, and the metric, device and unit of each;
 * 4. `time-reader`, `logger-series`: the times and the values.
 */
import { DAY_MS } from '../../../../core/time/units.ts';
import { CommandFailure } from '../../../../platform/lifecycle/command-failure.ts';
import { TableLayout } from './column-roles.ts';
import { Decisions } from './decisions.ts';
import { findTableFormat } from './find-table.ts';
import { readJsonArray, readJsonLines } from './json-records.ts';
import { readLoggerTable } from './logger-table.ts';
import type { ReadingsFileOptions, WantedMetrics } from './options.ts';
import { isOwnTable, readOwnTable } from './own-table.ts';
import type { ReadingContext } from './reading-context.ts';
import type { ReadingList } from './reading-list.ts';
import { checkChosenUnits } from './series-units.ts';
import { JSON_ARRAY_START, requireSizeWithin, SIZE_LIMITS, type TextSource } from './text-source.ts';
import { formatTime } from './time-text.ts';

const JSON_OBJECT_START = /^\s*\{/;
const DAY_US = DAY_MS * 1000;
/** A longer pause is a clock that was reset, such as to 1970 or 2000. */
const MAX_PAUSE_YEARS = 10;
/** Clocks that were never set start here. */
const UNSET_CLOCK_MONTH = /^(?:1969-12|19[078]0-01|1999-12|2000-01)/;
/** Above this size, reading takes more than a few seconds. */
const LARGE_FILE_BYTES = 20e6;

export interface ReadingsFile {
  readonly readings: ReadingList;
  readonly decisions: Decisions;
}

export interface ReadingsRequest {
  readonly options?: ReadingsFileOptions;
  readonly wanted?: WantedMetrics;
  readonly formulaInputs?: ReadonlySet<string>;
  /** Called before a large file is read, once it is known to be within its limit. */
  readonly onLargeFile?: () => void;
}

export function readReadings(source: TextSource, request: ReadingsRequest = {}): ReadingsFile {
  const { options = {}, wanted = new Map(), formulaInputs = new Set(), onLargeFile } = request;
  const decisions = new Decisions();
  checkChosenUnits(options);
  const read = chooseReader({ source, options, wanted, formulaInputs, decisions });
  if (source.sizeBytes > LARGE_FILE_BYTES) onLargeFile?.();
  const readings = read();
  checkPeriod(readings, source.file, decisions);
  warnOfConflicts(readings, decisions);
  return { readings, decisions };
}

function chooseReader(context: ReadingContext): () => ReadingList {
  const { source, options, decisions } = context;
  const [head = ''] = source.chunks();
  if (JSON_ARRAY_START.test(head)) return () => readJsonArray(context);
  if (JSON_OBJECT_START.test(head)) return () => readJsonLines(context);
  const format = findTableFormat(source, options, decisions);
  if (isOwnTable(format.first, options)) return () => readOwnTable(context, format);
  const { sensors, quantity } = new TableLayout(format.first, options);
  if (sensors.length === 0 && quantity === undefined) {
    requireSizeWithin(SIZE_LIMITS.columnPerSensor, source.file, source.sizeBytes);
  }
  return () => readLoggerTable(context, format);
}

function warnOfConflicts(readings: ReadingList, decisions: Decisions): void {
  const conflicts = readings.countConflicts();
  if (conflicts === 0) return;
  decisions.warn(
    `readings that have the time of another but a different value, and are skipped: ${conflicts}. ` +
      'If a column names the sensor or the time of day, say so with --column',
  );
}

function checkPeriod(readings: ReadingList, file: string, decisions: Decisions): void {
  if (readings.length === 0) return;
  const firstUs = readings.timeUsAt(0);
  let lastUs = firstUs;
  for (let rank = 1; rank <= readings.length; rank += 1) {
    const timeUs = rank < readings.length ? readings.timeUsAt(rank) : readings.endUs;
    if (timeUs - lastUs > MAX_PAUSE_YEARS * 365 * DAY_US) {
      throw new CommandFailure(
        `${file} has no readings between ${formatTime(lastUs)} and ${formatTime(timeUs)}, over ${MAX_PAUSE_YEARS} years: ` +
          "if the logger's clock was not set, correct or remove those rows",
      );
    }
    lastUs = timeUs;
  }
  decisions.note(`the rows are from ${formatTime(firstUs)} to ${formatTime(lastUs)}`);
  if (lastUs > Date.now() * 1000 + DAY_US) {
    decisions.warn(`the last reading is in the future, at ${formatTime(lastUs)}: check the clock, or --date-order`);
  }
  if (UNSET_CLOCK_MONTH.test(formatTime(firstUs))) {
    decisions.warn(`the first reading is from ${formatTime(firstUs)}: the logger's clock may not have been set`);
  }
}
