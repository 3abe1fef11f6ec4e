export interface TableRow {
  /** Where it begins in the file, from 1. */
  readonly line: number;
  readonly cells: readonly string[];
}

/** Excel writes and obeys it. */
const TOLD_SEPARATOR = /^"?sep=(.)"?(?:\r\n|\n|\r|$)/i;
const LINE_END = /\r\n|\n|\r/;

/** Cells (RFC 4180) between commas, semicolons or tabs, whichever the first line has most of; rows without any text are left out. */
export function parseTable(text: string): readonly TableRow[] {
  const [told = '', given] = TOLD_SEPARATOR.exec(text) ?? [];
  const separator = given ?? mostOf(text.split(LINE_END).find((line) => line.trim() !== '') ?? '');
  const pattern = cellPattern(separator);
  const rows: TableRow[] = [];
  let line = told === '' ? 1 : 2;
  let row = { line, cells: [] as string[] };
  for (let at = told.length; at <= text.length; at += 1) {
    pattern.lastIndex = at;
    const [cell = '', quoted, plain = ''] = pattern.exec(text) ?? [];
    row.cells.push((quoted?.replaceAll('""', '"') ?? plain).trim());
    line += cell.split(LINE_END).length - 1;
    at += cell.length;
    if (text[at] === separator) continue;
    if (row.cells.some((each) => each !== '')) rows.push(row);
    if (text.startsWith('\r\n', at)) at += 1;
    line += 1;
    row = { line, cells: [] };
  }
  return rows;
}

function mostOf(line: string): string {
  const count = (separator: string): number => line.split(separator).length;
  return [',', ';', '\t'].reduce((best, each) => (count(each) > count(best) ? each : best));
}

/** In quotes, with line ends and separators in it, or as it stands: a quote that nothing ends is a character. */
function cellPattern(separator: string): RegExp {
  const own = `\\u{${(separator.codePointAt(0) ?? 0).toString(16)}}`;
  const space = `[^\\S\\r\\n${own}]*`;
  return new RegExp(`${space}"([^"]*(?:""[^"]*)*)"${space}(?=[${own}\\r\\n]|$)|([^${own}\\r\\n]*)`, 'uy');
}
