/**
 * Max-min fairness: demands below an equal share are met in full, and the others split the remainder equally. Returns
 * the largest allocation, or Infinity if capacity covers all demands.
 */
export function maxMinFairShare(demands: readonly number[], capacity: number): number {
  const ascending = Float64Array.from(demands).sort();
  let left = capacity;
  for (const [index, demand] of ascending.entries()) {
    const share = left / (ascending.length - index);
    if (demand > share) return Math.max(0, share);
    left -= demand;
  }
  return Infinity;
}
