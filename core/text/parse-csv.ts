export interface CsvRow {
  /** 1-based line number at which the row starts. */
  readonly line: number;
  readonly cells: readonly string[];
}

/** Excel's `sep=` directive on the first line. */
const SEPARATOR_DIRECTIVE = /^"?sep=(.)"?(?:\r\n|\n|\r|$)/i;
export const SEPARATORS = [',', ';', '\t'] as const;
const LINE_END = /\r\n|\n|\r/;

/**
 * Parses CSV (RFC 4180), skipping blank rows. The separator is that of a `sep=` line, else the given one, else
 * whichever of comma, semicolon and tab the first line has most.
 */
export function parseCsv(text: string, assumedSeparator?: string): readonly CsvRow[] {
  const [directive = '', given] = SEPARATOR_DIRECTIVE.exec(text) ?? [];
  const separator =
    given ?? assumedSeparator ?? detectSeparator(text.split(LINE_END).find((line) => line.trim() !== '') ?? '');
  const pattern = cellPattern(separator);
  const rows: CsvRow[] = [];
  let line = directive === '' ? 1 : 2;
  let row = { line, cells: [] as string[] };
  for (let at = directive.length; at <= text.length; at += 1) {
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

function detectSeparator(line: string): string {
  const count = (separator: string): number => line.split(separator).length;
  return SEPARATORS.reduce((best, each) => (count(each) > count(best) ? each : best));
}

/**
 * Matches a quoted cell, which may contain separators and newlines, or a plain one. An unclosed quote is literal text.
 */
function cellPattern(separator: string): RegExp {
  const escaped = `\\u{${(separator.codePointAt(0) ?? 0).toString(16)}}`;
  const space = `[^\\S\\r\\n${escaped}]*`;
  return new RegExp(`${space}"([^"]*(?:""[^"]*)*)"${space}(?=[${escaped}\\r\\n]|$)|([^${escaped}\\r\\n]*)`, 'uy');
}
