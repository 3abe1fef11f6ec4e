import type { MinuteRange } from './gaps.ts';

/**
 * The minutes for which each rollup counts in a mean: until the next one, so that a burst of readings does not
 * outweigh the rest of the day. The last one, and one before a gap, counts as long as its predecessor.
 * @param covered the minutes or hours that have readings, ascending
 */
export function timeWeightsOf(covered: readonly MinuteRange[], gapMinutes: number): number[] {
  const weights: number[] = [];
  for (const [index, [from, to]] of covered.entries()) {
    const next = covered[index + 1]?.[0] ?? Infinity;
    weights.push(next - to < gapMinutes ? next - from : (weights.at(-1) ?? to - from));
  }
  return weights;
}
