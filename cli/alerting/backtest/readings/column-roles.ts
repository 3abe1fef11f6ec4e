/** Gives each column of a logger's table its role. */
import {
  fluxDefaultOf,
  isFluxBookkeeping,
  isFluxTag,
  isRdbCodeColumn,
  isRdbFormatRow,
  isSetpoint,
  readRdbLegend,
} from './dialects.ts';
import { numberRepeats, type Table } from './find-table.ts';
import { assignedTo, type ReadingsFileOptions } from './options.ts';
import { TimeColumns } from './time-columns.ts';
import { parseTimeNumber } from './time-text.ts';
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

const UNIT_HEADING = /^(?:(?<of>.+)[ _.-])?(?:units?|uom|unit_of_measure(?:ment)?|einheit|unidad)(?: #\d+)?$/i;
const SENSOR_NOUN =
  'device|sensor|entity|logger|probe|channel|node|station|site|(?:monitoring_)?location|room|host|instance|topic|mac|dispositivo';
const SENSOR_HEADING = new RegExp(`^(?:(?:${SENSOR_NOUN})(?:[ _-]?(?:id|name|no|number))?|name|tags|series)$`, 'i');
const QUANTITY_HEADING = /^(?:_?field|metric|parameter(?:_code)?|variable|quantity|measurement|type|key|__name__)$/i;
/** A heading that does not say what was measured, with or without a unit. */
const GENERIC_HEADING = /^(?:(?:mean_)?_?value|state|reading|mean|wert|valor)(?:\s?[([,].*|[ _](?<suffix>.+))?$/i;
const DECIMAL = /^-?\d+[.,]\d+$/;

export function isGenericHeading(heading: string): boolean {
  const parts = GENERIC_HEADING.exec(heading);
  const suffix = parts?.groups?.['suffix'];
  return parts !== null && (suffix === undefined || parseUnit(suffix) !== undefined);
}

export class TableLayout {
  readonly time: TimeColumns;
  readonly columns: readonly Column[];
  readonly values: readonly ValueColumn[];
  readonly sensors: readonly Column[];
  readonly quantity: Column | undefined;
  readonly #sensorDefaults: readonly string[];

  constructor(table: Table, options: ReadingsFileOptions) {
    this.time = new TimeColumns(table, options);
    this.columns = fullHeadingsOf(table).map((heading, at) => ({
      at,
      heading,
      role: timeRoleOf(this.time, at) ?? roleOf(table, at, heading, options),
    }));
    const values = this.#withRole('value');
    this.values = values.map((column) => ({ ...column, unitAt: unitColumnOf(column, values, this.#withRole('unit')) }));
    this.sensors = this.#withRole('sensor');
    this.quantity = this.#withRole('quantity')[0];
    this.#sensorDefaults = this.sensors.map(({ at }) => fluxDefaultOf(table.preamble, at));
  }

  sensorOf(cells: readonly string[]): readonly string[] {
    return this.sensors.map(({ at }, index) => cells[at] || (this.#sensorDefaults[index] ?? ''));
  }

  /** Detects loggers pasted side by side: returns this value column's own time column, if that is not the one in use. */
  otherTimeOf({ at }: Column): Column | undefined {
    const nearestAt = Math.max(-1, ...[...this.time.parts, ...this.time.others].filter((each) => each < at));
    const readAt = Math.max(...this.time.parts);
    const isBetween = (value: Column): boolean => (value.at - nearestAt) * (value.at - readAt) < 0;
    return this.time.others.includes(nearestAt) && this.values.some(isBetween) ? this.columns[nearestAt] : undefined;
  }

  #withRole(role: Role): readonly Column[] {
    return this.columns.filter((column) => column.role === role);
  }
}

function timeRoleOf({ parts, zoneAt, others }: TimeColumns, at: number): Role | undefined {
  if (parts.includes(at)) return 'time';
  if (at === zoneAt) return 'time zone';
  return others.includes(at) ? 'ignore' : undefined;
}

/** Joins each heading with its unit or description from elsewhere in the file. */
function fullHeadingsOf({ headings, annotations, preamble }: Table): readonly string[] {
  const rows = annotations.filter((cells) => !isRdbFormatRow(cells) && cells.length > 1);
  const units = rows.find((cells) => cells.some((cell) => parseUnit(cell) !== undefined)) ?? rows[0] ?? [];
  const legend = readRdbLegend(preamble);
  const joined = headings.map((name, at) => {
    const description = legend.get(name);
    const unit = units[at]?.replace(/^[([](.*)[)\]]$/, '$1');
    if (description !== undefined) return `${description} [${name}]`;
    const heading = isSetpoint(headings, name) ? `${name} setpoint` : name;
    return unit ? `${heading} (${unit})` : heading;
  });
  return numberRepeats(joined);
}

function roleOf(table: Table, at: number, heading: string, options: ReadingsFileOptions): Role {
  const { headings, preamble, firstRow } = table;
  const name = headings[at] ?? '';
  const cell = firstRow[at] ?? '';
  const chosen = assignedTo(options.column, heading, name);
  if (chosen === 'sensor' || chosen === 'unit' || chosen === 'ignore') return chosen;
  if (UNIT_HEADING.test(name) && parseTimeNumber(cell) === undefined) return 'unit';
  if (isFluxBookkeeping(headings, at) || isRdbCodeColumn(name)) return 'ignore';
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
