/** Some libraries add the character set by themselves. */
const WITH_CHARSET = /^([^;]*?)[ \t]*;[ \t]*charset=("?)utf-?8\2[ \t]*$/;

/** In lower case, without a parameter that says UTF-8: JSON is that in any case. */
export function plainTypeOf(contentType: string): string {
  const text = contentType.toLowerCase();
  return WITH_CHARSET.exec(text)?.[1] ?? text;
}
