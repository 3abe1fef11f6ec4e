import type { ReportDay, ReportDevice, ReportMetric } from '../../../contracts/api/records.ts';
import { sideOfBand } from '../../../core/detection/rules/allowed-band.ts';
import { addOffset, type OffsetPeriod } from '../../../core/records/calibration.ts';
import { probesOfExcursion } from '../../../core/records/excursion-mkt.ts';
import { kineticScaleOf } from '../../../core/records/kinetic-temperature.ts';
import type { LocalDay } from '../../../core/records/period.ts';
import { MINUTE_MS } from '../../../core/time/units.ts';
import { hasBounds, type LimitPeriod } from './limit-history.ts';

const CHART_STEPS_MINUTES = [5, 15, 30, 60, 180, 360, 720];
const MAX_CHART_STEPS = 400;
/**
 * A reading that holds for longer is divided between the days that it spans. A logger's usual readings count on their
 * own day: dividing them would hardly move a mean, but would flag every stored review as changed.
 */
const MAX_UNDIVIDED_MINUTES = 15;

export interface Probe extends Pick<ReportMetric, 'unit'>, Pick<ReportDevice, 'excursions'> {
  readonly limits: readonly LimitPeriod[];
  readonly name: string;
  readonly offsets: readonly OffsetPeriod[];
}

/** Rollups of `minutes` each, ascending. A mean is null if the sum overflowed. */
export interface Rollups extends Readonly<Record<'counts' | 'lows' | 'highs', readonly number[]>> {
  readonly minutes: number;
  /** Unix minutes. */
  readonly starts: readonly number[];
  readonly means: readonly (number | null)[];
}

export interface WeightedRollups extends Rollups {
  /** The minutes for which each one counts. */
  readonly weights: readonly number[];
}

/** In Unix minutes, without an end if `to` is null. */
const spanOf = (from: string, to: string | null) => ({
  start: Math.floor(Date.parse(from) / MINUTE_MS),
  end: to === null ? Infinity : Math.floor(Date.parse(to) / MINUTE_MS),
});

const inForceAt = <T extends ReturnType<typeof spanOf>>(spans: readonly T[], minute: number): T | undefined =>
  spans.find(({ start, end }) => start <= minute && minute < end);

/** Adds up the corrected values of one probe by day, and by step of its chart. */
export class SeriesTotals {
  readonly chart: NonNullable<ReportMetric['chart']>;
  minutesWithoutAlert = 0;
  readonly #days;
  readonly #offsets;
  readonly #limits;
  readonly #exemptions;
  readonly #excursions;
  readonly #kinetic;
  readonly #period;
  #day = 0;
  /** The value at which the latest rollup ended. */
  #last = NaN;

  constructor(probe: Probe, days: readonly LocalDay[], toMs: number) {
    this.#days = days.map((day) => ({
      date: day.date,
      end: day.toMs / MINUTE_MS,
      readings: 0,
      min: Infinity,
      max: -Infinity,
      weight: 0,
      weightedSum: 0,
      weightedRate: 0,
      outside: 0,
      hasLimits: false,
      digestedS: null as number | null,
    }));
    this.#offsets = probe.offsets.map((each) => ({ ...each, ...spanOf(each.in_force_from, each.ended_at) }));
    this.#limits = probe.limits.filter(hasBounds).map((band) => ({
      ...band,
      ...spanOf(band.from, Date.parse(band.to) < toMs ? band.to : null),
    }));
    this.#exemptions = probe.limits
      .filter(({ exempt }) => exempt)
      .map(({ from, to }) => ({ ...spanOf(from, to), end: Math.ceil(Date.parse(to) / MINUTE_MS) }));
    this.#excursions = probe.excursions
      .filter((each) => each.measure === 'value' && probesOfExcursion(each).includes(probe.name))
      .map((each) => spanOf(each.started_at, each.ended_at ?? each.cancelled_at));
    this.#kinetic = kineticScaleOf(probe.unit);
    this.#period = { start: (days[0]?.fromMs ?? toMs) / MINUTE_MS, end: Math.ceil(toMs / MINUTE_MS) };
    const minutes = this.#period.end - this.#period.start;
    const step = CHART_STEPS_MINUTES.find((each) => minutes / each <= MAX_CHART_STEPS) ?? 1440;
    this.chart = { step_s: step * 60, ranges: Array.from({ length: Math.ceil(minutes / step) }, () => null) };
  }

  /** Rollups from before the period count only for as long as they hold within it. */
  add({ minutes, starts, counts, means, lows, highs, weights }: WeightedRollups): void {
    for (const [index, start] of starts.entries()) {
      while (start >= (this.#days[this.#day]?.end ?? Infinity)) this.#day += 1;
      const day = this.#days[this.#day];
      if (day === undefined) return;
      const offset = inForceAt(this.#offsets, start)?.offset ?? 0;
      const mean = addOffset(means[index] ?? NaN, offset);
      const low = addOffset(lows[index] ?? NaN, offset);
      const high = addOffset(highs[index] ?? NaN, offset);
      const weight = weights[index] ?? 0;
      // Rollups lack the order of their readings. Assume that a minute's value moved away from the one before.
      const moved = Math.abs(high - this.#last) > Math.abs(low - this.#last) ? high : low;
      this.#last = minutes > 1 || Number.isNaN(this.#last) ? mean : moved;
      const from = Math.max(start, this.#period.start);
      const heldTo = Math.min(start + weight, this.#period.end);
      const isDivided = minutes === 1 && weight > MAX_UNDIVIDED_MINUTES;
      if (start === from) {
        day.readings += counts[index] ?? 0;
        day.min = Math.min(day.min, low);
        day.max = Math.max(day.max, high);
        if (!isDivided) this.#weigh(day, mean, weight);
      } else if (heldTo <= from) continue;
      if (isDivided) this.#weighByDay(from, heldTo, mean);
      this.#plot(from, heldTo, low, high);
      const band = inForceAt(this.#limits, from) ?? null;
      day.hasLimits ||= band?.exempt === false;
      if (band !== null) day.digestedS ??= 0;
      if ((sideOfBand(low, band) ?? sideOfBand(high, band)) === undefined) continue;
      this.#countOutside(from, sideOfBand(this.#last, band) === undefined ? Math.min(start + minutes, heldTo) : heldTo);
    }
  }

  /** @param prefix of the dates to include: a day, a month, or empty for all */
  summarise(prefix: string): Omit<ReportDay, 'date' | 'coverage' | 'approximate'> {
    const one = this.#days.find(({ date }) => date === prefix);
    const days = one === undefined ? this.#days.filter(({ date }) => date.startsWith(prefix)) : [one];
    const sum = (field: 'readings' | 'weight' | 'weightedSum' | 'weightedRate' | 'outside'): number =>
      days.reduce((total, day) => total + day[field], 0);
    const finite = (value = NaN): number | null => (Number.isFinite(value) ? value : null);
    const outsideS = sum('outside') > 0 || days.some(({ hasLimits }) => hasLimits) ? sum('outside') * 60 : null;
    const digestedS = one?.digestedS ?? null;
    return {
      readings: sum('readings'),
      min: finite(Math.min(...days.map(({ min }) => min))),
      max: finite(Math.max(...days.map(({ max }) => max))),
      mean: finite(sum('weightedSum') / sum('weight')),
      mkt: finite(this.#kinetic?.temperatureAt(sum('weightedRate') / sum('weight'))),
      out_of_range_s: outsideS,
      ...(digestedS !== null && digestedS !== outsideS && { digest_out_of_range_s: digestedS }),
    };
  }

  #weigh(day: Record<'weight' | 'weightedSum' | 'weightedRate', number>, value: number, minutes: number): void {
    day.weight += minutes;
    day.weightedSum += value * minutes;
    day.weightedRate += (this.#kinetic?.rateAt(value) ?? NaN) * minutes;
  }

  #weighByDay(start: number, end: number, value: number): void {
    for (let from = start, index = this.#day; from < end; index += 1) {
      const day = this.#days[index];
      if (day === undefined) return;
      day.min = Math.min(day.min, value);
      day.max = Math.max(day.max, value);
      this.#weigh(day, value, Math.min(end, day.end) - from);
      from = day.end;
    }
  }

  #plot(start: number, end: number, low: number, high: number): void {
    const { ranges, step_s: stepS } = this.chart;
    const last = ((end - this.#period.start) * 60) / stepS;
    for (let step = Math.floor(((start - this.#period.start) * 60) / stepS); step < last; step += 1) {
      const range = (ranges[step] ??= [low, high]);
      range[0] = Math.min(range[0] ?? low, low);
      range[1] = Math.max(range[1] ?? high, high);
    }
  }

  /** A value that is held past midnight counts on both days. */
  #countOutside(start: number, end: number): void {
    const overlapping = this.#excursions.filter((each) => each.start < end && each.end >= start);
    for (let minute = start, index = this.#day; minute < end; minute += 1) {
      if (minute >= (this.#days[index]?.end ?? Infinity)) index += 1;
      const day = this.#days[index];
      if (day !== undefined) day.digestedS = (day.digestedS ?? 0) + 60;
      if (inForceAt(this.#exemptions, minute) !== undefined) continue;
      if (day !== undefined) day.outside += 1;
      if (!overlapping.some((each) => each.start <= minute && minute <= each.end)) this.minutesWithoutAlert += 1;
    }
  }
}
