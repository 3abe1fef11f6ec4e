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
  return [...readCsvRows(text, assumedSeparator)];
}

/**
 * Like `parseCsv`, but row by row, so that the caller can stop at a limit.
 * @param maxCells a row with more cells is cut after one more, and ends the table
 */
export function* readCsvRows(
  text: string,
  assumedSeparator?: string,
  maxCells = Infinity,
): Generator<CsvRow, void, void> {
  const [directive = '', given] = SEPARATOR_DIRECTIVE.exec(text) ?? [];
  const separator =
    given ?? assumedSeparator ?? detectSeparator(text.split(LINE_END).find((line) => line.trim() !== '') ?? '');
  let line = directive === '' ? 1 : 2;
  let [rowLine, isBlank] = [line, true];
  const cells: string[] = [];
  let count = 0;
  for (let at = directive.length; at <= text.length; at += 1) {
    const start = at;
    at = endOfPlainCell(text, at, separator);
    let cell = at === start ? '' : text.slice(start, at).trim();
    const quoted = cell.startsWith('"') ? readQuotedCell(text, text.indexOf('"', start), separator) : undefined;
    if (quoted !== undefined) [cell, at, line] = [quoted.cell, quoted.end, line + quoted.lineBreaks];
    cells[count] = cell;
    count += 1;
    isBlank &&= cell === '';
    if (count > maxCells) return yield { line: rowLine, cells: cells.slice(0, count) };
    if (text[at] === separator) continue;
    if (!isBlank) yield { line: rowLine, cells: cells.slice(0, count) };
    if (text[at] === '\r' && text[at + 1] === '\n') at += 1;
    line += 1;
    rowLine = line;
    count = 0;
    isBlank = true;
  }
}

/** The separator that the text's `sep=` line names, if it has one. */
export function declaredSeparatorOf(text: string): string | undefined {
  return SEPARATOR_DIRECTIVE.exec(text)?.[1];
}

function detectSeparator(line: string): string {
  const count = (separator: string): number => line.split(separator).length;
  return SEPARATORS.reduce((best, each) => (count(each) > count(best) ? each : best));
}

function endOfPlainCell(text: string, start: number, separator: string): number {
  let at = start;
  while (at < text.length && text[at] !== separator && text[at] !== '\n' && text[at] !== '\r') at += 1;
  return at;
}

/** A quoted cell may contain separators and newlines. Undefined if its quote is unclosed, which makes it literal text. */
function readQuotedCell(text: string, open: number, separator: string) {
  let lineBreaks = 0;
  for (let at = open + 1; at < text.length; at += 1) {
    if (text[at] === '\n' || (text[at] === '\r' && text[at + 1] !== '\n')) lineBreaks += 1;
    if (text[at] !== '"') continue;
    at += 1;
    if (text[at] === '"') continue;
    const end = endOfPlainCell(text, at, separator);
    if (text.slice(at, end).trim() !== '') return undefined;
    return {
      cell: text
        .slice(open + 1, at - 1)
        .split('""')
        .join('"')
        .trim(),
      end,
      lineBreaks,
    };
  }
  return undefined;
}
