/**
 * Computes a meter's consumption from its hourly rollups. In a regular hour the counter only rises, so its minimum and
 * maximum are its first and last reading. Other hours need details.
 *
 * A step between two readings counts at the later one. If a whole UTC hour passes in between, the step is spread evenly
 * from that hour to the end of the later reading's. Neither depends on the periods asked for, so hours add up to days.
 */
import type { RateSample } from '../detection/kinds/rate-samples.ts';
import { HOUR_US } from '../time/units.ts';
import { isSkipped, toMeterSamples, totalOf, withRestarts, type MeterReading, type Restart } from './meter-total.ts';
import type { Period } from './voids.ts';

/** The lowest and highest reading of a time span. */
export interface MeterSpan extends Period {
  readonly min: number;
  readonly max: number;
}

export interface MeterHour extends MeterSpan {
  readonly count: number;
}

/** `readings` if the counter may have fallen or been changed, and `quarters` if a period starts within the hour. */
export type HourDetail = 'readings' | 'quarters' | undefined;

export interface DetailedHour extends MeterHour {
  readonly needs: HourDetail;
  /** What it needs, in time order. A reading is a span of one microsecond. Undefined if that is no longer stored. */
  readonly parts?: readonly MeterSpan[] | undefined;
}

export interface PeriodConsumption extends Period {
  /** Null if it is before the first reading, or after the last. */
  readonly amount: number | null;
  readonly isEstimated: boolean;
}

/** A double has 15 significant digits, and a difference of two totals is less exact than either. */
const EXACT_DIGITS = 14;
const MAX_DECIMALS = 20;

export const startOfHourUs = (timeUs: number): number => Math.floor(timeUs / HOUR_US) * HOUR_US;

const touches = ({ from_us: fromUs, to_us: toUs }: Restart, hour: Period): boolean =>
  fromUs < hour.toUs && hour.fromUs <= toUs;

/** @param boundsUs of the periods: the start of each, and the end of the last */
export function planDetails(
  hours: readonly MeterHour[],
  restarts: readonly Restart[],
  boundsUs: readonly number[],
): readonly DetailedHour[] {
  const split = new Set(boundsUs.filter((atUs) => atUs % HOUR_US !== 0).map(startOfHourUs));
  const needsOf = (hour: MeterHour, index: number): HourDetail => {
    const { fromUs, toUs, min, max } = hour;
    const before = hours[index - 1];
    const hasFallen = min < (before?.max ?? min) || (hours[index + 1]?.min ?? max) < max;
    // Nothing shows a reset within a meter's first hour, or within one that starts near zero.
    const isFirst = before === undefined && toUs > (boundsUs[0] ?? 0);
    const mayHideReset = min < max && (isFirst || max - min > Math.abs(min));
    if (hasFallen || mayHideReset || restarts.some((restart) => touches(restart, hour))) return 'readings';
    return split.has(fromUs) && max !== before?.max ? 'quarters' : undefined;
  };
  return hours.map((hour, index) => ({ ...hour, needs: needsOf(hour, index) }));
}

const lacksDetails = ({ needs, parts }: DetailedHour): boolean => needs !== undefined && parts === undefined;

/** The readings that stand for an hour. */
function readingsOf(hour: DetailedHour, before: MeterHour | undefined, after: MeterHour | undefined): MeterReading[] {
  const { fromUs, toUs, min, max, needs, parts } = hour;
  if (parts === undefined) {
    const endsLow = before !== undefined && min < before.max && before.max <= max && (after?.min ?? max) < max;
    return [
      { timeUs: fromUs, value: endsLow ? max : min },
      { timeUs: toUs - 1, value: endsLow ? min : max },
    ];
  }
  if (needs === 'readings') return parts.map((part) => ({ timeUs: part.fromUs, value: part.max }));
  // Only rises count, so that an hour has the same total whether or not it is split.
  let highest = min;
  const ends = parts.map((part) => ({ timeUs: part.toUs - 1, value: (highest = Math.max(highest, part.max)) }));
  return [{ timeUs: parts[0]?.fromUs ?? fromUs, value: min }, ...ends];
}

/** The time in which the step between two samples counts. */
function spanOfStep([beforeUs]: RateSample, [timeUs]: RateSample, isVague: boolean, nowUs: number): Period {
  const hourUs = startOfHourUs(timeUs);
  const gapUs = startOfHourUs(beforeUs) + HOUR_US;
  if (gapUs >= hourUs && !isVague) return { fromUs: timeUs, toUs: timeUs + 1 };
  return { fromUs: Math.min(gapUs, hourUs), toUs: Math.min(hourUs + HOUR_US, Math.max(nowUs, hourUs + 1)) };
}

/** @param boundsUs of the periods: the start of each, and the end of the last */
export function computeConsumption(
  hours: readonly DetailedHour[],
  restarts: readonly Restart[],
  boundsUs: readonly number[],
  nowUs: number,
): { readonly periods: readonly PeriodConsumption[]; readonly whole: Omit<PeriodConsumption, keyof Period> } {
  const vague = hours.filter(lacksDetails);
  const vagueStarts = new Set(vague.map(({ fromUs }) => fromUs));
  // Without its readings, the change of meter may be at any step of the hour.
  const widened = restarts.flatMap((restart) =>
    vague.flatMap((hour) => (touches(restart, hour) ? { ...restart, from_us: hour.fromUs, to_us: hour.toUs } : [])),
  );
  const readings = hours.flatMap((hour, index) => readingsOf(hour, hours[index - 1], hours[index + 1]));
  const samples = withRestarts(toMeterSamples(readings).samples, [...restarts, ...widened]);
  const steps = samples.map((sample, index) => {
    const before = samples[index - 1] ?? sample;
    const isVague = vagueStarts.has(startOfHourUs(sample[0]));
    const { fromUs, toUs } = spanOfStep(before, sample, isVague, nowUs);
    const isUnknown = isVague || (toUs - fromUs > 1 && isSkipped(before, sample) && sample[1] !== before[1]);
    return { fromUs, toUs, amount: totalOf(sample) - totalOf(before), isUnknown };
  });
  const largest = hours.reduce((size, { min, max }) => Math.max(size, -min, max), 1);
  const decimals = Math.min(MAX_DECIMALS, Math.max(0, EXACT_DIGITS - 1 - Math.floor(Math.log10(largest))));
  const periods = sumSteps(steps, boundsUs, decimals);
  const [whole] = sumSteps(steps, [boundsUs[0] ?? 0, boundsUs.at(-1) ?? 0], decimals);
  return { periods, whole: { amount: whole?.amount ?? null, isEstimated: whole?.isEstimated ?? false } };
}

interface Step extends Period {
  readonly amount: number;
  /** Its amount, or its time, is only the best that the stored data allows. */
  readonly isUnknown: boolean;
}

/** @param steps ordered by their starts */
function sumSteps(steps: readonly Step[], boundsUs: readonly number[], decimals: number): PeriodConsumption[] {
  const periods = boundsUs.slice(1).map((toUs, index) => {
    return { fromUs: boundsUs[index] ?? toUs, toUs, amount: null as number | null, isEstimated: false };
  });
  let first = 0;
  for (const { fromUs, toUs, amount, isUnknown } of steps) {
    while ((periods[first]?.toUs ?? Infinity) <= fromUs) first += 1;
    for (let index = first; ; index += 1) {
      const period = periods[index];
      if (period === undefined || period.fromUs >= toUs) break;
      const share = (Math.min(toUs, period.toUs) - Math.max(fromUs, period.fromUs)) / (toUs - fromUs);
      period.amount = (period.amount ?? 0) + amount * share;
      period.isEstimated ||= isUnknown || (share < 1 && amount > 0);
    }
  }
  return periods.map(({ amount, ...period }) => ({ ...period, amount: amount && Number(amount.toFixed(decimals)) }));
}
