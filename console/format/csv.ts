/** Formats rows as RFC 4180 CSV. Text that looks like a formula is escaped, so that spreadsheets do not execute it. */
export function formatCsv(lines: readonly (readonly (string | number)[])[]): string {
  return lines.map((line) => `${line.map(formatCell).join(',')}\r\n`).join('');
}

function formatCell(value: string | number): string {
  if (typeof value === 'number') return String(value);
  const text = /^[=+\-@\t\r]/.test(value) ? `'${value}` : value;
  return /[",\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}
