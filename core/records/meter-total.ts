/** A meter's running total, without resets, dropouts and changes of meter. Charts and limits both count with it. */
import { z } from 'zod';
import { advanceCounter } from '../detection/kinds/rate-counter.ts';
import type { RateSample } from '../detection/kinds/rate-samples.ts';
import { DAY_US } from '../time/units.ts';

/** A change of meter, in Unix microseconds. No step between two readings that touches it is counted. */
export const restartSchema = z.object({ metric: z.string(), from_us: z.number(), to_us: z.number() });
export type Restart = z.infer<typeof restartSchema>;

/** A counter that stays low for longer was reset, unless it stays at zero. */
export const MAX_DROPOUT_US = 2 * DAY_US;

export const totalOf = ([, value, , fallen = 0]: RateSample): number => value + fallen;

/** Like `advanceCounter`, with a horizon for dropouts that does not depend on a rule's window. */
export function advanceMeter(
  newest: Readonly<Record<string, RateSample>>,
  samples: readonly RateSample[],
  reading: { readonly metric: string; readonly timeUs: number; readonly value: number },
) {
  return advanceCounter(newest, samples, reading, reading.value === 0 ? Infinity : MAX_DROPOUT_US / 2);
}

/** Whether the step between two consecutive samples, or a part of it, was left out of the total. */
export const isSkipped = ([, , earlierUs = 0]: RateSample, [, , restartsUs = 0]: RateSample): boolean =>
  restartsUs > earlierUs;

/** Leaves the steps across restarts out of the totals. Returns `samples` itself if they already are. */
export function withRestarts(samples: readonly RateSample[], restarts: readonly Restart[]): readonly RateSample[] {
  if (restarts.length === 0) return samples;
  let skippedUs = 0;
  let skipped = 0;
  const corrected = samples.map((sample, index): RateSample => {
    const [timeUs, value, restartsUs = 0, fallen = 0] = sample;
    const before = samples[index - 1];
    const isCounted = before !== undefined && !isSkipped(before, sample);
    if (isCounted && restarts.some((restart) => before[0] < restart.to_us && restart.from_us <= timeUs)) {
      skippedUs += timeUs - before[0];
      skipped += totalOf(sample) - totalOf(before);
    }
    return [timeUs, value, restartsUs + skippedUs, fallen - skipped];
  });
  return skippedUs === 0 ? samples : corrected;
}

export interface MeterReading {
  readonly timeUs: number;
  readonly value: number;
}

/** The samples of readings in time order, without those of dropouts. */
export function toMeterSamples(readings: readonly MeterReading[]): readonly RateSample[] {
  const samples: RateSample[] = [];
  let newest = {};
  for (const { timeUs, value } of readings) {
    const step = advanceMeter(newest, [], { metric: 'meter', timeUs, value });
    const [beforeDropout] = step.samples;
    if (beforeDropout !== undefined) samples.length = samples.findLastIndex(([atUs]) => atUs <= beforeDropout[0]) + 1;
    samples.push(step.sample);
    ({ newest } = step);
  }
  return samples;
}
