/** Reads a table with Telltale's own fields, such as its export. */
import { parseMetricName } from '../../../../core/telemetry/reading.ts';
import { describeDevice } from './describe-columns.ts';
import { readTableRows, type Table, type TableFormat } from './find-table.ts';
import { DEFAULT_DEVICE } from './match-metrics.ts';
import type { ReadingsFileOptions } from './options.ts';
import { READING_FIELDS, readOwnFormat, type OwnRecord } from './own-format.ts';
import type { ReadingContext } from './reading-context.ts';
import type { ReadingList } from './reading-list.ts';

const EXAMPLE = 'dev-1,temperature,2026-11-22T10:00:00Z,21.5 below device,metric,time,value';
const EXPORTED_VALUE = /^(?:[-+]?\d*[.,]?\d*(?:e[-+]?\d+)?|true|false)$/i;

const namesOf = ({ headings }: Table): readonly string[] => headings.map((heading) => heading.toLowerCase());

/** Without `device`, any further column may name the sensor, and a metric may be a series' title as in Grafana. */
export function isOwnTable(table: Table, options: ReadingsFileOptions): boolean {
  const names = namesOf(table);
  if (!names.includes('time') || options.column !== undefined) return false;
  if (names.includes('device')) return names.includes('metric') || names.includes('lat');
  const firstMetric = table.firstRow[names.indexOf('metric')] ?? '';
  return parseMetricName(firstMetric) !== undefined && names.every((name) => !name || READING_FIELDS.includes(name));
}

export function readOwnTable(context: ReadingContext, format: TableFormat): ReadingList {
  const { source, options, decisions } = context;
  const device = options.device ?? DEFAULT_DEVICE;
  if (!namesOf(format.first).includes('device')) decisions.note(describeDevice(device));

  function* records(isLastPass: boolean): Generator<OwnRecord> {
    let layout = layoutOf(format.first);
    for (const { table, line, cells } of readTableRows(source, format, isLastPass ? decisions : undefined)) {
      if (table !== layout.table) layout = layoutOf(table);
      const fields: Record<string, string> = { device };
      for (const { at, name } of layout.fields) fields[name] = cells[at] ?? '';
      if (layout.isExport) fields['value'] = exportedNumberOf(fields['value']);
      yield { at: line, fields };
    }
  }
  return readOwnFormat(context, { file: source.file, noun: 'line', example: EXAMPLE }, records);
}

function layoutOf(table: Table) {
  const names = namesOf(table);
  // Near misses such as "units" are kept, so that they are reported as errors.
  const isField = (name: string) => name !== 'device_name' && READING_FIELDS.some((field) => name.startsWith(field));
  const fields = names.map((name, at) => ({ name, at })).filter(({ name }) => isField(name));
  return { table, fields, isExport: names.includes('utc_offset') };
}

/** The export has no thousands separators, and also holds the texts that devices sent. */
function exportedNumberOf(cell = ''): string {
  return EXPORTED_VALUE.test(cell) ? cell.replace(',', '.') : '';
}
