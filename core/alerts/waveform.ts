/** Prepares readings for plotting, with the baseline (such as gravity) removed. Times are Unix milliseconds. */

/** Aggregate of one device's metric over one time step. */
export interface MetricBucket {
  readonly metric: string;
  /** Zero-based index of the time step. */
  readonly step: number;
  readonly min: number;
  readonly max: number;
  readonly sum: number;
  readonly count: number;
}

export interface WaveformSample {
  readonly metric: string;
  readonly ms: number;
  readonly value: number;
}

export interface MinMaxEnvelope {
  readonly stepMs: number;
  readonly min: readonly (number | null)[];
  readonly max: readonly (number | null)[];
}

export interface WaveformTraces {
  readonly fromMs: number;
  readonly stepMs: number;
  readonly traces: readonly { readonly metric: string; readonly values: readonly (number | null)[] }[];
}

const SIGNIFICANT_DIGITS = 4;
const MAX_POINTS = 1500;

/** Each metric's mean before `beforeStep`, or over all steps if there is no earlier data. */
export function computeBaselines(steps: readonly MetricBucket[], beforeStep: number): ReadonlyMap<string, number> {
  const baselines = new Map<string, number>();
  for (const [metric, all] of byMetric(steps)) {
    const before = all.filter(({ step }) => step < beforeStep);
    const quiet = before.length > 0 ? before : all;
    const count = quiet.reduce((sum, each) => sum + each.count, 0);
    baselines.set(metric, quiet.reduce((sum, each) => sum + each.sum, 0) / count);
  }
  return baselines;
}

/** The minimum and maximum over all metrics per step. Steps are widened to at least the device's sampling interval. */
export function computeMinMaxEnvelope(
  steps: readonly MetricBucket[],
  baselines: ReadonlyMap<string, number>,
  { length, stepMs }: { readonly length: number; readonly stepMs: number },
): MinMaxEnvelope | undefined {
  if (steps.length === 0) return undefined;
  const gaps = [...byMetric(steps).values()].map((all) => medianGap(all.map(({ step }) => step)));
  const gap = Math.min(...gaps, length);
  // Widen by one more step, so that no bucket falls between two readings.
  const joined = gap <= 1 ? 1 : gap + 1;
  const size = Math.ceil(length / joined);
  const min = Array<number | null>(size).fill(null);
  const max = Array<number | null>(size).fill(null);
  for (const each of steps) {
    const baseline = baselines.get(each.metric) ?? 0;
    const index = Math.floor(each.step / joined);
    min[index] = Math.min(min[index] ?? Infinity, each.min - baseline);
    max[index] = Math.max(max[index] ?? -Infinity, each.max - baseline);
  }
  return { stepMs: stepMs * joined, min: min.map(roundValue), max: max.map(roundValue) };
}

/** One trace per metric at the device's sampling rate. Undefined if there are too few samples to plot. */
export function computeTraces(
  samples: readonly WaveformSample[],
  baselines: ReadonlyMap<string, number>,
): WaveformTraces | undefined {
  const metrics = [...byMetric(samples)].sort(([a], [b]) => (a < b ? -1 : 1));
  const periodMs = Math.min(...metrics.map(([, all]) => medianGap(all.map(({ ms }) => ms))));
  const fromMs = Math.min(...samples.map(({ ms }) => ms));
  const durationMs = Math.max(...samples.map(({ ms }) => ms)) - fromMs;
  if (!Number.isFinite(periodMs) || durationMs / periodMs < MIN_POINTS) return undefined;
  const stepMs = Math.max(periodMs, durationMs / MAX_POINTS);
  const length = Math.round(durationMs / stepMs) + 1;
  const traces = metrics.map(([metric, all]) => {
    const baseline = baselines.get(metric) ?? 0;
    const values = Array<number | null>(length).fill(null);
    for (const { ms, value } of all) {
      const index = Math.round((ms - fromMs) / stepMs);
      // When downsampling, keep the largest amplitude in each step.
      if (Math.abs(value - baseline) >= Math.abs(values[index] ?? 0)) values[index] = value - baseline;
    }
    return { metric, values: values.map(roundValue) };
  });
  return { fromMs, stepMs, traces };
}

const MIN_POINTS = 12;

function byMetric<T extends { readonly metric: string }>(items: readonly T[]): ReadonlyMap<string, readonly T[]> {
  const groups = new Map<string, T[]>();
  for (const item of items) {
    const group = groups.get(item.metric);
    if (group === undefined) groups.set(item.metric, [item]);
    else group.push(item);
  }
  return groups;
}

function medianGap(times: readonly number[]): number {
  const sorted = [...times].sort((a, b) => a - b);
  const gaps = sorted
    .slice(1)
    .map((ms, index) => ms - (sorted[index] ?? ms))
    .filter((gap) => gap > 0)
    .sort((a, b) => a - b);
  return gaps[gaps.length >> 1] ?? Infinity;
}

function roundValue(value: number | null): number | null {
  return value === null ? null : Number(value.toPrecision(SIGNIFICANT_DIGITS));
}
