/** The names in `known` that differ from `name` only in case. */
export const findCaseVariants = (name: string, known: readonly string[]): readonly string[] =>
  known.filter((other) => other !== name && other.toLowerCase() === name.toLowerCase());

/**
 * Returns a function that records a name, and returns an earlier spelling that differs from it only in case.
 * @param known names in use, the most common first
 */
export function createSpellingCheck(known: readonly string[]): (name: string) => string | undefined {
  const spellings = new Map(known.toReversed().map((name) => [name.toLowerCase(), name]));
  return (name) => {
    const first = spellings.get(name.toLowerCase()) ?? name;
    spellings.set(name.toLowerCase(), first);
    return first === name ? undefined : first;
  };
}
