import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import type { Pool } from 'pg';
import type { ReportDay, ReportMetric, ReportQuery } from '../../../contracts/api/records.ts';
import type { ReadingVoid } from '../../../contracts/api/voids.ts';
import { mktWindowOf, mktWithin, probesOfExcursion } from '../../../core/records/excursion-mkt.ts';
import { configuredGapMinutes, holdReadings, joinGaps, toIsoRange } from '../../../core/records/held-readings.ts';
import { kineticScaleOf } from '../../../core/records/kinetic-temperature.ts';
import type { LocalDay } from '../../../core/records/period.ts';
import { HOUR_MS, MINUTE_MS } from '../../../core/time/units.ts';
import type { SeriesAs } from '../../../platform/postgres/readings/read-series.ts';
import { rollupsSql } from '../../../platform/postgres/readings/minutes.ts';
import { loadTimeline } from './load-timeline.ts';
import type { ReportPeriod } from './report-period.ts';
import type { RecordDevice } from './select-series.ts';
import { SeriesTotals, type Probe } from './series-totals.ts';
import { VoidFigures } from './void-figures.ts';

/** The time before a period that is read too, for the value that holds at its start and for the sensor's interval. */
const LEAD_IN_MS = 48 * HOUR_MS;

/** Summarises one series by local day, and sets `mkt_24h` of its excursions, which includes voided readings. */
export async function summariseSeries(
  database: Pool,
  series: SeriesAs<'stored'> & Probe & Pick<ReportMetric, 'continued_as'>,
  voids: readonly ReadingVoid[],
  period: ReportPeriod,
  query: Pick<ReportQuery, 'gap_minutes' | 'chart'>,
  device: Pick<RecordDevice, 'retired_at' | 'report_interval_s'> & { readonly firstMs: number },
): Promise<Omit<ReportMetric, 'watched' | 'band' | 'limits' | 'calibrations'>> {
  const { days, fromMs, toMs, retention: limits } = period;
  const load = (from: number, to: number) => loadTimeline(database, series, from, to, limits.minutes);
  const leadInMs = Math.min(fromMs, Math.max(fromMs - LEAD_IN_MS, limits.minutes));
  const { batches, timeline } = await load(leadInMs, toMs);
  const retainedFromMs = Math.min(limits.minutes, limits.hours);
  // An hour that straddles the start of the period was not read, so nothing is known about it.
  const knownFromMs = Math.max(
    retainedFromMs,
    fromMs < limits.minutes ? Math.ceil(fromMs / HOUR_MS) * HOUR_MS : fromMs,
  );
  // No readings are missing before a device was in service or after it was retired, or after another metric took over.
  const { firstMs } = device;
  const endMs = series.continued_as === undefined ? (device.retired_at?.getTime() ?? Infinity) : firstMs;
  const lastMs = Math.max(endMs, (timeline.ends.at(-1) ?? -Infinity) * MINUTE_MS);
  const toMinute = (ms: number): number => Math.floor(ms / MINUTE_MS);
  const expected = [toMinute(Math.max(knownFromMs, firstMs)), toMinute(Math.min(toMs, lastMs))] as const;
  const fixedGap = query.gap_minutes ?? configuredGapMinutes(device.report_interval_s);
  const held = holdReadings(timeline, expected, fixedGap);
  const totals = new SeriesTotals(series, days, toMs);
  const voided = new VoidFigures(series, voids, period);
  let added = 0;
  for (const batch of batches) {
    // The same process delivers alerts to the console.
    await yieldToEventLoop();
    totals.add(voided.takeFrom({ ...batch, weights: held.weights.slice(added, added + batch.starts.length) }));
    added += batch.starts.length;
  }
  const gaps =
    voided.gaps.length === 0
      ? held.gaps
      : joinGaps([...held.gaps, ...voided.gaps], [expected[0], Math.ceil(toMs / MINUTE_MS)]);
  const scale = kineticScaleOf(series.unit);
  for (const excursion of series.excursions) {
    if (!scale || probesOfExcursion(excursion)[0] !== series.name || excursion.measure !== 'value') continue;
    await yieldToEventLoop();
    const window = mktWindowOf(excursion, Date.now());
    const [from, to] = window;
    let source = held;
    if (from < (timeline.starts[0] ?? to) || to > (timeline.ends.at(-1) ?? from)) {
      // The days around the window show how long its first and last readings hold.
      const around = await load((from - 1440) * MINUTE_MS, (to + 1440) * MINUTE_MS);
      source = holdReadings(around.timeline, window, fixedGap);
    }
    excursion.mkt_24h = { ...mktWithin(window, source, series.offsets, scale), ...toIsoRange(window) };
  }
  const describeDay = (day: LocalDay): ReportDay => {
    const summary = totals.summarise(day.date);
    const hasGap = gaps.some(([from, to]) => from * MINUTE_MS < day.toMs && to * MINUTE_MS > day.fromMs);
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
  const listed = days.filter((day) => (day.toMs > firstMs || day.fromMs < retainedFromMs) && day.fromMs < lastMs);
  const months = new Set(listed.map(({ date }) => date.slice(0, 7)));
  return {
    metric: series.name,
    unit: series.unit,
    ...totals.summarise(''),
    out_of_range_without_alert_s: totals.minutesWithoutAlert * 60,
    ...(query.chart === true && { chart: totals.chart }),
    months: Array.from(months, (month) => ({ month, ...totals.summarise(month) })),
    days: listed.map(describeDay),
    gap_minutes: held.gapMinutes,
    gaps: gaps.map(toIsoRange),
    voids: voided.list(),
  };
}

/** When the device was added, or its first reading if that is older. Exact only if it is later than `fromMs`. */
export async function findServiceStartMs(database: Pool, device: RecordDevice, fromMs: number): Promise<number> {
  const createdMs = device.created_at.getTime();
  if (createdMs <= fromMs) return createdMs;
  const firstOf = async (unit: 'minute' | 'hour', beforeMs: number): Promise<number> => {
    const { rows } = await database.query<{ first: Date | null }>(
      `SELECT min(oldest.time) AS first FROM metrics m CROSS JOIN LATERAL (
         SELECT time FROM ${rollupsSql(unit, -Infinity, ['m.device_id', 'm.metric_id', "'-infinity'", '$2'])} r
         ORDER BY time LIMIT 1) oldest
       WHERE m.device_id = $1`,
      [device.id, new Date(beforeMs)],
    );
    return rows[0]?.first?.getTime() ?? createdMs;
  };
  const hourMs = await firstOf('hour', createdMs);
  const minuteMs = await firstOf('minute', Math.min(createdMs, hourMs + HOUR_MS));
  // An earlier hour is one whose minutes have expired.
  return hourMs + HOUR_MS <= minuteMs ? hourMs : minuteMs;
}
