/** Reads what core/records/consumption.ts computes from. A meter is a series, and those that were merged into it. */
import type { DetailedHour, MeterHour, MeterSpan } from '../../../core/records/consumption.ts';
import { MAX_DROPOUT_US } from '../../../core/records/meter-total.ts';
import type { Period } from '../../../core/records/voids.ts';
import { DAY_US, HOUR_US } from '../../../core/time/units.ts';
import { readSeriesBuckets } from './aggregate-series.ts';
import { rollupsSql } from './minutes.ts';
import {
  formatTimestamptz,
  intersectRanges,
  type Queryable,
  type TimeRange,
  type ViewedSeries,
} from './series-query.ts';
import { keptRollupsSql } from './voided-rollups.ts';

export type MeterSeries = readonly ViewedSeries<'kept'>[];

const SELECTION = ['s.device_id', 's.metric_id', '$4::timestamptz', '$5::timestamptz'] as const;
/** Which of the `hours` in a range are needed. */
const CHOICES = {
  before: 'WHERE max > 0 ORDER BY time DESC LIMIT 1',
  after: 'WHERE max > 0 ORDER BY time LIMIT 1',
  /** The range begins with a margin. A dropout that reaches past it starts at its highest hour, usually the last. */
  period: `WHERE time >= coalesce((SELECT time FROM hours WHERE time < $4::timestamptz + interval '${MAX_DROPOUT_US} microseconds'
                                   ORDER BY max DESC, time DESC LIMIT 1), '-infinity')`,
};
const SPAN_US = { readings: 1, quarters: HOUR_US / 4 };
/** More would block the embedded database for too long. */
const MAX_READINGS_PER_STATEMENT = 30_000;
/** Planning takes longer with every daily partition between a statement's first hour and its last. */
const MAX_STATEMENT_US = 7 * DAY_US;
/** Bounds the work for a value that keeps falling, and so is no counter. Its other hours are estimated. */
const MAX_SINGLE_READINGS = 300_000;

async function queryHours(
  database: Queryable,
  meters: readonly MeterSeries[],
  range: TimeRange,
  choice: keyof typeof CHOICES,
) {
  const series = meters.flat();
  if (series.length === 0) return meters.map((): MeterHour[] => []);
  const rollups = (series.some(({ voids }) => voids !== undefined) ? keptRollupsSql : rollupsSql)('hour', 0, SELECTION);
  const { rows } = await database.query<{ hours: [hour: number, min: number, max: number, count: number][] }>(
    `SELECT (WITH hours AS (SELECT time, min, max, numbers FROM ${rollups} r WHERE numbers > 0 AND time < s.to_at)
             SELECT coalesce(json_agg(ARRAY[date_part('epoch', time) / 3600, min, max, numbers]), '[]')
             FROM (SELECT * FROM hours ${CHOICES[choice]}) chosen) AS hours
     FROM unnest($1::text[], $2::smallint[], $3::timestamptz[]) WITH ORDINALITY AS s (device_id, metric_id, to_at, place)
     ORDER BY place`,
    [
      series.map(({ device }) => device),
      series.map(({ metricId }) => metricId),
      series.map(({ toUs = Infinity }) => formatTimestamptz(toUs)),
      formatTimestamptz(range.fromUs ?? -Infinity),
      formatTimestamptz(range.toUs ?? Infinity),
    ],
  );
  return meters.map(({ length }) =>
    rows
      .splice(0, length)
      .flatMap(({ hours }) => hours)
      .map(([hour, min, max, count]) => ({ fromUs: hour * HOUR_US, toUs: (hour + 1) * HOUR_US, min, max, count })),
  );
}

/** Sorts spans, and joins those of merged series that start at the same time. */
function inOrder<Span extends MeterHour>(spans: readonly Span[]): Span[] {
  const ordered: Span[] = [];
  for (const span of spans.toSorted((a, b) => a.fromUs - b.fromUs)) {
    const same = ordered.at(-1)?.fromUs === span.fromUs ? ordered.pop() : undefined;
    const { min, max, count } = span;
    ordered.push(
      same ? { ...span, min: Math.min(min, same.min), max: Math.max(max, same.max), count: count + same.count } : span,
    );
  }
  return ordered;
}

/** Each meter's hours in the period, and enough around it to see the ends of a gap or a dropout at either edge. */
export async function readMeterHours(
  database: Queryable,
  meters: readonly MeterSeries[],
  period: Period,
): Promise<MeterHour[][]> {
  const fromUs = period.fromUs - MAX_DROPOUT_US;
  const toUs = period.toUs + MAX_DROPOUT_US;
  const found = await queryHours(database, meters, { fromUs, toUs }, 'period');
  const extend = async (side: 'before' | 'after', range: TimeRange, isNeeded: (hours: MeterHour[]) => boolean) => {
    const needy = found.map((hours, index) => (isNeeded(hours) ? (meters[index] ?? []) : []));
    const nearest = await queryHours(database, needy, range, side);
    for (const [index, hours] of found.entries()) hours.push(...(nearest[index] ?? []));
  };
  const countsFrom = (hours: MeterHour[], atUs: number) => hours.some((hour) => hour.max > 0 && hour.toUs > atUs);
  const countsBefore = (hours: MeterHour[]) => hours.some((hour) => hour.max > 0 && hour.toUs <= period.fromUs);
  if (toUs < Date.now() * 1000) await extend('after', { fromUs: toUs }, (hours) => !countsFrom(hours, period.toUs));
  await extend('before', { toUs: fromUs }, (hours) => countsFrom(hours, period.fromUs) && !countsBefore(hours));
  return found.map(inOrder);
}

interface Request {
  readonly hour: DetailedHour;
  readonly series: MeterSeries;
}

/** Groups hours into statements. Leaves out an hour that is too large for one. */
function toBatches(requests: readonly Request[]): Request[][] {
  const batches: Request[][] = [];
  let count = 0;
  for (const request of requests.toSorted((a, b) => a.hour.fromUs - b.hour.fromUs)) {
    const { hour } = request;
    if (hour.count > MAX_READINGS_PER_STATEMENT) continue;
    const spanUs = hour.fromUs - (batches.at(-1)?.[0]?.hour.fromUs ?? -Infinity);
    count += hour.count;
    if (spanUs > MAX_STATEMENT_US || count > MAX_READINGS_PER_STATEMENT) {
      batches.push([]);
      count = hour.count;
    }
    batches.at(-1)?.push(request);
  }
  return batches;
}

/** Adds the parts that the hours need, as far as their readings are stored. @param planned the hours of each meter */
export async function readHourDetails(
  database: Queryable,
  meters: readonly MeterSeries[],
  planned: readonly (readonly DetailedHour[])[],
): Promise<DetailedHour[][]> {
  const parts = new Map<DetailedHour, readonly MeterSpan[]>();
  for (const needs of ['readings', 'quarters'] as const) {
    const widthUs = SPAN_US[needs];
    const requests = planned.flatMap((hours, index) => {
      let budget = needs === 'readings' ? MAX_SINGLE_READINGS : Infinity;
      const newestFirst = hours.filter((hour) => hour.needs === needs).reverse();
      return newestFirst.flatMap((hour) => ((budget -= hour.count) < 0 ? [] : { hour, series: meters[index] ?? [] }));
    });
    for (const batch of toBatches(requests)) {
      const ranges = batch.flatMap(({ hour, series }) =>
        series.map((each) => ({ ...each, ...intersectRanges(each, hour) })),
      );
      const buckets = await readSeriesBuckets(database, ranges, { originUs: 0, widthUs });
      for (const { hour, series } of batch) {
        const spans = buckets
          .splice(0, series.length)
          .flat()
          .map(({ index, ...values }) => ({ ...values, fromUs: index * widthUs, toUs: (index + 1) * widthUs }));
        if (spans.length > 0) parts.set(hour, inOrder(spans));
      }
    }
  }
  return planned.map((hours) => hours.map((hour) => (parts.has(hour) ? { ...hour, parts: parts.get(hour) } : hour)));
}
