/** Splits a logger's table into series: one for each sensor and quantity, whether columns or cells name them. */
import { CommandFailure } from '../../../../platform/lifecycle/command-failure.ts';
import { isGenericHeading, TableLayout, type ValueColumn } from './column-roles.ts';
import { describeQuantity } from './dialects.ts';
import type { Table, TableRow } from './find-table.ts';
import { splitLabels } from './headings.ts';
import type { ReadingsFileOptions } from './options.ts';
import { parseUnit } from './unit-names.ts';

export interface Series {
  /** What was measured: the heading, or the cells that say it if the heading is only "value". */
  readonly name: string;
  /** The heading of the values. */
  readonly heading: string;
  /** What identifies the sensor, by heading or label. Empty if the file names none. */
  readonly sensor: ReadonlyMap<string, string>;
  /** Texts that may hold the unit, most specific first. */
  readonly unitSources: readonly string[];
  /** Units from the lines above the header, such as `Temperature unit: °F`. Used if `unitSources` has none. */
  readonly titleUnits: readonly string[];
}

/** A row's series, in the order of the table's value columns. */
export interface SplitRow extends TableRow {
  readonly layout: TableLayout;
  /** The same array for all rows of one sensor and quantity. */
  readonly series: readonly Series[];
}

const MAX_SERIES = 100_000;
const KEY_SEPARATOR = '\0';
/** A title such as `Temperature unit: °F`. */
const UNIT_IN_TITLE = /\b(?:units?|einheit|unidad)\s?[:=]?\s+(?<unit>\S+(?: [CF])?)\s*$/i;

/** Gives the same objects for the same series each time that the file is read. */
export class SeriesSplitter {
  readonly #options: ReadingsFileOptions;
  readonly #series = new Map<string, Series>();
  readonly #tables = new Map<number, { layout: TableLayout; byKey: Map<string, readonly Series[]> }>();

  constructor(options: ReadingsFileOptions) {
    this.#options = options;
  }

  get layouts(): readonly TableLayout[] {
    return [...this.#tables.values()].map(({ layout }) => layout);
  }

  *split(rows: Iterable<TableRow>): Generator<SplitRow> {
    let sensor: readonly string[] = [];
    for (const { table, line, cells } of rows) {
      const { layout, byKey } = this.#tableOf(table);
      const named = layout.sensorOf(cells);
      // Loggers and merged cells name a sensor only in its first row.
      if (named.length !== sensor.length || named.some((cell) => cell !== '')) sensor = named;
      const quantity = layout.quantity && cells[layout.quantity.at];
      const key = `${sensor.join(KEY_SEPARATOR)}${KEY_SEPARATOR}${quantity ?? ''}`;
      let series = byKey.get(key);
      if (series === undefined) {
        // A copy, because a slice of a chunk would keep the whole chunk in memory.
        const copy = structuredClone({ key, sensor, quantity });
        series = layout.values.map((column) => this.#intern(describeSeries(table, layout, column, copy)));
        byKey.set(copy.key, series);
      }
      yield { table, line, cells, layout, series };
    }
  }

  #tableOf(table: Table) {
    let known = this.#tables.get(table.line);
    if (known === undefined) {
      known = { layout: new TableLayout(structuredClone(table), this.#options), byKey: new Map() };
      this.#tables.set(table.line, known);
    }
    return known;
  }

  /** One series can continue in a later table. */
  #intern(series: Series): Series {
    const key = [series.name, series.heading, ...series.sensor.values()].join(KEY_SEPARATOR);
    if (!this.#series.has(key)) this.#series.set(key, series);
    if (this.#series.size > MAX_SERIES) {
      throw new CommandFailure(
        `the file has over ${MAX_SERIES} series: if a column does not name sensors, add --column "<heading>=ignore"`,
      );
    }
    return this.#series.get(key) ?? series;
  }
}

interface RowNames {
  readonly sensor: readonly string[];
  readonly quantity: string | undefined;
}

function describeSeries(table: Table, layout: TableLayout, { heading }: ValueColumn, row: RowNames): Series {
  const isGeneric = isGenericHeading(heading);
  const quantity = describeQuantity(layout.quantity?.heading, row.quantity ?? '');
  const { name: ownName, labels } = splitLabels((isGeneric && quantity) || heading);
  const sensor = new Map(layout.sensors.map((column, index) => [column.heading, row.sensor[index] ?? '']));
  for (const [key, value] of labels) sensor.set(key, value);
  const parts = [...sensor.values()].filter((part) => part !== '' && !part.startsWith('_'));
  // Home Assistant stores its values in InfluxDB under their unit.
  const unitParts = [sensor.get('_measurement'), sensor.get('name'), sensor.get('unit')].filter(isUnit);
  const isNamedBySensor = ownName === '' || isGenericHeading(ownName) || (isGeneric && isUnit(ownName));
  const name = (isNamedBySensor && parts.filter((part) => !unitParts.includes(part)).join(' ')) || ownName;
  const unitSources = [...unitParts.map((unit) => `(${unit})`), heading, ownName, name];
  return { name, heading, sensor, unitSources: [...new Set(unitSources)], titleUnits: unitsInTitles(table) };
}

function isUnit(text: string | undefined): text is string {
  return text !== undefined && parseUnit(text) !== undefined;
}

function unitsInTitles({ preamble }: Table): readonly string[] {
  const units = preamble.map((cells) => UNIT_IN_TITLE.exec(cells.join(' ').trim())?.groups?.['unit']);
  return units.filter(isUnit);
}
