/** Gives each column of a logger's table its role. */
import {
  fluxDefaultOf,
  isFluxBookkeeping,
  isFluxTag,
  isRdbCodeColumn,
  isRdbFormatRow,
  isSetpoint,
  RDB_ZONE_HEADING,
  readRdbLegend,
  usgsZoneOf,
} from './dialects.ts';
import type { Table } from './find-table.ts';
import { assignedTo, type ReadingsFileOptions } from './options.ts';
import { parseTimeNumber, parseWrittenTime } from './time-text.ts';
import { zoneInHeading } from './time-zones.ts';
import { parseUnit } from './unit-names.ts';

/** `quantity` names what a row's value is, as InfluxDB's `_field` does. */
type Role = 'time' | 'time zone' | 'sensor' | 'quantity' | 'unit' | 'value' | 'ignore';

export interface Column {
  readonly at: number;
  /** With its unit, if that stands below it. Unique in its table. */
  readonly heading: string;
  readonly role: Role;
}

export interface ValueColumn extends Column {
  /** The column that has this one's unit. */
  readonly unitAt: number | undefined;
}

const CLOCK = /^\d\d?:\d\d/;
const HALF_DAY = /^[ap]\.?m\.?$/i;
const MIDNIGHT = /[T\s]+0?0:00(?::00)?$/;
const ZONE_HEADING = /^(?:tz|tz_cd|time[ _]?zone|utc[ _]?offset)$/i;
const UNIT_HEADING = /^(?:(?<of>.+)[ _.-])?(?:units?|uom|unit_of_measurement|einheit|unidad)(?: #\d+)?$/i;
const SENSOR_NOUN =
  'device|sensor|entity|logger|probe|channel|node|station|site|location|room|host|instance|topic|mac|dispositivo';
const SENSOR_HEADING = new RegExp(`^(?:(?:${SENSOR_NOUN})(?:[ _-]?(?:id|name|no|number))?|name|tags|series)$`, 'i');
const QUANTITY_HEADING = /^(?:_?field|metric|parameter|variable|quantity|measurement|type|key|__name__)$/i;
/** A heading that does not say what was measured, with or without a unit. */
const GENERIC_HEADING = /^(?:(?:mean_)?_?value|state|reading|mean|wert|valor)(?:\s?[([,].*|[ _](?<suffix>.+))?$/i;
const DECIMAL = /^-?\d+[.,]\d+$/;

export function isGenericHeading(heading: string): boolean {
  const parts = GENERIC_HEADING.exec(heading);
  const suffix = parts?.groups?.['suffix'];
  return parts !== null && (suffix === undefined || parseUnit(suffix) !== undefined);
}

export class TableLayout {
  readonly columns: readonly Column[];
  readonly values: readonly ValueColumn[];
  readonly sensors: readonly Column[];
  readonly quantity: Column | undefined;
  readonly #timeAt: number;
  /** The columns that continue the date: the time of day, and AM or PM. */
  readonly #clockColumns: readonly Column[];
  readonly #zoneColumn: Column | undefined;
  readonly #headingZone: string | undefined;
  readonly #sensorDefaults: readonly string[];

  constructor(table: Table, options: ReadingsFileOptions) {
    const clockAt = findClockColumns(table);
    const headings = fullHeadingsOf(table);
    this.columns = headings.map((heading, at) => ({
      at,
      heading,
      role: at === table.timeAt || clockAt.includes(at) ? 'time' : roleOf(table, at, heading, options),
    }));
    const values = this.#withRole('value');
    this.values = values.map((column) => ({ ...column, unitAt: unitColumnOf(column, values, this.#withRole('unit')) }));
    this.sensors = this.#withRole('sensor');
    this.quantity = this.#withRole('quantity')[0];
    this.#timeAt = table.timeAt;
    this.#clockColumns = this.columns.filter(({ at }) => clockAt.includes(at));
    this.#zoneColumn = this.#withRole('time zone')[0];
    this.#headingZone = zoneInHeading(
      this.#withRole('time')
        .map(({ heading }) => heading)
        .join(' and '),
    );
    this.#sensorDefaults = this.sensors.map(({ at }) => fluxDefaultOf(table.preamble, at));
  }

  timeOf(cells: readonly string[]): string {
    const date = cells[this.#timeAt] ?? '';
    if (this.#clockColumns.length === 0) return date;
    return [date.replace(MIDNIGHT, ''), ...this.#clockColumns.map(({ at }) => cells[at] ?? '')].join(' ');
  }

  /** The zone that the table states for a row, if any. */
  zoneOf(cells: readonly string[]): string | undefined {
    const zone = this.#zoneColumn && cells[this.#zoneColumn.at];
    if (!zone) return this.#headingZone;
    return this.#zoneColumn.heading === RDB_ZONE_HEADING ? usgsZoneOf(zone) : zone;
  }

  sensorOf(cells: readonly string[]): readonly string[] {
    return this.sensors.map(({ at }, index) => cells[at] || (this.#sensorDefaults[index] ?? ''));
  }

  #withRole(role: Role): readonly Column[] {
    return this.columns.filter((column) => column.role === role);
  }
}

function findClockColumns({ firstRow, timeAt }: Table): readonly number[] {
  const date = firstRow[timeAt] ?? '';
  const hasClock = date.includes(':') && !MIDNIGHT.test(date);
  const isUnixTime = (parseTimeNumber(date) ?? 0) >= 1e8;
  const clockAt = hasClock || isUnixTime ? -1 : findNearest(firstRow, timeAt, (cell) => CLOCK.test(cell));
  const halfDayAt = Math.max(timeAt, clockAt) + 1;
  return [clockAt, HALF_DAY.test(firstRow[halfDayAt] ?? '') ? halfDayAt : -1].filter((at) => at >= 0);
}

/** The first match after `from`, or else the last before it. */
function findNearest(cells: readonly string[], from: number, matches: (cell: string) => boolean): number {
  const after = cells.findIndex((cell, at) => at > from && matches(cell));
  return after >= 0 ? after : cells.findLastIndex((cell, at) => at < from && matches(cell));
}

/** Joins each heading with its unit or description from elsewhere in the file. */
function fullHeadingsOf({ headings, annotations, preamble }: Table): readonly string[] {
  const rows = annotations.filter((cells) => !isRdbFormatRow(cells) && cells.length > 1);
  const units = rows.find((cells) => cells.some((cell) => parseUnit(cell) !== undefined)) ?? rows[0] ?? [];
  const legend = readRdbLegend(preamble);
  const seen = new Map<string, number>();
  return headings.map((name, at) => {
    const description = legend.get(name);
    const unit = units[at]?.replace(/^[([](.*)[)\]]$/, '$1');
    let heading = isSetpoint(headings, name) ? `${name} setpoint` : name;
    if (description !== undefined) heading = `${description} [${name}]`;
    else if (unit) heading = `${heading} (${unit})`;
    const count = (seen.get(heading) ?? 0) + 1;
    seen.set(heading, count);
    return count === 1 ? heading : `${heading} #${count}`;
  });
}

function roleOf(table: Table, at: number, heading: string, options: ReadingsFileOptions): Role {
  const { headings, preamble, firstRow } = table;
  const name = headings[at] ?? '';
  const cell = firstRow[at] ?? '';
  const chosen = assignedTo(options.column, heading, name);
  if (chosen === 'sensor' || chosen === 'ignore') return chosen;
  if (ZONE_HEADING.test(name)) return 'time zone';
  if (UNIT_HEADING.test(name) && parseTimeNumber(cell) === undefined) return 'unit';
  if (isFluxBookkeeping(headings, at) || isRdbCodeColumn(name) || parseWrittenTime(cell) !== undefined) return 'ignore';
  if (isFluxTag(headings, preamble, at) || name === '_measurement') return 'sensor';
  if (headings.length === 2 || DECIMAL.test(cell)) return 'value';
  if (QUANTITY_HEADING.test(name) && headings.some(isGenericHeading)) {
    return headings.findIndex((each) => QUANTITY_HEADING.test(each)) === at ? 'quantity' : 'sensor';
  }
  const isChosenByName = chosen !== undefined && options.column?.some((each) => each.name === heading) === true;
  return SENSOR_HEADING.test(name) && !isChosenByName ? 'sensor' : 'value';
}

/** A unit column belongs to the column that it names. Otherwise a single one serves all, and each of several its neighbour. */
function unitColumnOf(column: Column, values: readonly Column[], units: readonly Column[]): number | undefined {
  const ownerOf = ({ heading }: Column): Column | undefined => {
    const name = UNIT_HEADING.exec(heading)?.groups?.['of']?.toLowerCase();
    return name === undefined ? undefined : values.find((value) => value.heading.toLowerCase().startsWith(name));
  };
  const named = units.find((unit) => ownerOf(unit) === column);
  if (named !== undefined) return named.at;
  const shared = units.filter((unit) => ownerOf(unit) === undefined);
  if (shared.length <= 1) return shared[0]?.at;
  const comesFirst = !values.some(({ at }) => at + 1 === shared[0]?.at);
  return shared.find(({ at }) => at === column.at + (comesFirst ? -1 : 1))?.at;
}
