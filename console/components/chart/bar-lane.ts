import type { ChartLane, ChartLine } from './chart-model.ts';

/** A lower top of the axis would give counts fractional ticks. */
const MIN_COUNT_AXIS = 3;

interface BarSeries extends Pick<ChartLine, 'label' | 'colour'> {
  /** One for each start. */
  readonly values: readonly number[];
}

export interface Buckets {
  readonly startsMs: readonly number[];
  readonly bucketMs: number;
}

interface BarLaneOptions {
  readonly unit?: string;
  /** The axis reaches at least this value. */
  readonly minTop?: number;
}

/** A lane of bars from zero. Several series are stacked, the first at the bottom. */
export function toBarLane(
  label: string,
  { startsMs, bucketMs }: Buckets,
  series: readonly BarSeries[],
  { unit, minTop = MIN_COUNT_AXIS }: BarLaneOptions = {},
): ChartLane {
  const lines = series.map(({ values, ...line }) => {
    const points = values.map((value, index) => ({ atMs: startsMs[index] ?? 0, min: value, max: value, mean: value }));
    return { ...line, points, bucketMs };
  });
  const totals = startsMs.map((_, index) => series.reduce((sum, { values }) => sum + (values[index] ?? 0), 0));
  const covered = [0, Math.max(minTop, ...totals)];
  return { metric: label, unit: unit ?? null, isBoolean: false, hasBars: true, lines, thresholds: [], covered };
}
