import { DEVICE_CSV_COLUMNS, type DeviceCsvColumn, type ImportRowError } from '../../../contracts/api/device-files.ts';
import { closestWord } from '../../../core/text/closest-word.ts';
import { parseCsv, SEPARATORS, type CsvRow } from '../../../core/text/parse-csv.ts';

const ENGLISH_ALIASES: Readonly<Record<string, DeviceCsvColumn>> = {
  device: 'id',
  device_id: 'id',
  tag: 'tags',
  latitude: 'lat',
  longitude: 'lon',
  long: 'lon',
  lng: 'lon',
  altitude: 'altitude_m',
  alt: 'altitude_m',
  alt_m: 'altitude_m',
  elevation: 'altitude_m',
};
/** Used only if the file has no other column for the field. "Estado" is absent: it is often part of an address. */
const FALLBACK_ALIASES: Readonly<Record<string, DeviceCsvColumn>> = {
  sensor_id: 'id',
  station_id: 'id',
  device_name: 'name',
  sensor_name: 'name',
  station_name: 'name',
  identificador: 'id',
  dispositivo: 'id',
  nombre: 'name',
  sitio: 'site',
  propietario: 'owner',
  etiqueta: 'tags',
  etiquetas: 'tags',
  latitud: 'lat',
  longitud: 'lon',
  altitud: 'altitude_m',
  elevacion: 'altitude_m',
};
const NAMES: readonly string[] = [...DEVICE_CSV_COLUMNS, ...Object.keys(ENGLISH_ALIASES)];
const PRIMARY = new Map([
  ...DEVICE_CSV_COLUMNS.map((name) => [name, name] as const),
  ...Object.entries(ENGLISH_ALIASES),
]);
const FALLBACK = new Map(Object.entries(FALLBACK_ALIASES));
/** Units that the fields have anyway. A column in any other unit, such as feet, is ignored and reported. */
const UNIT_SUFFIX = /(_(in|en|deg|degrees?|decimal(es)?|dd|dms|grados|wgs_?84|m|metres|meters|metros|msnm))+$/;
/** The header may be preceded by title rows. */
const MAX_TITLE_ROWS = 20;
const HEADER_SEARCH_CHARACTERS = 16_384;
/** Names up to this length get no typo suggestion, since short words resemble each other ("city" is not "site"). */
const SHORT_NAME_LENGTH = 4;

export interface Column {
  readonly index: number;
  /** Column name as written in the file. */
  readonly head: string;
}
export type Columns = ReadonlyMap<DeviceCsvColumn, Column>;

function normalise(head: string): string {
  const plain = head.normalize('NFD').replace(/\p{M}/gu, '').toLowerCase();
  return plain.replaceAll(/[^a-z0-9]+/g, '_').replaceAll(/^_|_$/g, '');
}

const primaryColumnOf = (head: string) => PRIMARY.get(normalise(head));

function columnOf(head: string): DeviceCsvColumn | undefined {
  const name = normalise(head.slice(0, 100));
  const bare = name.replace(UNIT_SUFFIX, '');
  return PRIMARY.get(name) ?? PRIMARY.get(bare) ?? FALLBACK.get(bare);
}

/**
 * Finds the header: the row and separator with the most device columns, among them `id` or `name`. Counting
 * separators would be misled by title rows and decimal commas.
 */
export function findHeader(text: string): { readonly line: number; readonly separator: string } | undefined {
  const start = text.slice(0, HEADER_SEARCH_CHARACTERS);
  const candidates = SEPARATORS.flatMap((separator) =>
    parseCsv(start, separator)
      .slice(0, MAX_TITLE_ROWS)
      .flatMap(({ line, cells }) => {
        const known = new Set(cells.flatMap((cell) => columnOf(cell) ?? []));
        const score = known.size + (known.has('id') ? 0.5 : 0);
        return known.has('id') || known.has('name') ? { line, separator, score } : [];
      }),
  );
  return candidates.sort((a, b) => b.score - a.score || a.line - b.line)[0];
}

export function readHeader({ line, cells }: CsvRow) {
  const columns = new Map<DeviceCsvColumn, Column>();
  const errors: ImportRowError[] = [];
  const ignored: string[] = [];
  const primary = new Set(cells.map(primaryColumnOf));
  for (const [index, head] of cells.entries()) {
    const column = columnOf(head);
    const isSuperseded = column !== undefined && primaryColumnOf(head) === undefined && primary.has(column);
    const suggestion = column === undefined && head.length > SHORT_NAME_LENGTH ? closestWord(head, NAMES) : undefined;
    const first = column === undefined ? undefined : columns.get(column);
    const addError = (detail: string): void => void errors.push({ line, column: head, detail });
    if (isSuperseded) ignored.push(head);
    else if (first !== undefined) addError(`duplicates the column ${first.head}: keep one`);
    else if (column !== undefined) columns.set(column, { index, head });
    else if (suggestion !== undefined) addError(`is not a device column: did you mean ${suggestion}?`);
    else if (head !== '') ignored.push(head);
  }
  return { columns, ignored, errors };
}
