import { DEVICE_CSV_COLUMNS, type DeviceCsvColumn, type ImportRowError } from '../../../contracts/api/device-files.ts';
import { newDeviceSchema, type NewDevice } from '../../../contracts/operations/device.ts';
import { suggestDecimalCoordinate } from '../../../core/geo/coordinate-text.ts';
import { closestWord } from '../../../core/text/closest-word.ts';
import { CsvNumberParser } from '../../../core/text/decimal-comma.ts';
import { unescapeCsvCell } from '../../../core/text/format-csv.ts';
import { parseCsv, type CsvRow } from '../../../core/text/parse-csv.ts';
import { parseInput } from '../../outcome.ts';

export interface DeviceImportRow {
  readonly line: number;
  readonly device: NewDevice;
}

export interface ParsedDeviceCsv {
  readonly rows: readonly DeviceImportRow[];
  readonly mistakes: readonly ImportRowError[];
  readonly ignored: readonly string[];
}

const COLUMN_ALIASES: Readonly<Record<string, DeviceCsvColumn>> = {
  ...{ device: 'id', device_id: 'id', tag: 'tags' },
  ...{ latitude: 'lat', longitude: 'lon', long: 'lon', lng: 'lon' },
  ...{ altitude: 'altitude_m', alt: 'altitude_m', alt_m: 'altitude_m', elevation: 'altitude_m' },
};
const NAMES: readonly string[] = [...DEVICE_CSV_COLUMNS, ...Object.keys(COLUMN_ALIASES)];
/** The header may be preceded by title rows. */
const MAX_TITLE_ROWS = 20;
/** Names up to this length get no typo suggestion, since short words resemble each other ("city" is not "site"). */
const SHORT_NAME_LENGTH = 4;
const NUMERIC_COLUMNS: readonly DeviceCsvColumn[] = ['lat', 'lon', 'altitude_m'];
/** Schema field for each column whose name differs from it. */
const SCHEMA_FIELDS: Readonly<Partial<Record<DeviceCsvColumn, string>>> = { id: 'device', altitude_m: 'alt_m' };

const MISSING_VALUE = /^(|-|null|nan|na|n\/a|none)$/i;
const TOTAL = /^(grand )?(total|sum|summe|suma|összesen)s?:?$/i;

interface Column {
  readonly index: number;
  /** Column name as written in the file. */
  readonly head: string;
}
type Columns = ReadonlyMap<DeviceCsvColumn, Column>;

/**
 * Parses a device CSV into rows and validation errors, each with its line number.
 * @param text CSV with a header row
 */
export function parseDeviceCsv(text: string): ParsedDeviceCsv {
  const table = parseCsv(text);
  const at = table.slice(0, MAX_TITLE_ROWS).findIndex(({ cells }) => cells.some((cell) => columnOf(cell) === 'id'));
  const head = table[at];
  if (head === undefined) {
    const detail = `there is no header row with column names, such as ${DEVICE_CSV_COLUMNS.join(',')}: only id is required`;
    return { rows: [], mistakes: [{ line: table[0]?.line ?? 1, column: null, detail }], ignored: [] };
  }
  const { columns, ignored, mistakes: errors } = readHeader(head);
  const rows = table.slice(at + 1);
  const comma = new CsvNumberParser(
    rows.flatMap(({ cells }) => NUMERIC_COLUMNS.map((name) => cells[columns.get(name)?.index ?? -1] ?? '')),
  );
  const read = rows.map((row) => readRow(row, columns, comma));
  return {
    rows: read.flatMap(({ row }) => row ?? []),
    mistakes: [...errors, ...read.flatMap((each) => each.mistakes), ...findDuplicateIds(rows, columns.get('id'))],
    ignored,
  };
}

function columnOf(head: string): DeviceCsvColumn | undefined {
  const name = head
    .toLowerCase()
    .replaceAll(/[^a-z0-9]+/g, '_')
    .replaceAll(/^_|_$/g, '');
  return DEVICE_CSV_COLUMNS.find((column) => column === name) ?? COLUMN_ALIASES[name];
}

function readHeader({ line, cells }: CsvRow) {
  const columns = new Map<DeviceCsvColumn, Column>();
  const errors: ImportRowError[] = [];
  const ignored: string[] = [];
  for (const [index, head] of cells.entries()) {
    const column = columnOf(head);
    const suggestion = column === undefined && head.length > SHORT_NAME_LENGTH ? closestWord(head, NAMES) : undefined;
    const first = column === undefined ? undefined : columns.get(column);
    const addError = (detail: string): void => void errors.push({ line, column: head, detail });
    if (first !== undefined) addError(`duplicates the column ${first.head}: keep one`);
    else if (column !== undefined) columns.set(column, { index, head });
    else if (suggestion !== undefined) addError(`is not a device column: did you mean ${suggestion}?`);
    else if (head !== '') ignored.push(head);
  }
  return { columns, ignored, mistakes: errors };
}

function readRow({ line, cells }: CsvRow, columns: Columns, comma: CsvNumberParser) {
  const errors: ImportRowError[] = [];
  const addError = (name: DeviceCsvColumn | undefined, detail: string): void => {
    errors.push({ line, column: name === undefined ? null : (columns.get(name)?.head ?? name), detail });
  };
  const given = Object.fromEntries(
    [...columns].flatMap(([name, { index }]) => {
      const cell = unescapeCsvCell(cells[index] ?? '');
      const value = NUMERIC_COLUMNS.includes(name) ? readNumber(name, cell, comma, addError) : readText(name, cell);
      return value === undefined ? [] : [[SCHEMA_FIELDS[name] ?? name, value]];
    }),
  );
  const id = cells[columns.get('id')?.index ?? -1] ?? '';
  if (id === '' || TOTAL.test(id)) {
    addError('id', id === '' ? 'is empty: every device needs an id' : `${id} is not a device: remove this line`);
    return { mistakes: errors, row: undefined };
  }
  // An invalid coordinate was already reported. Drop the position to avoid a second error about the missing half.
  const { lat: _lat, lon: _lon, ...unplaced } = given;
  const parsed = parseInput(newDeviceSchema, errors.length > 0 ? unplaced : given);
  if (parsed.ok) return { mistakes: errors, row: errors.length === 0 ? { line, device: parsed.value } : undefined };
  for (const { pointer, detail } of parsed.error.errors ?? []) {
    const [, field] = pointer.split('/');
    addError(
      DEVICE_CSV_COLUMNS.find((name) => (SCHEMA_FIELDS[name] ?? name) === field),
      detail,
    );
  }
  return { mistakes: errors, row: undefined };
}

/** Returns undefined to leave a field unchanged. An empty cell clears an optional field. */
function readText(name: DeviceCsvColumn, cell: string): string | readonly string[] | null | undefined {
  if (name === 'id') return cell;
  if (name === 'tags') return cell.split(/[\s,;|]+/).filter((tag) => tag !== '');
  if (name === 'class' || name === 'status') return cell === '' ? undefined : caseOf(name, cell);
  return cell === '' ? null : cell;
}

function caseOf(name: 'class' | 'status', cell: string): string {
  const lower = cell.toLowerCase();
  return name === 'class' ? lower : `${lower.charAt(0).toUpperCase()}${lower.slice(1)}`;
}

function readNumber(
  name: DeviceCsvColumn,
  cell: string,
  comma: CsvNumberParser,
  addError: (name: DeviceCsvColumn, detail: string) => void,
): number | undefined {
  if (MISSING_VALUE.test(cell)) return undefined;
  const plain = cell.replace('\u2212', '-');
  const number = comma.parse(name === 'altitude_m' ? plain.replace(/\s*m$/i, '') : plain);
  if (number?.ok === true) return number.value;
  const advice = name === 'altitude_m' ? 'write metres like 2240' : suggestDecimalCoordinate(cell);
  addError(name, number === undefined ? `${cell} is not a number: ${advice}` : `${cell} ${number.error}`);
  return undefined;
}

function findDuplicateIds(rows: readonly CsvRow[], id: Column | undefined): readonly ImportRowError[] {
  const lines = new Map<string, number>();
  return rows.flatMap(({ line, cells }) => {
    const device = cells[id?.index ?? -1] ?? '';
    const first = lines.get(device);
    if (first === undefined) lines.set(device, line);
    return first === undefined || device === ''
      ? []
      : [{ line, column: id?.head ?? null, detail: `${device} is already on line ${first}: keep one` }];
  });
}
