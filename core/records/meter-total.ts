/** A meter's running total, without resets, dropouts and changes of meter. Charts and limits both count with it. */
import { z } from 'zod';
import { advanceCounter } from '../detection/kinds/rate-counter.ts';
import type { RateSample } from '../detection/kinds/rate-samples.ts';
import { DAY_US, HOUR_US } from '../time/units.ts';
import type { VoidedRange } from './voids.ts';
import type { ProbeOffset } from './calibration.ts';

/** A change of meter, in Unix microseconds. No step between two readings that touches it is counted. */
export const restartSchema = z.object({ metric: z.string(), from_us: z.number(), to_us: z.number() });
export type Restart = z.infer<typeof restartSchema>;

/** Some of a meter's stored readings of the last day, oldest first: Unix microseconds, and the value in its primary unit. */
export const recentReadingsSchema = z.object({
  metric: z.string(),
  readings: z.array(z.tuple([z.number(), z.number()])),
});
export type RecentReadings = z.infer<typeof recentReadingsSchema>;

/** What makes a device's counters jump without any consumption. */
export interface MeterChanges {
  readonly restarts?: readonly Restart[] | undefined;
  readonly calibrations?: readonly ProbeOffset[] | undefined;
}

/** For calibrated readings, in which a new offset is a step like a new meter's. */
export function restartsOf(metric: string, { restarts = [], calibrations = [] }: MeterChanges): readonly Restart[] {
  const offsetChanges = calibrations
    .filter((calibration) => calibration.metric === metric)
    .flatMap(({ in_force_from: from, ended_at: to }) => [from, to ?? from])
    .map((time) => ({ metric, from_us: Date.parse(time) * 1000, to_us: Date.parse(time) * 1000 }));
  return [...restarts.filter((restart) => restart.metric === metric), ...offsetChanges];
}

/** A counter that stays low for longer was reset, unless it stays at zero. */
export const MAX_DROPOUT_US = 2 * DAY_US;

export const totalOf = ([, value, , fallen = 0]: RateSample): number => value + fallen;

/** Like `advanceCounter`, but independent of a rule's window. A young meter can gain over 10 % during a dropout. */
export function advanceMeter(
  newest: Readonly<Record<string, RateSample>>,
  samples: readonly RateSample[],
  reading: { readonly metric: string; readonly timeUs: number; readonly value: number },
) {
  return advanceCounter(newest, samples, reading, reading.value === 0 ? Infinity : MAX_DROPOUT_US / 2, true);
}

/** Whether the step between two consecutive samples, or a part of it, was left out of the total. */
export const isSkipped = ([, , earlierUs = 0]: RateSample, [, , restartsUs = 0]: RateSample): boolean =>
  restartsUs > earlierUs;

/**
 * Counts some steps anew. Returns `samples` itself if none changes.
 * @param skips whether to leave the step out or to count it whole; undefined to keep it as it is
 */
function recount(
  samples: readonly RateSample[],
  skips: (before: RateSample, sample: RateSample) => boolean | undefined,
): readonly RateSample[] {
  let addedUs = 0;
  let added = 0;
  const recounted = samples.map((sample, index): RateSample => {
    const [timeUs, value, restartsUs = 0, fallen = 0] = sample;
    const before = samples[index - 1];
    const isLeftOut = before && skips(before, sample);
    if (before !== undefined && isLeftOut !== undefined) {
      const [beforeUs, beforeValue, earlierUs = 0] = before;
      addedUs += (isLeftOut ? timeUs - beforeUs : 0) - (restartsUs - earlierUs);
      added += (isLeftOut ? 0 : value - beforeValue) - (totalOf(sample) - totalOf(before));
    }
    return [timeUs, value, restartsUs + addedUs, fallen + added];
  });
  return addedUs === 0 && added === 0 ? samples : recounted;
}

const crosses = (restarts: readonly Restart[], [beforeUs]: RateSample, [timeUs]: RateSample): boolean =>
  restarts.some((restart) => beforeUs < restart.to_us && restart.from_us <= timeUs);

/** Leaves the steps across restarts out of the totals. Returns `samples` itself if they already are. */
export function withRestarts(samples: readonly RateSample[], restarts: readonly Restart[]): readonly RateSample[] {
  if (restarts.length === 0) return samples;
  return recount(
    samples,
    (before, sample) => (!isSkipped(before, sample) && crosses(restarts, before, sample)) || undefined,
  );
}

/** Takes deleted readings out of the totals, also those between two samples, such as a spike that was counted and fell back. */
export function withoutVoided(samples: readonly RateSample[], voided: readonly VoidedRange[]): readonly RateSample[] {
  const overlaps = (fromUs: number, toUs: number): boolean =>
    voided.some((range) => range.from_ms * 1000 <= toUs && fromUs < range.to_ms * 1000);
  const kept = samples.filter(([timeUs]) => !overlaps(timeUs, timeUs));
  return recount(kept.length === samples.length ? samples : kept, (before, sample) =>
    isSkipped(before, sample) && overlaps(before[0], sample[0]) ? sample[1] < before[1] : undefined,
  );
}

export interface MeterReading {
  readonly timeUs: number;
  readonly value: number;
}

/** The samples of readings in time order, without those of dropouts, and the state for `advanceMeter` after them. */
export function toMeterSamples(readings: readonly MeterReading[], metric = 'meter') {
  const samples: RateSample[] = [];
  let newest: Readonly<Record<string, RateSample>> = {};
  for (const { timeUs, value } of readings) {
    const step = advanceMeter(newest, [], { metric, timeUs, value });
    const [beforeDropout] = step.samples;
    if (beforeDropout !== undefined) samples.length = samples.findLastIndex(([atUs]) => atUs <= beforeDropout[0]) + 1;
    samples.push(step.sample);
    ({ newest } = step);
  }
  return { samples, newest };
}

/** Samples are written with every checkpoint. A window has room for 66 that cannot be thinned. */
const MAX_SAMPLES = 72;
/** Thinning leaves no longer step than this share of the window, which bounds the error of the window's start. */
const MAX_THINNED_SHARE = 1 / 32;

/** Drops the samples that matter least. The ends of a jump or a reset stay, so that a later correction changes only that step. */
export function thinSamples(all: readonly RateSample[], windowUs: number): readonly RateSample[] {
  const lossOf = (before: RateSample | undefined, after: RateSample | undefined): number => {
    if (before === undefined || after === undefined || after[0] - before[0] > windowUs * MAX_THINNED_SHARE)
      return Infinity;
    if (isSkipped(before, after)) return Number.MAX_VALUE;
    return Math.abs(totalOf(after) - totalOf(before));
  };
  const kept = all.slice(0, MAX_SAMPLES);
  for (const next of all.slice(MAX_SAMPLES)) {
    kept.push(next);
    const losses = kept.map((_, index) => lossOf(kept[index - 1], kept[index + 1]));
    const least = Math.min(...losses);
    if (least < Infinity) kept.splice(losses.indexOf(least), 1);
  }
  return kept;
}

/** A change of meter is a step of this many times the largest ordinary one. */
const MIN_JUMP_RATIO = 5;

/** The end of a jump within an hour of a time, unless that time is a reading's own. @param known their steps do not count */
export function findJumpUs(
  samples: readonly RateSample[],
  known: readonly Restart[],
  atUs: number,
): number | undefined {
  if (samples.some(([timeUs]) => timeUs === atUs)) return undefined;
  const largestFirst = samples
    .flatMap((sample, index) => {
      const before = samples[index - 1];
      if (before === undefined || crosses(known, before, sample)) return [];
      return { fromUs: before[0], toUs: sample[0], change: sample[1] - before[1] };
    })
    .sort((a, b) => Math.abs(b.change) - Math.abs(a.change));
  const jump = largestFirst.find(({ fromUs, toUs }) => fromUs <= atUs + HOUR_US && toUs >= atUs - HOUR_US);
  const ordinary = largestFirst.find((step) => step !== jump && step.change > 0)?.change ?? 0;
  return jump !== undefined && Math.abs(jump.change) > MIN_JUMP_RATIO * ordinary ? jump.toUs : undefined;
}
