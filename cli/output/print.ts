import { currentCommandIo } from '../terminal.ts';
import { formatTerminalSafeJson, escapeControlChars } from '../../core/text/printable.ts';

export interface OutputOptions {
  /** Print one JSON object on stdout instead of human-readable text. */
  readonly json?: boolean;
}

/**
 * Prints a command's result on stdout, as JSON or as text.
 * @param lines the text form, without line endings
 */
export function printResult({ json }: OutputOptions, result: object, lines: readonly string[]): void {
  printLines(json === true ? [formatTerminalSafeJson(result)] : lines);
}

export function printLines(lines: readonly string[]): void {
  currentCommandIo().stdout.write(lines.map((line) => `${escapeControlChars(line)}\n`).join(''));
}

/** Confirms a change. The text form goes to stderr, which keeps stdout for data; the JSON form goes to stdout. */
export function printConfirmation({ json }: OutputOptions, result: object, line: string): void {
  if (json === true) printLines([formatTerminalSafeJson(result)]);
  else printNotice(line);
}

export function printNotice(line: string): void {
  currentCommandIo().stderr.write(`${escapeControlChars(line)}\n`);
}

export function printWarnings(warnings: readonly string[] = []): void {
  for (const warning of warnings) printNotice(`warning: ${warning}`);
}
