import { BYTE_ORDER_MARK, formatCsvLine } from '../text/format-csv.ts';
import { createUtcOffsetLookup, formatUtcOffset } from '../time/utc-offset.ts';
import { addOffset, offsetAt, type OffsetPeriod } from './calibration.ts';
import { findVoidAt, type Period } from './voids.ts';

const COLUMNS = ['local_time', 'utc_offset', 'device', 'device_name', 'metric', 'value', 'unit', 'sum', 'time'];

export interface CsvSeries {
  readonly device: string;
  readonly deviceName: string | null;
  readonly name: string;
  readonly unit: string | null;
  readonly calibrations?: readonly OffsetPeriod[];
  readonly deleted?: readonly (Period & { readonly reason: string })[];
}

export interface CsvReading {
  readonly series: CsvSeries;
  readonly timeUs: number;
  readonly value: number | string | boolean | null;
  readonly sum: number | null;
}

/**
 * Formats readings for spreadsheets. `local_time` has whole seconds, because Excel shows a time with a fraction as
 * minutes and seconds only; `time` is exact.
 */
export class ReadingsCsvFormatter {
  readonly #separator: string;
  readonly #offsetAt: (unixMs: number) => number;
  readonly #hasOffsets: boolean;
  readonly #hasVoids: boolean;
  /** The cells before and after the value, which are the same for a whole series. */
  readonly #seriesCells = new WeakMap<CsvSeries, readonly [string, string]>();
  /** The time cells of the last formatted second. */
  #clock = { second: NaN, local: '', utc: '' };

  constructor(timeZone: string, separator: 'comma' | 'semicolon', hasOffsets = false, hasVoids = false) {
    this.#hasVoids = hasVoids;
    this.#hasOffsets = hasOffsets;
    this.#separator = separator === 'comma' ? ',' : ';';
    this.#offsetAt = createUtcOffsetLookup(timeZone);
  }

  get header(): string {
    const columns = [...COLUMNS];
    if (this.#hasOffsets) columns.push('offset', 'corrected_value');
    if (this.#hasVoids) columns.push('void');
    return `${BYTE_ORDER_MARK}${columns.join(this.#separator)}\r\n`;
  }

  format(readings: readonly CsvReading[]): string {
    let text = '';
    for (const { series, timeUs, value, sum } of readings) {
      const second = Math.floor(timeUs / 1e6);
      if (second !== this.#clock.second) this.#setClock(second);
      const [before, after] = this.#cellsOf(series);
      const fraction = String(Math.floor(timeUs - second * 1e6)).padStart(6, '0');
      const { local, utc } = this.#clock;
      text += `${local}${before}${this.#cell(value)}${after}${this.#cell(sum)}${this.#separator}${utc}.${fraction}Z`;
      if (this.#hasOffsets) text += this.#offsetCells(series, timeUs, value);
      if (this.#hasVoids) text += `${this.#separator}${this.#cell(findVoidAt(series.deleted, timeUs)?.reason ?? null)}`;
      text += '\r\n';
    }
    return text;
  }

  #offsetCells({ calibrations = [] }: CsvSeries, timeUs: number, value: CsvReading['value']): string {
    const offset = offsetAt(calibrations, timeUs / 1000);
    const cells = typeof value === 'number' ? [offset, addOffset(value, offset)] : [null, null];
    return cells.map((cell) => `${this.#separator}${this.#cell(cell)}`).join('');
  }

  #setClock(second: number): void {
    const ms = second * 1000;
    const offsetMs = this.#offsetAt(ms);
    const local = new Date(ms + offsetMs).toISOString().slice(0, 19).replace('T', ' ');
    const utc = new Date(ms).toISOString().slice(0, 19);
    this.#clock = { second, local: `${local}${this.#separator}${formatUtcOffset(offsetMs)}`, utc };
  }

  #cellsOf(series: CsvSeries): readonly [string, string] {
    let cells = this.#seriesCells.get(series);
    if (cells === undefined) {
      const join = (texts: readonly (string | null)[]): string =>
        ['', ...texts.map((text) => this.#cell(text)), ''].join(this.#separator);
      cells = [join([series.device, series.deviceName, series.name]), join([series.unit])];
      this.#seriesCells.set(series, cells);
    }
    return cells;
  }

  #cell(value: CsvReading['value']): string {
    if (value === null) return '';
    if (typeof value !== 'number') return formatCsvLine([value]);
    return this.#separator === ',' ? String(value) : String(value).replace('.', ',');
  }
}
