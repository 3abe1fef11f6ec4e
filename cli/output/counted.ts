/** Formats a count with its noun and verb: `1 rule is`, `2 rules are`. */
export function formatCountWithVerb(count: number, noun: string): string {
  return count === 1 ? `1 ${noun} is` : `${count} ${noun}s are`;
}
