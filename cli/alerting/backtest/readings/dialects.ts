/** What is particular to the files of Campbell Scientific, the USGS, InfluxDB and Home Assistant. */
type Cells = readonly string[];

/** TOA5 has the unit `TS` below the heading `TIMESTAMP`. */
export function isToa5UnitsRow(cells: Cells, above: Cells | undefined): boolean {
  return cells[0] === 'TS' && above?.[0] === 'TIMESTAMP';
}

const RDB_FORMAT = /^\d+[sdn]$/i;
/** Such as `#    40346       00065     Gage height, feet`. Daily values have a statistic's code too. */
const RDB_LEGEND = /^#\s+(?<series>\d+)\s+(?<parameter>\d{5})\s+(?:(?<statistic>\d{5})\s+)?(?<description>\S.*)$/;
/** The meanings in the United States of abbreviations that have others elsewhere. */
const USGS_ZONES: ReadonlyMap<string, string> = new Map([
  ['CST', 'UTC-06:00'],
  ['AST', 'UTC-04:00'],
  ['GST', 'UTC+10:00'],
]);
export const RDB_ZONE_HEADING = 'tz_cd';

/** RDB states each column's width and type below the header, such as `5s 15s 20d`. */
export function isRdbFormatRow(cells: Cells): boolean {
  return cells.filter((cell) => RDB_FORMAT.test(cell)).length > cells.length / 2;
}

/** RDB follows each value with a column of qualification codes. */
export const isRdbCodeColumn = (heading: string): boolean => heading.endsWith('_cd');

export const usgsZoneOf = (abbreviation: string): string => USGS_ZONES.get(abbreviation) ?? abbreviation;

const USGS_PARAMETERS: ReadonlyMap<string, string> = new Map([
  ['00010', 'Temperature'],
  ['00060', 'Discharge'],
  ['00065', 'Gage height'],
]);

/** The USGS's CSV names a quantity only by its code. */
export function describeQuantity(heading: string | undefined, cell: string): string {
  return (heading === 'parameter_code' ? USGS_PARAMETERS.get(cell) : undefined) ?? cell;
}

/** The descriptions of RDB's numbered columns, by heading, from the comments above the table. */
export function readRdbLegend(preamble: readonly Cells[]): ReadonlyMap<string, string> {
  const legend = new Map<string, string>();
  for (const cells of preamble) {
    const { series, parameter, statistic, description } = RDB_LEGEND.exec(cells.join(' '))?.groups ?? {};
    if (description === undefined) continue;
    legend.set([series, parameter, statistic].filter((code) => code !== undefined).join('_'), description.trim());
  }
  return legend;
}

const FLUX_BOOKKEEPING: ReadonlySet<string> = new Set(['', 'table', '_start', '_stop']);

export function isFluxBookkeeping(headings: Cells, at: number): boolean {
  return headings.includes('_time') && FLUX_BOOKKEEPING.has(headings[at] ?? '');
}

/** Whether a column of a Flux table identifies the series. Beside `_value` all do; a pivoted table has `#group`. */
export function isFluxTag(headings: Cells, preamble: readonly Cells[], at: number): boolean {
  const heading = headings[at];
  if (!headings.includes('_time') || heading === '_value' || heading === '_field') return false;
  if (heading === 'result' || headings.includes('_value')) return true;
  return preamble.findLast(([annotation]) => annotation === '#group')?.[at] === 'true';
}

/** The value of a Flux column whose cells are empty, such as the name of the result. */
export function fluxDefaultOf(preamble: readonly Cells[], at: number): string {
  return preamble.findLast(([annotation]) => annotation === '#default')?.[at] ?? '';
}

/** Home Assistant writes a thermostat's measurement as `current_temperature`, and its setpoint as `temperature`. */
export function isSetpoint(headings: Cells, heading: string): boolean {
  return headings.includes(`current_${heading}`);
}
