import { DEVICE_COLUMNS, type DeviceColumn, type ImportMistake } from '../../../contracts/api/device-files.ts';
import { newDeviceSchema, type NewDevice } from '../../../contracts/operations/device.ts';
import { explainCoordinate } from '../../../core/geo/coordinate-text.ts';
import { closestWord } from '../../../core/text/closest-word.ts';
import { DecimalComma } from '../../../core/text/decimal-comma.ts';
import { textOfCell } from '../../../core/text/format-csv.ts';
import { parseTable, type TableRow } from '../../../core/text/parse-table.ts';
import { parseInput } from '../../outcome.ts';

export interface DeviceRow {
  readonly line: number;
  readonly device: NewDevice;
}

export interface DeviceTable {
  readonly rows: readonly DeviceRow[];
  readonly mistakes: readonly ImportMistake[];
  readonly ignored: readonly string[];
}

/** Other names that tools and people give the columns. */
const ALSO: Readonly<Record<string, DeviceColumn>> = {
  ...{ device: 'id', device_id: 'id', tag: 'tags' },
  ...{ latitude: 'lat', longitude: 'lon', long: 'lon', lng: 'lon' },
  ...{ altitude: 'altitude_m', alt: 'altitude_m', alt_m: 'altitude_m', elevation: 'altitude_m' },
};
const NAMES: readonly string[] = [...DEVICE_COLUMNS, ...Object.keys(ALSO)];
/** A file may begin with a title. */
const MOST_TITLE_ROWS = 20;
/** Short words are like many others: a column "city" is no "site". */
const SHORT = 4;
const NUMBERS: readonly DeviceColumn[] = ['lat', 'lon', 'altitude_m'];
/** What members of a device are called in its schema. */
const MEMBERS: Readonly<Partial<Record<DeviceColumn, string>>> = { id: 'device', altitude_m: 'alt_m' };

/** As programs write that there is no value. */
const NOTHING = /^(|-|null|nan|na|n\/a|none)$/i;
/** What spreadsheets put below a table. */
const TOTAL = /^(grand )?(total|sum|summe|suma|összesen)s?:?$/i;

interface Column {
  readonly index: number;
  /** As the file calls it. */
  readonly head: string;
}
type Columns = ReadonlyMap<DeviceColumn, Column>;

/** Each device with its line, and each mistake with its line and column. @param text CSV with a line of names */
export function parseDeviceTable(text: string): DeviceTable {
  const table = parseTable(text);
  const at = table.slice(0, MOST_TITLE_ROWS).findIndex(({ cells }) => cells.some((cell) => columnOf(cell) === 'id'));
  const head = table[at];
  if (head === undefined) {
    const detail = `there is no line with the names of the columns, such as ${DEVICE_COLUMNS.join(',')}: only id is needed`;
    return { rows: [], mistakes: [{ line: table[0]?.line ?? 1, column: null, detail }], ignored: [] };
  }
  const { columns, ignored, mistakes } = readHead(head);
  const rows = table.slice(at + 1);
  const comma = new DecimalComma(
    rows.flatMap(({ cells }) => NUMBERS.map((name) => cells[columns.get(name)?.index ?? -1] ?? '')),
  );
  const read = rows.map((row) => readRow(row, columns, comma));
  return {
    rows: read.flatMap(({ row }) => row ?? []),
    mistakes: [...mistakes, ...read.flatMap((each) => each.mistakes), ...findTwice(rows, columns.get('id'))],
    ignored,
  };
}

function columnOf(head: string): DeviceColumn | undefined {
  const name = head
    .toLowerCase()
    .replaceAll(/[^a-z0-9]+/g, '_')
    .replaceAll(/^_|_$/g, '');
  return DEVICE_COLUMNS.find((column) => column === name) ?? ALSO[name];
}

function readHead({ line, cells }: TableRow) {
  const columns = new Map<DeviceColumn, Column>();
  const mistakes: ImportMistake[] = [];
  const ignored: string[] = [];
  for (const [index, head] of cells.entries()) {
    const column = columnOf(head);
    const meant = column === undefined && head.length > SHORT ? closestWord(head, NAMES) : undefined;
    const first = column === undefined ? undefined : columns.get(column);
    const mistake = (detail: string): void => void mistakes.push({ line, column: head, detail });
    if (first !== undefined) mistake(`says the same as the column ${first.head}: keep one`);
    else if (column !== undefined) columns.set(column, { index, head });
    else if (meant !== undefined) mistake(`is no column of devices: is ${meant} meant?`);
    else if (head !== '') ignored.push(head);
  }
  return { columns, ignored, mistakes };
}

function readRow({ line, cells }: TableRow, columns: Columns, comma: DecimalComma) {
  const mistakes: ImportMistake[] = [];
  const mistake = (name: DeviceColumn | undefined, detail: string): void => {
    mistakes.push({ line, column: name === undefined ? null : (columns.get(name)?.head ?? name), detail });
  };
  const given = Object.fromEntries(
    [...columns].flatMap(([name, { index }]) => {
      const cell = textOfCell(cells[index] ?? '');
      const value = NUMBERS.includes(name) ? readNumber(name, cell, comma, mistake) : readText(name, cell);
      return value === undefined ? [] : [[MEMBERS[name] ?? name, value]];
    }),
  );
  const id = cells[columns.get('id')?.index ?? -1] ?? '';
  if (id === '' || TOTAL.test(id)) {
    mistake('id', id === '' ? 'is empty: every device has an id' : `${id} is no device: leave this line out`);
    return { mistakes, row: undefined };
  }
  // What is no number is said already, and makes no half of a position.
  const { lat: _lat, lon: _lon, ...unplaced } = given;
  const parsed = parseInput(newDeviceSchema, mistakes.length > 0 ? unplaced : given);
  if (parsed.ok) return { mistakes, row: mistakes.length === 0 ? { line, device: parsed.value } : undefined };
  for (const { pointer, detail } of parsed.error.errors ?? []) {
    const [, member] = pointer.split('/');
    mistake(
      DEVICE_COLUMNS.find((name) => (MEMBERS[name] ?? name) === member),
      detail,
    );
  }
  return { mistakes, row: undefined };
}

/** Undefined for what stays as it is. An empty cell takes away what may be absent. */
function readText(name: DeviceColumn, cell: string): string | readonly string[] | null | undefined {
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
  name: DeviceColumn,
  cell: string,
  comma: DecimalComma,
  mistake: (name: DeviceColumn, detail: string) => void,
): number | undefined {
  if (NOTHING.test(cell)) return undefined;
  const plain = cell.replace('\u2212', '-');
  const number = comma.parse(name === 'altitude_m' ? plain.replace(/\s*m$/i, '') : plain);
  if (number?.ok === true) return number.value;
  const advice = name === 'altitude_m' ? 'write metres like 2240' : explainCoordinate(cell);
  mistake(name, number === undefined ? `${cell} is no number: ${advice}` : `${cell} ${number.error}`);
  return undefined;
}

function findTwice(rows: readonly TableRow[], id: Column | undefined): readonly ImportMistake[] {
  const lines = new Map<string, number>();
  return rows.flatMap(({ line, cells }) => {
    const device = cells[id?.index ?? -1] ?? '';
    const first = lines.get(device);
    if (first === undefined) lines.set(device, line);
    return first === undefined || device === ''
      ? []
      : [{ line, column: id?.head ?? null, detail: `${device} is in line ${first} already: keep one` }];
  });
}
