/** Some HTTP libraries append the charset parameter automatically. */
const WITH_CHARSET = /^([^;]*?)[ \t]*;[ \t]*charset=("?)utf-?8\2[ \t]*$/;

/** Lower-cases a content type and strips `charset=utf-8`, which is redundant for JSON. */
export function normaliseMediaType(contentType: string): string {
  const text = contentType.toLowerCase();
  return WITH_CHARSET.exec(text)?.[1] ?? text;
}
