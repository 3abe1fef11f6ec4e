import { printable } from '../../core/text/printable.ts';
import { truncateToWidth, displayWidth } from './text-width.ts';

const GAP = '  ';

/**
 * Formats an aligned text table and truncates its lines to the terminal width.
 * @param width terminal columns; undefined disables truncation
 */
export function formatTable(
  headers: readonly string[],
  rows: readonly (readonly string[])[],
  width: number | undefined = process.stdout.columns,
): readonly string[] {
  const cells = [headers, ...rows].map((row) => headers.map((_, column) => printable(row[column] ?? '')));
  const widths = headers.map((_, column) => Math.max(...cells.map((row) => displayWidth(row[column] ?? ''))));
  const lines = cells.map((row) =>
    row
      .map((cell, column) => cell + ' '.repeat(Math.max(0, (widths[column] ?? 0) - displayWidth(cell))))
      .join(GAP)
      .trimEnd(),
  );
  return lines.map((line) => truncate(line, width));
}

function truncate(line: string, width: number | undefined): string {
  if (width === undefined || width <= 0 || displayWidth(line) <= width) return line;
  return `${truncateToWidth(line, width - 1)}…`;
}
