export interface ScalingCurve {
  /** Field name in the JSON output. */
  readonly name: string;
  /** `costOf` names the unit of work; `by` names the quantity that grows. */
  readonly costOf: string;
  readonly by: string;
  readonly unit: 'µs' | 'ms';
  readonly points: readonly CurvePoint[];
  /** Errors during the measurement, which invalidate the results. */
  readonly problems: readonly string[];
}

export interface CurvePoint {
  readonly count: number;
  readonly cost: number;
}

/** Ratio of the unit cost at the largest scale to the lowest unit cost. */
export function costGrowthFactor({ points }: ScalingCurve): number {
  return (points.at(-1)?.cost ?? NaN) / Math.min(...points.map(({ cost }) => cost));
}
