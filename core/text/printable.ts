/** Control characters could move the cursor, forge a line or inject terminal commands. */
const CONTROL_CHARACTERS = /\p{Cc}/gu;
/**
 * Control characters that JSON.stringify leaves unescaped. A terminal may treat U+009B as the start of an escape
 * sequence.
 */
const UNESCAPED_IN_JSON = /[\u007f-\u009f]/g;
const SHORT_ESCAPES = new Map([
  ['\n', '\\n'],
  ['\r', '\\r'],
  ['\t', '\\t'],
]);

/** Escapes control characters (as `\x1b`, for example), so that untrusted text prints safely as one terminal line. */
export function escapeControlChars(text: string): string {
  return text.replace(CONTROL_CHARACTERS, (each) => SHORT_ESCAPES.get(each) ?? `\\x${hexOf(each, 2)}`);
}

/** Like `printable`, but preserves line breaks. */
export function escapeControlCharsPerLine(text: string): string {
  return text.split('\n').map(escapeControlChars).join('\n');
}

/** JSON.stringify that also escapes DEL and C1 control characters, for safe printing. */
export function formatTerminalSafeJson(value: unknown, indent?: number): string {
  return JSON.stringify(value, null, indent).replace(UNESCAPED_IN_JSON, (each) => `\\u${hexOf(each, 4)}`);
}

function hexOf(character: string, digits: number): string {
  return character.charCodeAt(0).toString(16).padStart(digits, '0');
}
