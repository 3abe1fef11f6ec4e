import { MINUTE_MS } from '../time/units.ts';
import { splitByOffset, type OffsetPeriod } from './calibration.ts';
import type { holdReadings, MinuteRange } from './held-readings.ts';
import type { kineticScaleOf } from './kinetic-temperature.ts';

interface Excursion extends Record<'ended_at' | 'cancelled_at', string | null> {
  started_at: string;
  peak: { at: string } | null;
}

/**
 * Probes of one rule share an alert. It counts for the probe that had its peak, which comes first, and the one that raised
 * it. A formula's result is no probe's value.
 */
export function probesOfExcursion(excursion: {
  metric: string | null;
  peak: { metric: string } | null;
  stored_as?: string | undefined;
}): string[] {
  const { metric, peak, stored_as: storedAs } = excursion;
  if (metric === null) return [];
  const first = peak?.metric ?? metric;
  return first === metric ? [storedAs ?? first] : [storedAs ?? first, metric];
}

/** The 24 hours up to an excursion's end. For a longer excursion, the 24 hours of it that are centred on its peak. */
export function mktWindowOf({ started_at: start, peak, ...ends }: Excursion, nowMs: number): MinuteRange {
  const minuteOf = (iso?: string | null): number => Math.ceil((iso ? Date.parse(iso) : nowMs) / MINUTE_MS);
  const aroundPeak = Math.max(minuteOf(start) + 1440, minuteOf(peak?.at) + 720);
  const to = Math.min(minuteOf(ends.ended_at ?? ends.cancelled_at), aroundPeak);
  return [to - 1440, to];
}

/** The MKT of the corrected readings that hold in a window, and the time for which they do. */
export function mktWithin(
  [from, to]: MinuteRange,
  { starts, means, weights }: ReturnType<typeof holdReadings>,
  calibrations: readonly OffsetPeriod[],
  scale: NonNullable<ReturnType<typeof kineticScaleOf>>,
) {
  // Bisect to the last rollup that starts by `from`.
  let at = 0;
  for (let step = 2 ** 20; step >= 1; step /= 2) if ((starts[at + step] ?? Infinity) <= from) at += step;
  let [rate, minutes] = [0, 0];
  for (const { toMs, offset } of splitByOffset(calibrations, (starts[at] ?? from) * MINUTE_MS, to * MINUTE_MS)) {
    for (; (starts[at] ?? Infinity) * MINUTE_MS < toMs; at += 1) {
      const start = starts[at] ?? 0;
      const held = Math.max(0, Math.min(to, start + (weights[at] ?? 0)) - Math.max(from, start));
      rate += held * scale.rateAt((means[at] ?? NaN) + offset);
      minutes += held;
    }
  }
  const value = scale.temperatureAt(rate / minutes);
  return { value: Number.isFinite(value) ? value : null, covered_s: minutes * 60 };
}
