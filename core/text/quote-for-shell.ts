const PLAIN_WORD = /^[\w./:@-]+$/;

/** Makes the text one word of a POSIX shell, quoted only if needed. */
export function quoteForShell(text: string): string {
  return PLAIN_WORD.test(text) ? text : `'${text.replaceAll("'", String.raw`'\''`)}'`;
}
