import { eastAsianWidth } from 'get-east-asian-width';
import { escapeControlChars } from '../../core/text/printable.ts';

const CHARACTERS = new Intl.Segmenter('en', { granularity: 'grapheme' });
const ASCII = /^[ -~]*$/;
const EMOJI = /^\p{Emoji_Presentation}|\ufe0f/u;
const ZERO_WIDTH = /^[\p{Mn}\p{Me}\p{Cf}]/u;

/** Returns the terminal columns that the text occupies: two for a wide (CJK) character, none for a combining mark. */
function displayWidth(text: string): number {
  if (ASCII.test(text)) return text.length;
  return charactersOf(text).reduce((sum, character) => sum + widthOfCharacter(character), 0);
}

/** Returns the longest prefix of the text that fits in `width` columns. */
function truncateToWidth(text: string, width: number): string {
  let left = width;
  const characters = charactersOf(text);
  const end = characters.findIndex((character) => (left -= widthOfCharacter(character)) < 0);
  return characters.slice(0, end < 0 ? undefined : end).join('');
}

function charactersOf(text: string): readonly string[] {
  return Array.from(CHARACTERS.segment(text), ({ segment }) => segment);
}

function widthOfCharacter(character: string): number {
  if (ZERO_WIDTH.test(character)) return 0;
  return EMOJI.test(character) ? 2 : eastAsianWidth(character.codePointAt(0) ?? 0);
}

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
  const cells = [headers, ...rows].map((row) => headers.map((_, column) => escapeControlChars(row[column] ?? '')));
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
