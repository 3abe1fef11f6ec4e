/** A reading, or the aggregate of a bucket. */
export interface Point {
  readonly at_ms: number;
  readonly min: number;
  readonly max: number;
  readonly mean: number;
  /** The number of readings in a bucket; absent for a reading. */
  readonly numbers?: number;
}

/** Joins the points of a metric and of those merged into it. Buckets add up; of simultaneous readings, the first list's is kept. */
export function mergePoints(lists: readonly (readonly Point[])[]): readonly Point[] {
  if (lists.length <= 1) return lists[0] ?? [];
  const byTime = new Map<number, Point>();
  for (const point of lists.flat()) {
    const known = byTime.get(point.at_ms);
    byTime.set(point.at_ms, known === undefined ? point : addBuckets(known, point));
  }
  return [...byTime.values()].sort((a, b) => a.at_ms - b.at_ms);
}

function addBuckets(a: Point, b: Point): Point {
  if (a.numbers === undefined || b.numbers === undefined) return a;
  const numbers = a.numbers + b.numbers;
  const mean = (a.mean * a.numbers + b.mean * b.numbers) / numbers;
  return { at_ms: a.at_ms, min: Math.min(a.min, b.min), max: Math.max(a.max, b.max), mean, numbers };
}
