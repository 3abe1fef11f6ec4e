/** Puts a row's time together from its columns: the date, the time of day, AM or PM, and the zone. */
import { RDB_ZONE_HEADING, usgsZoneOf } from './dialects.ts';
import { isTimeHeading, numberRepeats, type Table } from './find-table.ts';
import { assignedTo, type ReadingsFileOptions } from './options.ts';
import { parseTimeNumber, parseWrittenTime } from './time-text.ts';
import { zoneInHeading } from './time-zones.ts';

const CLOCK = /^\d\d?:\d\d/;
/** A time of day as `14.15`, `1415` or a fraction of a day. These look like values, so they need a time heading. */
const NUMERIC_CLOCK = /^(?:\d\d?[.h]\d\d(?:\.\d\d)?|\d{1,4}|\d{6}|0[.,]\d+)$/;
/** One or two digits may be hours or minutes, so they are refused. */
const DIGITS_CLOCK = /^\d{3,4}$/;
const HALF_DAY = /^[ap]\.?m\.?$/i;
const MIDNIGHT = /[T\s]+0?0:00(?::00)?$/;
const ZONE_HEADING = /^(?:tz|tz_cd|time[ _]?zone|utc[ _]?offset)$/i;
/** Larger numbers are Unix times or dates with a time, and not dates alone. */
const MAX_DATE_NUMBER = 1e8;
const MAX_DAY_NUMBER = 1e5;

export class TimeColumns {
  /** The columns that are read, from the date to AM or PM. */
  readonly parts: readonly number[];
  readonly zoneAt: number;
  /** Further columns of times. They may belong to another logger that was pasted beside the first. */
  readonly others: readonly number[];
  readonly #headingZone: string | undefined;
  readonly #isUsgsZone: boolean;
  readonly #isDayNumber: boolean;

  constructor(table: Table, options: ReadingsFileOptions) {
    const { headings, firstRow, timeAt } = table;
    const clockAt = findClockColumn(table, options);
    const halfDayAt = Math.max(timeAt, clockAt) + 1;
    this.parts = [timeAt, clockAt, HALF_DAY.test(firstRow[halfDayAt] ?? '') ? halfDayAt : -1].filter((at) => at >= 0);
    this.zoneAt = headings.findIndex((heading) => ZONE_HEADING.test(heading));
    this.others = [...headings.keys()].filter((at) => !this.parts.includes(at) && hasTimes(table, at));
    this.#headingZone = zoneInHeading(this.parts.map((at) => headings[at]).join(' and '));
    this.#isUsgsZone = headings[this.zoneAt] === RDB_ZONE_HEADING;
    this.#isDayNumber = (parseTimeNumber(firstRow[timeAt] ?? '') ?? Infinity) < MAX_DAY_NUMBER;
  }

  timeOf(cells: readonly string[]): string {
    const [dateAt = 0, clockAt, halfDayAt = -1] = this.parts;
    const date = cells[dateAt] ?? '';
    if (clockAt === undefined) return date;
    const clock = cells[clockAt] ?? '';
    if (this.#isDayNumber) return String((parseTimeNumber(date) ?? NaN) + dayFractionOf(clock));
    return `${date.replace(MIDNIGHT, '')} ${withColons(clock)} ${cells[halfDayAt] ?? ''}`.trimEnd();
  }

  /** The zone that the table states for a row, if any. */
  zoneOf(cells: readonly string[]): string | undefined {
    const zone = cells[this.zoneAt];
    if (!zone) return this.#headingZone;
    return this.#isUsgsZone ? usgsZoneOf(zone) : zone;
  }
}

function hasTimes({ headings, firstRow }: Table, at: number): boolean {
  const cell = firstRow[at] ?? '';
  return parseWrittenTime(cell) !== undefined || (CLOCK.test(cell) && isTimeHeading(headings[at] ?? ''));
}

/** The column with the time of day, if the date has none; else -1. */
function findClockColumn({ headings, firstRow, timeAt }: Table, options: ReadingsFileOptions): number {
  const date = firstRow[timeAt] ?? '';
  const number = parseTimeNumber(date);
  const isDateAlone =
    number === undefined
      ? !date.includes(':') || MIDNIGHT.test(date)
      : Number.isInteger(number) && number < MAX_DATE_NUMBER;
  if (!isDateAlone) return -1;
  const names = numberRepeats(headings);
  const after = [...headings.keys()].filter((at) => at > timeAt);
  const before = [...headings.keys()].filter((at) => at < timeAt).reverse();
  const cellAt = (at: number): string => firstRow[at] ?? '';
  const isChosen = (at: number): boolean => assignedTo(options.column, names[at] ?? '') === 'time';
  const isNumeric = (at: number): boolean => isTimeHeading(headings[at] ?? '') && NUMERIC_CLOCK.test(cellAt(at));
  const columns = [...after, ...before];
  return (
    columns.find(isChosen) ??
    columns.find((at) => CLOCK.test(cellAt(at))) ??
    columns.find((at) => Math.abs(at - timeAt) === 1 && isNumeric(at)) ??
    -1
  );
}

/** Turns `915` and `091500` into `09:15` and `09:15:00`. */
function withColons(clock: string): string {
  if (DIGITS_CLOCK.test(clock)) return clock.padStart(4, '0').replace(/\d\d$/, ':$&');
  return clock.replace(/^(\d\d)(\d\d)(\d\d)$/, '$1:$2:$3');
}

function dayFractionOf(clock: string): number {
  if (!CLOCK.test(clock)) {
    const fraction = parseTimeNumber(clock) ?? NaN;
    return fraction <= 1 ? fraction : NaN;
  }
  const [hours = 0, minutes = 0, seconds = 0] = clock.split(':').map(Number);
  return (hours * 3600 + minutes * 60 + seconds) / 86_400;
}
