type Cell = string | number;

export const formatMarkdownRow = (cells: readonly Cell[]): string => `| ${cells.join(' | ')} |`;

export function formatMarkdownTable(header: readonly string[], rows: readonly (readonly Cell[])[] = []): string {
  return [header, header.map(() => '---'), ...rows].map(formatMarkdownRow).join('\n');
}

/** Aligns the first column to the left and the others to the right. */
export function alignColumns(rows: readonly (readonly string[])[]): string[] {
  const widthOf = (column: number): number => Math.max(...rows.map((row) => row[column]?.length ?? 0));
  const pad = (cell: string, column: number): string =>
    column === 0 ? cell.padEnd(widthOf(0)) : cell.padStart(widthOf(column));
  return rows.map((row) => row.map(pad).join('   '));
}
