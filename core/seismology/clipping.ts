/** A station sends this metric with samples that may understate the motion, because an axis clipped or is missing. */
export const LOWER_BOUND_METRIC = 'lower_bound';

/** Full scale of 16, 24, 26 and 32-bit digitisers, and the count from which their filters round off the peaks. */
const FULL_SCALES = [
  [2 ** 15, 2 ** 15 - 1],
  ...[23, 25, 31].map((bits) => [2 ** bits, 0.98 * 2 ** bits] as const),
] as const;

/** The largest absolute value. NaN is ignored. */
export function peakOf(values: readonly number[]): number {
  let peak = 0;
  for (let at = 0; at < values.length; at += 1) {
    const size = Math.abs(values[at] ?? 0);
    if (size > peak) peak = size;
  }
  return peak;
}

/** Whether a record's largest count is at the limit of a digitiser. */
export function reachesFullScale(counts: readonly number[]): boolean {
  const peak = peakOf(counts);
  return FULL_SCALES.some(([limit, from]) => peak >= from && peak <= limit);
}
