/**
 * A counter's decrease is a reset, whose duration and drop are excluded from the rate. If the counter soon jumps back to
 * about its earlier value, the decrease was a dropout, and the readings in it are discarded.
 */
import { MAX_REFERENCE_AGE } from './rate-measure.ts';
import type { RateSample } from './rate-samples.ts';
import { ownProperty } from '../state/hysteresis.ts';

type NamedSamples = Readonly<Record<string, RateSample>>;

/** A decrease that may turn out to be a dropout: the readings before and after it. */
interface Drop {
  readonly high: RateSample;
  readonly low: RateSample;
}

/** A dropout ends within this fraction of the earlier value. */
const DROPOUT_TOLERANCE = 0.1;
/** The jump back is this many times what was counted meanwhile. A counter that was reset climbs back gradually. */
const MIN_JUMP_RATIO = 4;
/** A counter that stays low for longer than this, two windows and two of its own intervals, was reset. */
const MAX_DROPOUT_US = 3600e6;
/** A dropout may follow a real reset, or fall in several steps. */
const MAX_DROPS = 4;

/** Metric names have no spaces. These keys are part of the checkpoint format. */
const dropKey = (metric: string, side: 'before' | 'in', index: number): string =>
  index === 0 ? `${metric} ${side} dropout` : `${metric} ${side} dropout ${index}`;

/**
 * A counter's next sample, the reference candidates that remain valid, and the state's `newest`.
 * @param isLenient whether a jump also ends a dropout if it leads to up to twice the earlier value, or from zero to any more
 */
export function advanceCounter(
  before: NamedSamples,
  samples: readonly RateSample[],
  { metric, timeUs, value }: { readonly metric: string; readonly timeUs: number; readonly value: number },
  overUs: number,
  isLenient = false,
) {
  const last = ownProperty(before, metric) ?? samples.at(-1);
  const drops = dropsOf(before, metric);
  const ended = last === undefined ? undefined : drops.find(({ high }) => isReturn(high, last, value, isLenient));
  if (ended !== undefined) {
    const { high } = ended;
    // A return to no more than the earlier value may also be consumption after a real reset, so its rate is unknown.
    const sample = counterSample(high, timeUs, value, value <= high[1]);
    const open = drops.slice(0, drops.indexOf(ended));
    const valid = [...samples.filter(([atUs]) => atUs < high[0]), high];
    return { sample, samples: valid, newest: withDrops(before, metric, sample, open, drops.length) };
  }
  const sample = counterSample(last, timeUs, value);
  const open = drops.filter((drop) => mayReturn(drop, timeUs, overUs));
  if (last !== undefined && value < last[1] && open.length < MAX_DROPS) open.push({ high: last, low: sample });
  return { sample, samples, newest: withDrops(before, metric, sample, open, drops.length) };
}

/** Whether the counter has fallen, and may still return. */
export const hasOpenDrop = (newest: NamedSamples, metric: string): boolean => dropsOf(newest, metric).length > 0;

function dropsOf(newest: NamedSamples, metric: string): readonly Drop[] {
  const drops: Drop[] = [];
  for (;;) {
    const high = newest[dropKey(metric, 'before', drops.length)];
    if (high === undefined) return drops;
    const low = newest[dropKey(metric, 'in', drops.length)];
    drops.push({ high, low: low !== undefined && low[0] > high[0] ? low : high });
  }
}

function withDrops(
  before: NamedSamples,
  metric: string,
  sample: RateSample,
  drops: readonly Drop[],
  countBefore: number,
): NamedSamples {
  if (countBefore === 0 && drops.length === 0) return { ...before, [metric]: sample };
  const newest = Object.fromEntries(Object.entries(before).filter(([key]) => !key.startsWith(`${metric} `)));
  for (const [index, { high, low }] of drops.entries()) {
    newest[dropKey(metric, 'before', index)] = high;
    newest[dropKey(metric, 'in', index)] = low;
  }
  return { ...newest, [metric]: sample };
}

function mayReturn({ high: [highUs], low: [lowUs] }: Drop, nowUs: number, overUs: number): boolean {
  return nowUs - lowUs <= Math.max(MAX_DROPOUT_US, MAX_REFERENCE_AGE * Math.max(overUs, lowUs - highUs));
}

function isReturn(
  [, high, , earlier = 0]: RateSample,
  [, low, , fallen = 0]: RateSample,
  value: number,
  isLenient: boolean,
): boolean {
  const counted = low + fallen - (high + earlier);
  const isJump = low < high && value > (high + low) / 2 && value - low >= MIN_JUMP_RATIO * counted;
  const isNear = Math.abs(value - high) <= Math.abs(high) * DROPOUT_TOLERANCE;
  return isJump && (isNear || (isLenient && value > high && (low === 0 || value < 2 * high)));
}

/** Accumulates counter resets: any decrease is treated as a reset. */
function counterSample(before: RateSample | undefined, timeUs: number, value: number, isReset = false): RateSample {
  const [beforeUs, beforeValue, restartsUs = 0, fallen = 0] = before ?? [timeUs, value];
  return isReset || value < beforeValue
    ? [timeUs, value, restartsUs + timeUs - beforeUs, fallen + beforeValue - value]
    : [timeUs, value, restartsUs, fallen];
}
