/** Says how each column and series of a logger's table was read. */
import type { Column, TableLayout } from './column-roles.ts';
import type { Decisions } from './decisions.ts';
import type { LoggerSeries, SeriesUse } from './logger-series.ts';
import { DEFAULT_DEVICE, type FoundSeries } from './match-metrics.ts';
import type { Series } from './split-series.ts';

const ROLES: Readonly<Record<Column['role'], string>> = {
  time: 'time',
  'time zone': 'time zone',
  sensor: 'names the sensor',
  quantity: 'names the quantity',
  unit: 'unit',
  value: 'not used',
  ignore: 'not used',
};
const UNTESTED_PROBE = 'NOT TESTED, although it is a temperature: to test it, give it a metric with --column';

export function describeColumns(
  layouts: readonly TableLayout[],
  { all, probes }: FoundSeries,
  readers: ReadonlyMap<Series, LoggerSeries>,
  decisions: Decisions,
): void {
  const devices = new Set([...readers.values()].map(({ use }) => use.device));
  const [onlyDevice] = devices;
  if (devices.size === 1 && onlyDevice !== undefined) decisions.note(describeDevice(onlyDevice));
  const describe = (series: Series): string => {
    const use = readers.get(series)?.use;
    if (use === undefined) return probes.has(series) ? UNTESTED_PROBE : ROLES.value;
    return `${describeUse(use)}${devices.size > 1 ? `, as the device ${use.device}` : ''}`;
  };
  const columns = new Map(layouts.flatMap((layout) => layout.columns.map((column) => [column.heading, column])));
  for (const { heading, role } of columns.values()) {
    const ofColumn = role === 'value' ? all.filter((series) => series.heading === heading) : [];
    if (ofColumn.length === 0 && heading !== '') decisions.noteOneOf('columns', `column "${heading}": ${ROLES[role]}`);
    for (const series of ofColumn) {
      const subject = series.name === heading ? 'column' : 'series';
      const kind = readers.has(series) ? 'series that are used' : 'series that are not used';
      decisions.noteOneOf(kind, `${subject} "${series.name}": ${describe(series)}`);
    }
  }
}

export function describeDevice(device: string): string {
  return `the device is ${device}${device === DEFAULT_DEVICE ? '; to name another, add --device' : ''}`;
}

function describeUse({ metric, ruleUnit, units }: SeriesUse): string {
  const names = new Set([...units.values()].flatMap((unit) => unit?.name ?? []));
  if (names.size > 0) return `${metric} in ${[...names].join(' and ')}`;
  if (ruleUnit === undefined) return `${metric}, without a unit`;
  return `${metric} in the rule's unit, ${ruleUnit}, because the file states none`;
}
