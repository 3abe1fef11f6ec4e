import type { ReadingsResponse } from '../../../contracts/api/devices.ts';

type Series = ReadingsResponse['series'][number];

/**
 * One metric's horizontal band in the readings plot. Metrics with the same unit share a value range, each centred on
 * its own midpoint.
 */
export interface MetricSubplot {
  readonly metric: string;
  readonly unit: string | null;
  readonly low: number;
  readonly high: number;
}

export interface ReadingsPlotData {
  readonly lanes: readonly MetricSubplot[];
  /** Sample times in Unix seconds. */
  readonly times: readonly number[];
  /**
   * One series per lane, scaled to 0..1 plus the lane's index. Null is a gap in the data and breaks the line; undefined
   * only marks another metric's sample time.
   */
  readonly lines: readonly (readonly (number | null | undefined)[])[];
}

/** An interval longer than this many median steps is drawn as a gap. */
const MISSING_STEPS = 4;
const LANE_FILLED = 0.86;

export function toReadingsPlotData({ from, series }: ReadingsResponse): ReadingsPlotData {
  const fromMs = Date.parse(from);
  const measured = series.map((each) => ({ ...each, ...extentOf(each) })).filter(({ low }) => Number.isFinite(low));
  const heights = new Map<string | null, number>();
  for (const { unit, low, high } of measured) heights.set(unit, Math.max(heights.get(unit) ?? 0, high - low));
  const lanes = measured.map(({ metric, unit, low, high }): MetricSubplot => {
    const height = heights.get(unit) ?? 0;
    const half = height === 0 ? Math.abs(high) || 1 : height / 2;
    const middle = (low + high) / 2;
    return { metric, unit, low: middle - half, high: middle + half };
  });
  const columns = measured.map((each, index) => pointsOf(each, lanes[index] ?? NO_LANE, measured.length - 1 - index));
  const times = [...new Set(columns.flatMap((points) => [...points.keys()]))].sort((a, b) => a - b);
  return {
    lanes,
    times: times.map((ms) => (fromMs + ms) / 1000),
    lines: columns.map((points) => times.map((ms) => points.get(ms))),
  };
}

const NO_LANE: MetricSubplot = { metric: '', unit: null, low: 0, high: 1 };

function extentOf({ min, max }: Series): { readonly low: number; readonly high: number } {
  let low = Infinity;
  let high = -Infinity;
  for (const value of min) if (value !== null && value < low) low = value;
  for (const value of max) if (value !== null && value > high) high = value;
  return { low, high };
}

/** Scaled values by millisecond offset: each step's minimum, followed by its maximum. */
function pointsOf(
  { at_ms: at, min, max }: Series,
  { low, high }: MetricSubplot,
  laneIndex: number,
): ReadonlyMap<number, number | null> {
  const points = new Map<number, number | null>();
  const stepMs = medianStep(at);
  const scaled = (value: number | null | undefined): number | null =>
    value === null || value === undefined ? null : laneIndex + 0.5 + ((value - low) / (high - low) - 0.5) * LANE_FILLED;
  at.forEach((ms, index) => {
    const before = at[index - 1];
    if (before !== undefined && ms - before > stepMs * MISSING_STEPS) points.set(before + stepMs, null);
    points.set(ms, scaled(min[index]));
    if (min[index] !== max[index]) points.set(ms + stepMs / 2, scaled(max[index]));
  });
  return points;
}

function medianStep(at: readonly number[]): number {
  const steps = at.slice(1).map((ms, index) => ms - (at[index] ?? 0));
  steps.sort((a, b) => a - b);
  return steps[Math.floor(steps.length / 2)] ?? 1000;
}
