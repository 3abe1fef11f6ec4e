/**
 * The measure of a limit on consumption: what a meter has counted in the last `over_s`, divided by `over_s`. It counts as
 * the charts do (core/records/consumption.ts), and so spreads a gap's consumption evenly.
 */
import {
  advanceMeter,
  restartsOf,
  thinSamples,
  totalOf,
  withRestarts,
  type MeterChanges,
} from '../../records/meter-total.ts';
import type { RateRule } from '../rules/rule.ts';
import { classifyAgainstLimits, ownProperty, type HysteresisState } from '../state/hysteresis.ts';
import type { NumericReading } from '../state/reading-evaluation.ts';
import { hasOpenDrop } from './rate-counter.ts';
import { rateOf, windowUsOf, type RateStep } from './rate-measure.ts';
import { earlierSamples, neededSamples, type RateSample } from './rate-samples.ts';

interface Counted extends HysteresisState {
  readonly samples: Readonly<Record<string, readonly RateSample[]>>;
  readonly newest?: RateStep['newest'] | undefined;
}

export function advanceConsumption(
  rule: RateRule,
  before: Counted,
  reading: NumericReading,
  changes: MeterChanges = {},
): RateStep {
  const { metric, timeUs, value } = reading;
  const overUs = windowUsOf(rule);
  const stored = earlierSamples(ownProperty(before.samples, metric) ?? [], timeUs);
  const step = advanceMeter(before.newest ?? {}, stored, reading);
  const counted = [...step.samples, step.sample];
  const restarts = restartsOf(metric, changes);
  const corrected = withRestarts(counted, restarts);
  const last = corrected.at(-1) ?? step.sample;
  const newest = corrected === counted ? step.newest : { [metric]: last };
  const samples = thinSamples(neededSamples(corrected, timeUs, overUs), overUs);
  // Zero may be a dropout. After a whole window of it, the meter has more likely been reset and stands still.
  const isRecentZero = value === 0 && samples.some(([atUs, each]) => each !== 0 && atUs > timeUs - overUs);
  if (isRecentZero && hasOpenDrop(newest, metric)) return { samples, newest, rate: undefined };

  const [first = last, second = last] = samples;
  const rate = { ...rateOf(rule, interpolate(first, second, timeUs - overUs), last, overUs), from: first };
  // After a replacement, the samples may lack the consumption that raised the alert, which may still be in the window.
  const causeUs = Math.max(timeUs - overUs, before.breach?.sinceUs ?? Infinity);
  const lacksCause = restarts.some((restart) => causeUs < restart.from_us && restart.from_us <= first[0]);
  return {
    samples,
    newest,
    rate: lacksCause && classifyAgainstLimits(rule, rate.perS) !== 'beyond' ? undefined : rate,
  };
}

/** The total at a time between two samples, or the first one's before it. */
function interpolate(first: RateSample, second: RateSample, atUs: number): RateSample {
  if (atUs <= first[0]) return first;
  const share = (atUs - first[0]) / (second[0] - first[0]);
  const [, value, restartsUs = 0, fallen = 0] = first;
  return [atUs, value + share * (totalOf(second) - totalOf(first)), restartsUs, fallen];
}
