/** Returns the candidate closest to a mistyped word, or undefined if none is similar. */
export function closestWord(typed: string, words: Iterable<string>): string | undefined {
  const plain = typed.toLowerCase();
  let best: { readonly word: string; readonly edits: number } | undefined;
  for (const word of words) {
    const maxEdits = Math.min(best?.edits ?? Infinity, Math.ceil(Math.min(typed.length, word.length) / 3));
    if (Math.abs(word.length - typed.length) > maxEdits) continue;
    const edits = editDistance(plain, word.toLowerCase());
    if (edits <= maxEdits && edits < (best?.edits ?? Infinity)) best = { word, edits };
  }
  return best?.word;
}

/** Damerau-Levenshtein distance (optimal string alignment): insertions, deletions, substitutions and transpositions. */
export function editDistance(a: string, b: string): number {
  let before: number[] = [];
  let last = Array.from({ length: b.length + 1 }, (_, column) => column);
  for (let row = 1; row <= a.length; row += 1) {
    const next = [row];
    for (let column = 1; column <= b.length; column += 1) {
      const isSame = a[row - 1] === b[column - 1];
      const isSwapped = a[row - 1] === b[column - 2] && a[row - 2] === b[column - 1];
      next.push(
        Math.min(
          (last[column] ?? 0) + 1,
          (next[column - 1] ?? 0) + 1,
          (last[column - 1] ?? 0) + (isSame ? 0 : 1),
          isSwapped ? (before[column - 2] ?? Infinity) + 1 : Infinity,
        ),
      );
    }
    [before, last] = [last, next];
  }
  return last[b.length] ?? 0;
}
