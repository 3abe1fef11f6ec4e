/** Sort keys, the most significant first. A higher key is more important. */
export type Rank = readonly number[];

/** Sorts the most important first. */
export const compareRanks = (a: Rank, b: Rank): number =>
  b.map((key, index) => key - (a[index] ?? 0)).find(Boolean) ?? 0;
