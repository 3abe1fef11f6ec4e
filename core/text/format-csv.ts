import { escapeControlChars } from './printable.ts';

/** Leading characters that make a spreadsheet treat a cell as a formula. */
const FORMULA = '[=+\\-@\\t\\r\\uff1d\\uff0b\\uff0d\\uff20]';
const BEGINS_FORMULA = new RegExp(`^'*${FORMULA}`);
const MARKED_FORMULA = new RegExp(`^'+${FORMULA}`);

/** Excel reads a CSV file as UTF-8 only if it starts with this. */
export const BYTE_ORDER_MARK = '\ufeff';

type Cell = string | number | boolean | null;

/** Formats CSV lines (RFC 4180). Text that a spreadsheet would run as a formula is prefixed with an apostrophe. */
export function formatCsv(headers: readonly string[], rows: readonly (readonly Cell[])[]): readonly string[] {
  return [headers, ...rows].map(formatCsvLine);
}

export function formatCsvLine(cells: readonly Cell[]): string {
  return cells.map(cellOf).join(',');
}

/** Reverses the formula escaping of `formatCsv`. */
export function unescapeCsvCell(cell: string): string {
  return MARKED_FORMULA.test(cell) ? cell.slice(1) : cell;
}

function cellOf(value: Cell): string {
  if (value === null) return '';
  if (typeof value !== 'string') return String(value);
  const text = escapeControlChars(BEGINS_FORMULA.test(value) ? `'${value}` : value);
  return /[",;]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}
