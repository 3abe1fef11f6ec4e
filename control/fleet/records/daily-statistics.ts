import type { Pool } from 'pg';
import type { ReportDay, ReportMetric } from '../../../contracts/api/records.ts';
import { chooseGapMinutes, findGaps, type MinuteRange } from '../../../core/records/gaps.ts';
import type { LocalDay } from '../../../core/records/period.ts';
import { timeWeightsOf } from '../../../core/records/time-weights.ts';
import type { NamedSeries } from '../../../platform/postgres/readings/read-series.ts';
import { runThrottled } from '../../alerting/backtest/database-budget.ts';
import type { RetentionLimits } from './retention-limits.ts';
import { budgetOf } from './select-series.ts';

const MINUTE_MS = 60_000;
const HOUR_MS = 3_600_000;
/** At most about 6,000 rows per statement. */
const WINDOW_MS = { minute: 96 * HOUR_MS, hour: 5760 * HOUR_MS };

export interface ReportPeriod {
  readonly days: readonly LocalDay[];
  readonly fromMs: number;
  /** End of the last day, or now if that is earlier. */
  readonly toMs: number;
  readonly limits: RetentionLimits;
}

interface Totals {
  readonly readings: number;
  /** Sum of each rollup's mean times its weight; NaN if a rollup has no sum. */
  readonly weightedSum: number;
  readonly weight: number;
  readonly min: number;
  readonly max: number;
}

interface DayRow extends Omit<Totals, 'weightedSum' | 'weight'> {
  /** Index into the period's days. */
  readonly day: number;
  /** Start of each rollup, in Unix minutes. */
  readonly starts: readonly number[];
  /** Mean of each rollup. */
  readonly means: readonly (number | null)[];
}

/**
 * Summarises one series by local day. Minute rollups are exact in every time zone and do not need the raw readings;
 * hour rollups take over where they have expired.
 */
export async function summariseSeries(
  database: Pool,
  series: NamedSeries,
  period: ReportPeriod,
  gapRule: { readonly minutes: number | undefined; readonly reportIntervalS: number | null },
  service: { readonly addedMs: number; readonly retiredMs: number },
): Promise<Omit<ReportMetric, 'watched' | 'band'>> {
  const { days, fromMs, toMs, limits } = period;
  const rows: DayRow[] = [];
  const covered: MinuteRange[] = [];
  for (const [unit, minutes, startMs, endMs] of [
    ['hour', 60, fromMs, Math.min(toMs, limits.minutes)],
    ['minute', 1, Math.max(fromMs, limits.minutes), toMs],
  ] as const) {
    for (let ms = startMs; ms < endMs; ms += WINDOW_MS[unit]) {
      const window = [ms, Math.min(endMs, ms + WINDOW_MS[unit])] as const;
      for (const row of await runThrottled(budgetOf(database), () => loadDays(database, series, unit, days, window))) {
        rows.push(row);
        for (const start of row.starts) covered.push([start, start + minutes]);
      }
    }
  }
  const retainedFromMs = Math.min(limits.minutes, limits.hours);
  const gapMinutes = gapRule.minutes ?? chooseGapMinutes(covered, gapRule.reportIntervalS);
  const totals = weigh(rows, timeWeightsOf(covered, gapMinutes));
  // An hour that straddles the start of the period was not read, so nothing is known about it.
  const knownFromMs = Math.max(
    retainedFromMs,
    fromMs < limits.minutes ? Math.ceil(fromMs / HOUR_MS) * HOUR_MS : fromMs,
  );
  // No readings are missing before a device was added or after it was retired. It may upload older ones, though.
  const firstMs = Math.min(service.addedMs, (covered[0]?.[0] ?? Infinity) * MINUTE_MS);
  const lastMs = Math.max(service.retiredMs, (covered.at(-1)?.[1] ?? -Infinity) * MINUTE_MS);
  const toMinute = (ms: number): number => Math.floor(ms / MINUTE_MS);
  const expected = [toMinute(Math.max(knownFromMs, firstMs)), toMinute(Math.min(toMs, lastMs))] as const;
  const gaps = findGaps(covered, expected, gapMinutes).map(([from, to]) => [from * MINUTE_MS, to * MINUTE_MS] as const);
  const describeDay = (day: LocalDay, index: number): ReportDay => {
    const summary = summarise(totals.filter((row) => row.day === index));
    const hasGap = gaps.some(([from, to]) => from < day.toMs && to > day.fromMs);
    const isExpired = day.fromMs < retainedFromMs;
    const withReadings = hasGap || isExpired || day.toMs > toMs ? 'partial' : 'complete';
    const withoutReadings = isExpired ? 'expired' : 'none';
    const isOffHour = day.fromMs % HOUR_MS !== 0 || day.toMs % HOUR_MS !== 0;
    return {
      date: day.date,
      coverage: summary.readings > 0 ? withReadings : withoutReadings,
      ...summary,
      approximate: isOffHour && day.fromMs < limits.minutes && summary.readings > 0,
    };
  };
  return {
    ...{ metric: series.name, unit: series.unit, ...summarise(totals) },
    days: days.flatMap((day, index) =>
      (day.toMs > firstMs || day.fromMs < retainedFromMs) && day.fromMs < lastMs ? describeDay(day, index) : [],
    ),
    gap_minutes: gapMinutes,
    gaps: gaps.map(([from, to]) => ({ from: new Date(from).toISOString(), to: new Date(to).toISOString() })),
  };
}

async function loadDays(
  database: Pool,
  { device, metricId }: NamedSeries,
  unit: 'minute' | 'hour',
  days: readonly LocalDay[],
  window: readonly [fromMs: number, toMs: number],
): Promise<readonly DayRow[]> {
  const { rows } = await database.query<DayRow>(
    `SELECT width_bucket(minute, $3::integer[]) - 1 AS day, sum(numbers)::float8 AS readings, min(min), max(max),
       json_agg(minute ORDER BY minute) AS starts, json_agg(sum / numbers ORDER BY minute) AS means
     FROM (SELECT (date_part('epoch', time) / 60)::integer AS minute, numbers, sum, min, max FROM readings_${unit}
           WHERE device_id = $1 AND metric_id = $2 AND time >= $4 AND time < $5 AND numbers > 0) rollups
     GROUP BY 1 ORDER BY 1`,
    [device, metricId, days.map(({ fromMs }) => fromMs / MINUTE_MS), ...window.map((ms) => new Date(ms).toISOString())],
  );
  return rows;
}

/** @param weights one per rollup, in the order of `rows` */
function weigh(rows: readonly DayRow[], weights: readonly number[]): (DayRow & Totals)[] {
  let next = 0;
  return rows.map((row) => {
    let [weightedSum, weight] = [0, 0];
    for (const mean of row.means) {
      const minutes = weights[next++] ?? 0;
      weightedSum += (mean ?? NaN) * minutes;
      weight += minutes;
    }
    return { ...row, weightedSum, weight };
  });
}

function summarise(parts: readonly Totals[]): Pick<ReportDay, 'readings' | 'min' | 'max' | 'mean'> {
  if (parts.length === 0) return { readings: 0, min: null, max: null, mean: null };
  const readings = parts.reduce((total, part) => total + part.readings, 0);
  const weight = parts.reduce((total, part) => total + part.weight, 0);
  const mean = parts.reduce((total, part) => total + part.weightedSum, 0) / weight;
  return {
    readings,
    min: Math.min(...parts.map(({ min }) => min)),
    max: Math.max(...parts.map(({ max }) => max)),
    mean: Number.isFinite(mean) ? mean : null,
  };
}
