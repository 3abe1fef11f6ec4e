/** The lanes, lines and scales of a time chart. No DOM, so that unit tests can import it. */
import type { ReadingsResponse } from '../../../contracts/api/devices.ts';
import { converterBetween, isSameScale } from '../../../core/telemetry/unit-conversion.ts';
import { decimalsForStep } from '../../format/measures.ts';
import { splitByOffset } from '../../../core/records/calibration.ts';
import { toMeterSamples, totalOf } from '../../../core/records/meter-total.ts';

/** Unix milliseconds. */
export type TimeRange = readonly [fromMs: number, toMs: number];

/** A reading, or the aggregate of a bucket that starts at `atMs`. */
export interface ChartPoint {
  readonly atMs: number;
  readonly min: number;
  readonly max: number;
  readonly mean: number;
}

export interface ChartLine {
  readonly label: string;
  readonly points: readonly ChartPoint[];
  /** Width of a bucket; zero for readings. */
  readonly bucketMs: number;
  /** A boolean's state at the start of the range. */
  readonly initial?: number | undefined;
  /** Index into the palette, for a lane that compares devices, or the name of a colour token. */
  readonly colour?: number | string | undefined;
}

export interface ChartLane {
  readonly metric: string;
  /** Shown instead of `metric`. */
  readonly label?: string | undefined;
  /** Unit of all values in the lane. */
  readonly unit: string | null;
  readonly isBoolean: boolean;
  /** Draws the lines as stacked bars. They must have the same times. */
  readonly hasBars?: boolean;
  readonly lines: readonly ChartLine[];
  readonly thresholds: readonly number[];
  /** A reading to mark, such as the worst of an alert. */
  readonly peak?: { readonly atMs: number; readonly value: number; readonly label: string } | undefined;
  /** Further values that the axis must reach. */
  readonly covered?: readonly number[];
  /** The calibration offsets that the values include. */
  readonly offsets?: readonly number[];
  /** Lower bound of the axis span, so that the axes of one sensor share a scale. */
  readonly minSpan?: number | undefined;
}

export interface LaneSource {
  /** Defaults to the metric's label or name. */
  readonly label?: string;
  readonly colour?: number | undefined;
  readonly readings: Pick<ReadingsResponse, 'from' | 'step_s'>;
  readonly series: ReadingsResponse['series'][number];
}

export interface ChartThreshold {
  readonly value: number;
  /** Undefined if the value is in the metric's own unit. */
  readonly unit: string | undefined;
}

/** Converts between two units; undefined if they are incompatible. A missing unit matches any. */
function convertBetween(from: string | null, to: string | null): ((value: number) => number) | undefined {
  return from === null || to === null ? (value) => value : converterBetween(from, to)?.convert;
}

/** Groups the series that can share an axis. Devices may use one metric name for different quantities. */
export function groupByAxis(sources: readonly LaneSource[]): [LaneSource, ...LaneSource[]][] {
  const groups: [LaneSource, ...LaneSource[]][] = [];
  for (const source of sources) {
    const group = groups.find(([first]) => canShareAxis(first, source));
    if (group === undefined) groups.push([source]);
    else group.push(source);
  }
  return groups;
}

function canShareAxis({ series: first }: LaneSource, { series: second }: LaneSource): boolean {
  const booleans = [first, second].filter((series) => series.boolean !== undefined);
  return booleans.length === 0 ? isSameScale(first.unit, second.unit) : booleans.length === 2;
}

/**
 * Builds a lane from series that can share an axis.
 * @param unit the unit to show; defaults to the display unit of the first series
 */
export function toChartLane(
  sources: readonly [LaneSource, ...LaneSource[]],
  thresholds: readonly ChartThreshold[] = [],
  unit?: string | null,
): ChartLane {
  const { metric, unit: stored, display_unit: displayUnit, boolean } = sources[0].series;
  // A value that is stored without a unit takes that of its rule as a label.
  const shown = unit ?? displayUnit ?? stored ?? thresholds.find((each) => each.unit !== undefined)?.unit ?? null;
  const convert = convertBetween(stored, shown) ?? ((value: number): number => value);
  const lines = sources.map(({ colour, readings, series, label = series.label ?? series.metric }): ChartLine => {
    const fromMs = Date.parse(readings.from);
    const points = series.at_ms.flatMap((offsetMs, index) => {
      const [min, max, mean] = [series.min[index], series.max[index], series.mean[index]];
      if (typeof min !== 'number' || typeof max !== 'number') return [];
      const low = convert(min);
      if (min === max) return { atMs: fromMs + offsetMs, min: low, max: low, mean: low };
      return { atMs: fromMs + offsetMs, min: low, max: convert(max), mean: convert(mean ?? (min + max) / 2) };
    });
    const bucketMs = series.boolean === undefined ? (readings.step_s ?? 0) * 1000 : 0;
    return { label, colour, points, bucketMs, initial: series.boolean?.initial ?? undefined };
  });
  const limits = thresholds.flatMap((each) => convertBetween(each.unit ?? stored, shown)?.(each.value) ?? []);
  const isBoolean = boolean !== undefined;
  const offsets = sources.flatMap(({ readings, series: { offsets: periods = [], at_ms: timesMs } }) => {
    const [first = 0, last = first] = [timesMs[0], timesMs.at(-1)].map((ms) => Date.parse(readings.from) + (ms ?? 0));
    const parts = splitByOffset(periods, first, last + Math.max(1, (readings.step_s ?? 0) * 1000));
    return parts.flatMap(({ offset }) => (offset === 0 ? [] : convert(offset) - convert(0)));
  });
  const calibrated = offsets.length > 0 && { offsets: [...new Set(offsets)] };
  const { label } = sources[0].series;
  const labelled = label !== undefined && sources.every(({ series }) => series.label === label) && { label };
  return {
    metric,
    ...labelled,
    unit: shown,
    isBoolean,
    lines,
    ...calibrated,
    thresholds: isBoolean ? [] : [...new Set(limits)],
  };
}

export const hasChartData = ({ lines }: ChartLane): boolean =>
  lines.some(({ points, initial }) => points.length > 0 || initial !== undefined);

export function extentOf(lines: readonly ChartLine[]): readonly [low: number, high: number] {
  let [low, high] = [Infinity, -Infinity];
  for (const { points } of lines) {
    for (const { min, max } of points) [low, high] = [Math.min(low, min), Math.max(high, max)];
  }
  return [low, high];
}

const AXIS_SUFFIX = /_[xyz]$/;

/** Gives the axes of a sensor the same span, each around its own level, so that their amplitudes can be compared. */
export function withSharedAxisSpans(lanes: readonly ChartLane[]): ChartLane[] {
  const sensorOf = ({ metric }: ChartLane): string => metric.replace(AXIS_SUFFIX, '_');
  const spans = new Map<string, number>();
  for (const lane of lanes) {
    const [low, high] = extentOf(lane.lines);
    spans.set(sensorOf(lane), Math.max(spans.get(sensorOf(lane)) ?? 0, high - low));
  }
  return lanes.map((lane) => (AXIS_SUFFIX.test(lane.metric) ? { ...lane, minSpan: spans.get(sensorOf(lane)) } : lane));
}

export interface ValueScale {
  readonly low: number;
  readonly high: number;
  readonly ticks: readonly number[];
  /** Decimal places that tell the ticks apart. */
  readonly decimals: number;
}

/** Covers the values and the thresholds with about `count` round ticks. */
export function valueScaleOf(
  { isBoolean, lines, thresholds, covered = [], minSpan = 0 }: ChartLane,
  count: number,
): ValueScale {
  if (isBoolean) return { low: -0.2, high: 1.2, ticks: [0, 1], decimals: 0 };
  const extent = extentOf(lines);
  const min = Math.min(extent[0], ...thresholds, ...covered);
  const max = Math.max(extent[1], ...thresholds, ...covered);
  const middle = Number.isFinite(min) ? min / 2 + max / 2 : 0;
  const spread = Math.max(max - min, minSpan);
  // A constant value, or one that differs only by rounding errors, gets a span in proportion to its size.
  const span = (spread > Math.abs(middle) * 1e-9 ? spread : Math.abs(middle) / 10 || 1) * 1.16;
  const [low, high] = [middle - span / 2, middle + span / 2];
  const magnitude = 10 ** Math.floor(Math.log10(span / count));
  const ticksFor = (step: number): number[] => {
    const first = Math.ceil(low / step);
    // Adding zero turns a negative zero into a positive one.
    return Array.from({ length: Math.floor(high / step) - first + 1 }, (_, index) => (first + index) * step + 0);
  };
  const steps = [1, 2, 5, 10].map((factor) => factor * magnitude);
  // A single tick gives no scale, so too many are better.
  const fitting = steps.findIndex((each) => ticksFor(each).length <= count + 1);
  const step = steps.slice(0, fitting + 1).findLast((each) => ticksFor(each).length >= 2) ?? magnitude;
  return { low, high, ticks: ticksFor(step), decimals: decimalsForStep(step) };
}

/** An interval longer than this many median intervals is a gap. */
const GAP_INTERVALS = 3.5;

/** This many similar intervals in a row are a slower rhythm, such as that of imported history, and not gaps. */
const STEADY_INTERVALS = 5;
const STEADY_RATIO = 1.5;

function isInSteadyRun(intervals: readonly number[], index: number): boolean {
  for (let start = Math.max(0, index - STEADY_INTERVALS + 1); start <= index; start++) {
    const run = intervals.slice(start, start + STEADY_INTERVALS);
    if (run.length === STEADY_INTERVALS && Math.max(...run) <= Math.min(...run) * STEADY_RATIO) return true;
  }
  return false;
}

/** Splits a line at its gaps. */
export function segmentsOf({ points, bucketMs }: ChartLine): ChartPoint[][] {
  const intervals = points.slice(1).map(({ atMs }, index) => atMs - (points[index]?.atMs ?? 0));
  const medianMs = intervals.toSorted((a, b) => a - b)[Math.floor((intervals.length - 1) / 2)] ?? 0;
  const maxMs = Math.max(bucketMs, medianMs) * GAP_INTERVALS;
  const isGap = (index: number): boolean => (intervals[index] ?? 0) > maxMs && !isInSteadyRun(intervals, index);
  const segments: ChartPoint[][] = [];
  for (const [index, point] of points.entries()) {
    if (index === 0 || isGap(index - 1)) segments.push([]);
    segments.at(-1)?.push(point);
  }
  return segments;
}

/** The point nearest to a time, unless the time is in a gap and further than `toleranceMs` from any point. */
export function findPointAt(
  segments: readonly (readonly ChartPoint[])[],
  atMs: number,
  toleranceMs: number,
): ChartPoint | undefined {
  let nearest: ChartPoint | undefined;
  for (const segment of segments) {
    if (atMs < (segment[0]?.atMs ?? 0) - toleranceMs || atMs > (segment.at(-1)?.atMs ?? 0) + toleranceMs) continue;
    for (const point of segment) {
      if (nearest === undefined || Math.abs(point.atMs - atMs) < Math.abs(nearest.atMs - atMs)) nearest = point;
    }
  }
  return nearest;
}

/**
 * The change of a line per `perS` seconds, measured as a rate rule does: from the newest point that is at least a
 * window older or, after a gap, inside the window if that change is faster.
 */
export function toRateLine(line: ChartLine, windowS: number, perS: number): ChartLine {
  let reference = 0;
  const points = line.points.flatMap(({ atMs, mean }) => {
    while (atMs - (line.points[reference + 1]?.atMs ?? Infinity) >= windowS * 1000) reference += 1;
    const from = line.points[reference];
    const ageS = (atMs - (from?.atMs ?? atMs)) / 1000;
    if (from === undefined || ageS < windowS) return [];
    const inside = line.points[reference + 1] ?? from;
    const slope = (mean - from.mean) / ageS;
    const part = inside.atMs - from.atMs > windowS * 1000 ? (mean - inside.mean) / windowS : 0;
    const rate = (Math.abs(part) > Math.abs(slope) ? part : slope) * perS;
    return { atMs, min: rate, max: rate, mean: rate };
  });
  return { ...line, points };
}

/** A counter's increase in a sliding window, without its resets and dropouts. */
export function toConsumptionLine(line: ChartLine, windowS: number): ChartLine {
  const { samples } = toMeterSamples(line.points.map(({ atMs, max }) => ({ timeUs: atMs * 1000, value: max })));
  const points = samples.map((sample) => ({ atMs: sample[0] / 1000, min: 0, max: 0, mean: totalOf(sample) }));
  return toRateLine({ ...line, points }, windowS, windowS);
}

const [MINUTE, HOUR, DAY] = [60_000, 3_600_000, 86_400_000];
const TIME_STEPS_MS = [
  ...[100, 200, 500, 1000, 2000, 5000, 10_000, 15_000, 30_000],
  ...[1, 2, 5, 10, 15, 30].map((count) => count * MINUTE),
  ...[1, 2, 3, 6, 12].map((count) => count * HOUR),
  ...[1, 2, 3, 5, 10, 30, 90, 365].map((count) => count * DAY),
];

/**
 * At most about `count` ticks at round local times.
 * @param offsetMs the time zone's offset from UTC
 */
export function timeTicksOf([fromMs, toMs]: TimeRange, count: number, offsetMs: number) {
  const stepMs = TIME_STEPS_MS.find((each) => (toMs - fromMs) / each <= count) ?? 3650 * DAY;
  const ticks: number[] = [];
  for (let ms = Math.ceil((fromMs + offsetMs) / stepMs) * stepMs - offsetMs; ms <= toMs; ms += stepMs) ticks.push(ms);
  return { stepMs, ticks };
}

/** Groups thresholds, ascending, that are too close on screen to have a label each. */
export function groupThresholds(
  thresholds: readonly number[],
  y: (value: number) => number,
  labelPx: number,
): number[][] {
  const groups: number[][] = [];
  for (const value of thresholds.toSorted((a, b) => a - b)) {
    const group = groups.at(-1);
    if (group !== undefined && y(Math.max(...group)) - y(value) < labelPx) group.push(value);
    else groups.push([value]);
  }
  return groups;
}
