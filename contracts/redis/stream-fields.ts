/**
 * The value of a field of a stream entry; undefined when it has no such field.
 *
 * @param flat names and values in turn, as Redis answers them
 */
export function fieldOf(flat: readonly string[], name: string): string | undefined {
  for (let at = 0; at < flat.length; at += 2) if (flat[at] === name) return flat[at + 1];
  return undefined;
}
