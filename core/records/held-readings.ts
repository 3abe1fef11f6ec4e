import {
  expectedIntervalsUs,
  MAX_SPREAD,
  MISSED_REPORTS,
  UNKNOWN_INTERVAL_US,
} from '../telemetry/expected-interval.ts';
import { MINUTE_US } from '../time/units.ts';

/** A time range in Unix minutes; the end is exclusive. */
export type MinuteRange = readonly [from: number, to: number];

/** The minutes or hours that have readings, ascending, in Unix minutes. */
type Timeline = Readonly<Record<'starts' | 'ends' | 'means', readonly number[]>>;

export const toIsoRange = ([from, to]: MinuteRange) => ({
  from: new Date(from * 60_000).toISOString(),
  to: new Date(to * 60_000).toISOString(),
});

const MIN_GAP_MINUTES = 5;
/** Fewer intervals than this say nothing about how often a device reports. */
const MIN_INTERVALS = 5;

/** Readings this far apart have a gap: three intervals, but at most a day unless they are that long. */
const learnedGapMinutes = (interval: number): number =>
  Math.max(MIN_GAP_MINUTES, Math.min(MISSED_REPORTS * interval, interval < 1200 ? 1440 : 2160));

export const configuredGapMinutes = (intervalS: number | null): number | undefined =>
  intervalS === null ? undefined : Math.max(MIN_GAP_MINUTES, Math.ceil((MISSED_REPORTS * intervalS) / 60));

/**
 * Divides the time in service into the minutes for which each rollup counts (`weights`), and gaps. A rollup counts
 * until the next one, or for one interval before a gap. The timeline may begin before the time in service.
 */
export function holdReadings({ starts, ends, means }: Timeline, [start, end]: MinuteRange, fixedGapMinutes?: number) {
  const intervalsUs = new Float64Array(Math.max(0, starts.length - 1));
  for (let at = 0; at < intervalsUs.length; at += 1)
    intervalsUs[at] = ((starts[at + 1] ?? 0) - (ends[at] ?? 0) + 1) * MINUTE_US;
  const expectedUs = intervalsUs.length < MIN_INTERVALS ? [] : expectedIntervalsUs(intervalsUs, means, MINUTE_US);
  const intervalAt = (at: number): number => Math.round((expectedUs[at] ?? 0) / MINUTE_US);
  const limitOf = (interval: number): number =>
    fixedGapMinutes ?? learnedGapMinutes(interval || UNKNOWN_INTERVAL_US / MINUTE_US);
  const weights: number[] = [];
  const gaps: MinuteRange[] = [];
  const addGap = (from: number, to: number) => from < to && gaps.push([from, to]);
  let gapMinutes = limitOf(intervalAt(0));
  const first = Math.min(starts[0] ?? end, end);
  if (first - start >= gapMinutes) addGap(start, first);
  for (let at = 0; at < starts.length; at += 1) {
    const from = starts[at] ?? 0;
    const to = ends[at] ?? 0;
    const next = starts[at + 1] ?? Infinity;
    const interval = intervalAt(at);
    const limit = limitOf(interval);
    gapMinutes = from < start ? limit : Math.max(gapMinutes, limit);
    if (next - to + 1 < limit) {
      weights.push(next - from);
      continue;
    }
    // The preceding interval is the best estimate, unless it was part of a burst or of another rhythm.
    const preceding = weights.at(-1) ?? to - from;
    const isUsual = at === 0 || (MAX_SPREAD * preceding >= interval && preceding - (to - from) < limit);
    const weight = isUsual ? preceding : Math.min(to - from - 1 + Math.min(interval, limit), Math.max(to, end) - from);
    const hasGap = next < end || end - to >= limit;
    weights.push(Math.min(hasGap ? weight : Math.max(weight, end - from), next - from));
    if (hasGap) addGap(Math.max(start, from + weight), Math.min(next, end));
  }
  return { starts, means, weights, gaps, gapMinutes };
}

/** Cuts gaps to a range, orders them, and joins those that touch. */
export function joinGaps(gaps: readonly MinuteRange[], [start, end]: MinuteRange): MinuteRange[] {
  const joined: MinuteRange[] = [];
  for (const gap of gaps.toSorted((a, b) => a[0] - b[0])) {
    const from = Math.max(gap[0], start);
    const to = Math.min(gap[1], end);
    if (from >= to) continue;
    const last = joined.at(-1);
    if (last === undefined || last[1] < from) joined.push([from, to]);
    else joined[joined.length - 1] = [last[0], Math.max(last[1], to)];
  }
  return joined;
}
