import { DEVICE_CSV_COLUMNS, type DeviceCsvColumn, type ImportRowError } from '../../../contracts/api/device-files.ts';
import { newDeviceSchema, type NewDevice } from '../../../contracts/operations/device.ts';
import { parseCoordinate } from '../../../core/geo/coordinate-text.ts';
import { deriveDeviceId } from '../../../core/identity/derive-device-id.ts';
import { CsvNumberParser } from '../../../core/text/decimal-comma.ts';
import { unescapeCsvCell } from '../../../core/text/format-csv.ts';
import { parseCsv, type CsvRow } from '../../../core/text/parse-csv.ts';
import { parseInput } from '../../outcome.ts';
import { findHeader, readHeader, type Columns } from './device-columns.ts';

export interface DeviceImportRow {
  readonly line: number;
  readonly device: NewDevice;
  /** The row has only a name, so its id is provisional: see `resolveIdsFromNames`. */
  readonly isByName: boolean;
}

export interface ParsedDeviceCsv {
  readonly rows: readonly DeviceImportRow[];
  readonly mistakes: readonly ImportRowError[];
  readonly ignored: readonly string[];
}

const NUMERIC_COLUMNS: readonly DeviceCsvColumn[] = ['lat', 'lon', 'altitude_m'];
/** Schema field for each column whose name differs from it. */
const SCHEMA_FIELDS: Readonly<Partial<Record<DeviceCsvColumn, string>>> = { id: 'device', altitude_m: 'alt_m' };

const MISSING_VALUE = /^(|-|null|nan|na|#?n\/a|none)$/i;
const TOTAL = /^(grand )?(total|sum|summe|suma|összesen)s?:?$/i;

interface TableFormat {
  readonly header: CsvRow;
  readonly columns: Columns;
  readonly separator: string;
  readonly numbers: CsvNumberParser;
}

type AddError = (name: DeviceCsvColumn | undefined, detail: string) => void;

const cellOf = ({ cells }: CsvRow, columns: Columns, name: DeviceCsvColumn): string =>
  cells[columns.get(name)?.index ?? -1] ?? '';

/**
 * Parses a device CSV into rows and validation errors, each with its line number.
 * @param text CSV with a header row
 */
export function parseDeviceCsv(text: string): ParsedDeviceCsv {
  const found = findHeader(text);
  const table = parseCsv(text, found?.separator);
  const header = table.find(({ line }) => line === found?.line);
  if (found === undefined || header === undefined) {
    const detail = `there is no header row with column names, such as ${DEVICE_CSV_COLUMNS.join(',')}: id or name is required`;
    return { rows: [], mistakes: [{ line: table[0]?.line ?? 1, column: null, detail }], ignored: [] };
  }
  const { columns, ignored, errors } = readHeader(header);
  const rows = table.filter(({ line }) => line > header.line);
  const numbers = new CsvNumberParser(rows.flatMap((row) => NUMERIC_COLUMNS.map((name) => cellOf(row, columns, name))));
  const read = rows.map((row) => readRow(row, { header, columns, separator: found.separator, numbers }));
  return {
    rows: read.flatMap(({ row }) => row ?? []),
    mistakes: [...errors, ...read.flatMap((each) => each.mistakes), ...findDuplicates(rows, columns)],
    ignored,
  };
}

/** Explains why the cells of a row are not under their column names, if that is so. */
function explainShiftedCells({ cells }: CsvRow, { header, columns, separator }: TableFormat): string | undefined {
  const named = header.cells.findLastIndex((head) => head !== '') + 1;
  if (cells.length <= named) return undefined;
  const position = Math.min(columns.get('lat')?.index ?? Infinity, columns.get('lon')?.index ?? Infinity);
  const isSplit = separator === ',' && /^-?\d+,\d+,-?\d+,\d+$/.test(cells.slice(position, position + 4).join());
  // Spreadsheets pad rows with empty cells, and a column of notes may have an empty name.
  if (!isSplit && cells.slice(header.cells.length).every((cell) => cell === '')) return undefined;
  const fix = isSplit
    ? 'write decimal points, or put numbers with a decimal comma in double quotes'
    : 'put text that contains the separator in double quotes';
  return `has ${cells.length} cells, but the header has ${named}: ${fix}`;
}

function readRow(row: CsvRow, format: TableFormat) {
  const { line } = row;
  const { columns } = format;
  const errors: ImportRowError[] = [];
  const addError: AddError = (name, detail) => {
    errors.push({ line, column: name === undefined ? null : (columns.get(name)?.head ?? name), detail });
  };
  const reject = (name: DeviceCsvColumn | undefined, detail: string) => {
    addError(name, detail);
    return { mistakes: errors, row: undefined };
  };
  const shifted = explainShiftedCells(row, format);
  if (shifted !== undefined) return reject(undefined, shifted);
  const given: Record<string, unknown> = {};
  for (const name of columns.keys()) {
    const cell = unescapeCsvCell(cellOf(row, columns, name));
    const value = NUMERIC_COLUMNS.includes(name) ? readNumber(name, cell, format, addError) : readText(name, cell);
    if (value !== undefined) given[SCHEMA_FIELDS[name] ?? name] = value;
  }
  const isByName = cellOf(row, columns, 'id') === '';
  const keyColumn = isByName && columns.has('name') ? 'name' : 'id';
  const key = cellOf(row, columns, keyColumn);
  if (key === '') return reject(keyColumn, 'is empty: every device needs an id or a name');
  if (TOTAL.test(key)) return reject(keyColumn, `${key} is not a device: remove this line`);
  if (isByName) given['device'] = deriveDeviceId(key);
  const { lat, lon, ...unplaced } = given;
  if (
    typeof lat === 'number' &&
    typeof lon === 'number' &&
    Math.abs(lat) > 90 &&
    Math.abs(lat) <= 180 &&
    Math.abs(lon) <= 90
  ) {
    addError('lat', `${lat} is not a latitude (-90 to 90): are lat and lon swapped?`);
  }
  // An invalid coordinate was already reported. Drop the position to avoid a second error about the missing half.
  const parsed = parseInput(newDeviceSchema, errors.length > 0 ? unplaced : given);
  if (parsed.ok) {
    return { mistakes: errors, row: errors.length === 0 ? { line, device: parsed.value, isByName } : undefined };
  }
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

function readNumber(name: DeviceCsvColumn, cell: string, format: TableFormat, addError: AddError): number | undefined {
  if (MISSING_VALUE.test(cell)) return undefined;
  const plain = cell.replace(/^[\u2212\u2013]/, '-');
  const number = format.numbers.parse(name === 'altitude_m' ? plain.replace(/\s*m$/i, '') : plain);
  if (number?.ok === true) return number.value;
  if (name !== 'lat' && name !== 'lon') {
    addError(name, `${cell} ${number?.error ?? 'is not a number: write metres like 2240'}`);
    return undefined;
  }
  // A coordinate has no thousands separator, so a comma in it is never ambiguous.
  const isSpanish = /^longitud\b/i.test(format.columns.get('lon')?.head ?? '');
  const coordinate = parseCoordinate(plain, name, isSpanish);
  if (coordinate.ok) return coordinate.value;
  addError(name, `${cell} ${coordinate.error}`);
  return undefined;
}

/** A row without an id is identified by its name. */
function findDuplicates(rows: readonly CsvRow[], columns: Columns): readonly ImportRowError[] {
  const lines = new Map<string, number>();
  return rows.flatMap((row) => {
    const column = cellOf(row, columns, 'id') === '' ? 'name' : 'id';
    const cell = cellOf(row, columns, column);
    const key = `${column} ${cell.normalize('NFC')}`;
    const first = lines.get(key);
    if (first === undefined) lines.set(key, row.line);
    if (first === undefined || cell === '') return [];
    const detail = `${cell} is already on line ${first}: ${column === 'id' ? 'keep one' : 'rename one, or give them ids'}`;
    return [{ line: row.line, column: columns.get(column)?.head ?? null, detail }];
  });
}
