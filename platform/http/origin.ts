/** Any scheme is allowed, because mobile apps use their own, such as `capacitor://localhost`. */
const ORIGIN = /^([a-z][a-z0-9+.-]*):\/\/([^/?#@*\s]+)\/*$/i;

/**
 * Normalises an origin as browsers send it (RFC 6454 section 6.2): lower case, no default port, no path. Also accepts
 * `*`. Returns undefined for anything else.
 */
export function parseOrigin(text: string): string | undefined {
  if (text === '*') return text;
  if (!ORIGIN.test(text)) return undefined;
  if (!/^https?:/i.test(text)) return text.toLowerCase().replace(/\/+$/, '');
  return URL.canParse(text) ? new URL(text).origin : undefined;
}
