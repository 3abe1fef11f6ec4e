/**
 * Returns the value of a stream entry's field, or undefined if it is missing.
 * @param flat alternating field names and values, as Redis returns them
 */
export function streamFieldValue(flat: readonly string[], name: string): string | undefined {
  for (let at = 0; at < flat.length; at += 2) if (flat[at] === name) return flat[at + 1];
  return undefined;
}
