/** Turns a file's times into Unix microseconds. All of them are surveyed first, because one can settle the others. */
import { failureResult, successResult, type Result } from '../../../../core/result.ts';
import { DAY_MS } from '../../../../core/time/units.ts';
import { DateOrderSurvey, midnightMsOf } from './date-order.ts';
import type { Decisions } from './decisions.ts';
import type { DateOrder, ReadingsFileOptions, TimeUnit } from './options.ts';
import { parseCompactTime, parseTimeNumber, parseWrittenTime, type WrittenTime } from './time-text.ts';
import { createRegionClock, parseWallClock, type WallClock } from './time-zones.ts';

/** Spreadsheets count days from the end of 1899. The range is 1982 to 2091. */
const DAY_NUMBERS = { from: 30_000, to: 70_000, ofUnixEpoch: 25_569 };
const US_PER: Readonly<Record<TimeUnit, number>> = { s: 1e6, ms: 1e3, us: 1, ns: 1e-3 };
const UNIT_NAMES: Readonly<Record<TimeUnit, string>> = {
  s: 'seconds',
  ms: 'milliseconds',
  us: 'microseconds',
  ns: 'nanoseconds',
};
/** A Unix time before this is more likely an uptime, a counter or a date in digits. */
const PLAUSIBLE_UNIX_FROM_US = Date.UTC(2000, 0) * 1000;
/** Earlier times get the warning of a clock that was not set. */
const FIRST_MONTH_US = Date.UTC(1970, 1) * 1000;
const DATES_FROM_MS = Date.UTC(1900, 0);
const DATES_TO_MS = Date.UTC(2100, 0);
const MIXED_DATES = 'the dates are written in two ways: check that a spreadsheet has not swapped day and month in some';
const ROUNDED_BY_SPREADSHEET = /^\d[.,]\d+e\+?\d+$/i;

/** What the times that are plain numbers count. */
type NumberKind = 'compact' | 'days' | 'unix';

export class TimeSurvey {
  readonly dateOrder = new DateOrderSurvey();
  first: string | undefined;
  last: string | undefined;
  #areAllDays = true;
  #areAllCompact = true;

  add(text: string): void {
    if (text === this.last) return;
    this.first ??= text;
    this.last = text;
    const number = parseTimeNumber(text);
    if (number === undefined) {
      const written = parseWrittenTime(text);
      if (written !== undefined) this.dateOrder.add(written.date);
      return;
    }
    this.#areAllDays &&= number >= DAY_NUMBERS.from && number < DAY_NUMBERS.to;
    this.#areAllCompact &&= parseCompactTime(text) !== undefined;
  }

  get numberKind(): NumberKind {
    if (this.#areAllDays) return 'days';
    return this.#areAllCompact ? 'compact' : 'unix';
  }
}

/** The Unix microseconds that a time can mean, ascending. There are two in the hour that repeats. */
type Instants = Result<readonly number[], string>;

export interface TimeReaderSettings {
  readonly options: ReadingsFileOptions;
  readonly decisions: Decisions;
  /** Files in Telltale's own format may count from zero, as the input of a test does. */
  readonly allowsEarlyUnixTimes: boolean;
}

export class TimeReader {
  readonly #settings: TimeReaderSettings;
  readonly #orders: readonly DateOrder[];
  readonly #numberKind: NumberKind;
  readonly #isNewestFirst: boolean;
  readonly #clocks = new Map<string, WallClock | undefined>();
  readonly #previousUs = new Map<unknown, number>();
  #last: { readonly text: string; readonly zone: string | undefined; readonly instants: Instants } | undefined;
  readonly #usedOrders = new Set<DateOrder>();
  #lastNote = '';

  constructor(survey: TimeSurvey, settings: TimeReaderSettings) {
    const { dateOrder, timeUnit, timeZone } = settings.options;
    this.#settings = settings;
    this.#orders = dateOrder === undefined ? survey.dateOrder.possibleOrders() : [dateOrder];
    this.#numberKind = timeUnit === undefined ? survey.numberKind : 'unix';
    this.#isNewestFirst = this.#sortKeyOf(survey.first) > this.#sortKeyOf(survey.last);
    if (timeZone !== undefined) this.#clocks.set(timeZone, parseWallClock(timeZone) ?? createRegionClock(timeZone));
  }

  /**
   * Call it in the order of the rows. The error completes a sentence that begins with the time.
   *
   * @param series identifies the series, whose previous time settles the hour that repeats
   * @param tableZone the zone that the table states, for times that have none
   */
  read(text: string, series: unknown, tableZone?: string): Result<number, string> {
    if (this.#last?.text !== text || this.#last.zone !== tableZone) {
      this.#last = { text, zone: tableZone, instants: this.#instantsOf(text, tableZone) };
    }
    const { instants } = this.#last;
    if (!instants.ok) return instants;
    const [earlier = NaN, later] = instants.value;
    return successResult(later === undefined ? earlier : this.#chooseRepeated(earlier, later, series));
  }

  #chooseRepeated(earlierUs: number, laterUs: number, series: unknown): number {
    this.#settings.decisions.note('the repeated hour at the end of summer time is read in the order of the rows');
    const previousUs = this.#previousUs.get(series) ?? NaN;
    const isLater = this.#isNewestFirst ? !(laterUs >= previousUs) : earlierUs <= previousUs;
    const timeUs = isLater ? laterUs : earlierUs;
    this.#previousUs.set(series, timeUs);
    return timeUs;
  }

  #sortKeyOf(text = ''): number {
    const written = parseWrittenTime(text);
    if (written === undefined) return parseTimeNumber(text) ?? NaN;
    return midnightMsOf(written.date, this.#ordersOf(written)[0] ?? 'ymd') * 1000 + written.clockUs;
  }

  #ordersOf({ date }: WrittenTime): readonly DateOrder[] {
    return date.orders.length === 1 ? date.orders : this.#orders.filter((order) => date.orders.includes(order));
  }

  #instantsOf(text: string, tableZone: string | undefined): Instants {
    const number = parseTimeNumber(text);
    if (number !== undefined && this.#numberKind === 'unix') return this.#fromUnixTime(number);
    if (number !== undefined && this.#numberKind === 'days') return this.#fromDayNumber(number, tableZone);
    const written = parseWrittenTime(text) ?? parseCompactTime(text);
    if (written !== undefined) return this.#fromWritten(written, tableZone);
    return failureResult(
      ROUNDED_BY_SPREADSHEET.test(text)
        ? 'was rounded by a spreadsheet: use the original file'
        : 'is not a timestamp: write it as 2026-11-22T10:00:00Z',
    );
  }

  #fromUnixTime(count: number): Instants {
    const { options, decisions, allowsEarlyUnixTimes } = this.#settings;
    const unit = options.timeUnit ?? unixUnitOf(count);
    const timeUs = Math.round(unit === 'ns' ? count / 1000 : count * US_PER[unit]);
    if (Math.abs(timeUs) >= DATES_TO_MS * 1000) return failureResult('is not a Unix time before 2100');
    if (timeUs < PLAUSIBLE_UNIX_FROM_US && options.timeUnit === undefined) {
      const year = new Date(timeUs / 1000).getUTCFullYear();
      const fix = `write dates as 2026-11-22 10:00, or confirm with --time-unit ${unit}`;
      const countsFromZero = allowsEarlyUnixTimes && unit === 's';
      if (!countsFromZero) return failureResult(`would be in ${year} as a Unix time: ${fix}`);
      if (timeUs > FIRST_MONTH_US) decisions.warn(`some times are read as Unix seconds before the year 2000: ${fix}`);
    }
    this.#noteFormat(`Unix ${UNIT_NAMES[unit]}`);
    return successResult([timeUs]);
  }

  #fromDayNumber(days: number, tableZone: string | undefined): Instants {
    const zone = tableZone ?? this.#settings.options.timeZone;
    if (zone === undefined) return failureResult("is a spreadsheet's date and has no time zone: use --time-zone");
    const seconds = Math.round(((days - DAY_NUMBERS.ofUnixEpoch) * DAY_MS) / 1000);
    return this.#fromWallTime(seconds * 1e6, zone, 'day numbers');
  }

  #fromWritten(written: WrittenTime, tableZone: string | undefined): Instants {
    const orders = this.#ordersOf(written);
    if (orders.length > 1) return failureResult(`is ambiguous: add --date-order ${orders.join(' or ')}`);
    const [order] = orders;
    const midnightMs = order === undefined ? NaN : midnightMsOf(written.date, order);
    if (order === undefined || Number.isNaN(midnightMs + written.clockUs)) {
      return failureResult('is not a valid date and time');
    }
    if (midnightMs < DATES_FROM_MS || midnightMs >= DATES_TO_MS) {
      return failureResult('is not between 1900 and 2100: correct or remove the row');
    }
    const zone = written.zone ?? tableZone ?? this.#settings.options.timeZone;
    if (zone === undefined) return failureResult('has no time zone: add Z for UTC, or use --time-zone');
    if (this.#usedOrders.add(order).size > 1) this.#settings.decisions.warn(MIXED_DATES);
    const isSelfEvident = written.zone !== undefined && written.date.orders.length === 1;
    return this.#fromWallTime(midnightMs * 1000 + written.clockUs, zone, isSelfEvident ? undefined : order);
  }

  #fromWallTime(wallUs: number, statedZone: string, format: string | undefined): Instants {
    const zone = this.#clockOf(statedZone) === undefined ? this.#standInFor(statedZone) : statedZone;
    const clock = zone === undefined ? undefined : this.#clockOf(zone);
    if (clock === undefined)
      return failureResult(`has no time zone that is clear from "${statedZone}": use --time-zone`);
    const wallMs = Math.floor(wallUs / 1000);
    const instants = clock(wallMs).map((ms) => ms * 1000 + (wallUs - wallMs * 1000));
    if (instants.length === 0) {
      return failureResult(`does not exist in ${zone}: use an offset, such as --time-zone UTC+01:00`);
    }
    if (format !== undefined) this.#noteFormat(`${format} in ${zone}`);
    return successResult(instants);
  }

  #standInFor(unknownZone: string): string | undefined {
    const { options, decisions } = this.#settings;
    if (options.timeZone === undefined) return undefined;
    decisions.warn(`"${unknownZone}" names no single time zone, and is read as ${options.timeZone} (--time-zone)`);
    return options.timeZone;
  }

  #clockOf(zone: string): WallClock | undefined {
    if (!this.#clocks.has(zone)) this.#clocks.set(zone, parseWallClock(zone));
    return this.#clocks.get(zone);
  }

  #noteFormat(format: string): void {
    if (format !== this.#lastNote) this.#settings.decisions.note(`times are read as ${format}`);
    this.#lastNote = format;
  }
}

function unixUnitOf(count: number): TimeUnit {
  const size = Math.abs(count);
  if (size >= 1e17) return 'ns';
  if (size >= 1e14) return 'us';
  return size >= 1e11 ? 'ms' : 's';
}
