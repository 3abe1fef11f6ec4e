/**
 * Measures an excursion in the stored readings. Nothing here depends on a worker's memory, so the result is the same
 * after a restart and for alerts of earlier releases.
 */
import { excess } from '../../../core/alerts/limit-side.ts';
import { evaluateRate, type RateState } from '../../../core/detection/kinds/rate.ts';
import { deviceRuleSchema } from '../../../core/detection/rules/rule.ts';
import { converterBetween } from '../../../core/telemetry/unit-conversion.ts';
import { ignoringUnknownFields } from '../../../core/unknown-fields.ts';
import { readExtremeReading } from '../../../platform/postgres/readings/extreme-reading.ts';
import type { LoadedSeries } from '../../../platform/postgres/readings/load-windows.ts';
import { readSeries, listSeries, type SeriesAs } from '../../../platform/postgres/readings/read-series.ts';
import { readLatestValues, readValues } from '../../../platform/postgres/readings/read-values.ts';
import type { Queryable } from '../../../platform/postgres/readings/series-query.ts';
import {
  SELECT_ALERT_SQL,
  takenOverAlertSql,
  type MeasuredExcursion,
  type StoredAlert,
} from '../alerts/stored-alert.ts';
import {
  directionOf,
  outlineExcursion,
  recordedStartMs,
  worstPeakOf,
  type ExcursionOutline,
  type ExcursionSource,
} from './excursion.ts';
import { findPrecedingReading, MIN_LONG_GAP_MS } from './preceding-reading.ts';
import { findPreviousEndsMs } from './previous-ends.ts';
import { loadSeriesAs } from '../../fleet/readings/series-views.ts';
import { loadRestarts } from '../../fleet/meters/restarts.ts';

type Peak = MeasuredExcursion['peak'];

/** What `preloadExcursions` has read for one alert. */
export interface PreloadedExcursion {
  /** The series of `metricNamesOf`, with their offsets and windows. */
  readonly series: readonly LoadedSeries[];
  readonly previousEndMs: number | undefined;
}

/** Page sizes of the search for a crossing, which is nearly always on the first page. */
const RUN_PAGES = [16, 1000, 10_000];
/** A rate has no rollups, so its peak is left out if it takes more readings than this. */
const MAX_RATE_READINGS = 20_000;

const toUs = (ms: number): number => Math.round(ms * 1000);

const excessOf = ({ condition }: ExcursionOutline, value: number): number => excess(directionOf(condition), value);

/**
 * Returns undefined if readings add nothing to this kind of alert, or if the alert's own readings are not stored:
 * either not yet, or no longer.
 */
export async function measureExcursion(
  database: Queryable,
  alert: ExcursionSource,
  preloaded?: PreloadedExcursion,
): Promise<MeasuredExcursion | undefined> {
  const outline = outlineExcursion(alert);
  if (!isMeasurable(outline)) return undefined;
  const all =
    preloaded?.series ??
    (await loadSeriesAs(database, await listSeries(database, [alert.subject], metricNamesOf(outline)), 'calibrated'));
  const series = all.find(({ name }) => name === outline.metric);
  if (series === undefined) return undefined;
  const evidence = alert.evidence.readings.at(-1);
  const evidenceSeries = all.find(({ name }) => name === evidence?.metric) ?? series;
  const known = alert.excursion ?? undefined;
  const at = (key: SeriesAs<'calibrated'>, timeUs = 0) => ({ ...key, fromUs: timeUs, toUs: timeUs + 1 });
  const [first, newest] = await readLatestValues(database, [
    at(series, outline.raise.readings.at(-1)?.time_us),
    at(evidenceSeries, evidence?.time_us),
  ]);
  if (newest === undefined || (first === undefined && known === undefined)) return undefined;

  const converter = converterBetween(series.unit ?? '', outline.raise.unit ?? series.unit ?? '');
  const convert = converter?.convert ?? ((value: number): number => value);
  const isValue = outline.measure === 'value';
  const isBoolean = isValue && typeof newest.value === 'boolean';
  const isPast = (value: number, limit: number): boolean =>
    excessOf(outline, convert(value)) > excessOf(outline, limit);
  const inheritedMs = await findInheritedStartMs(database, alert, outline);
  let startedMs = Math.min(inheritedMs ?? known?.started_ms ?? outline.startedMs, recordedStartMs(outline));
  // Repeated for every measurement, because a backlog can arrive after the reading that raised the alert.
  if (isValue && first !== undefined && inheritedMs === undefined) {
    const fromMs =
      preloaded?.previousEndMs ?? (await findPreviousEndsMs(database, [{ alert, outline }]))[0] ?? -Infinity;
    const run = await findRun(database, series, fromMs, outline.startedMs, (value) => isPast(value, outline.threshold));
    // Retention may have deleted the first readings of a run that was measured before.
    startedMs = run.isComplete ? run.startMs : Math.min(startedMs, run.startMs);
  }
  let { endedMs } = outline;
  const hasRecovery = isValue && !outline.isEndedByRuleChange;
  // An edit may have tightened the limits, so that the original ones would end the excursion too early.
  const isEdited = alert.evidence.rule_version !== outline.raise.rule_version;
  const recovery = isEdited ? undefined : outline.recoveryThreshold;
  // A backlog may show a recovery before the live reading that resolved the alert.
  if (
    endedMs !== null &&
    hasRecovery &&
    recovery !== undefined &&
    (outline.isClearDelayed || outline.metrics.length === 1)
  ) {
    const { oppositeRecoveryThreshold: opposite } = outline;
    const hasRecovered = (value: number): boolean =>
      !isPast(value, recovery) &&
      (opposite === undefined || excessOf(outline, convert(value)) >= excessOf(outline, opposite));
    endedMs = (await findRun(database, evidenceSeries, startedMs, endedMs, hasRecovered)).startMs;
  }
  const range = { fromUs: toUs(startedMs), toUs: toUs((isValue ? endedMs : null) ?? alert.ended_ms ?? Infinity) + 1 };
  const alike = all.filter(({ unit }) => unit === series.unit);
  const peaks: Peak[] = [known?.peak ?? null];
  // A reading from before the start still held then.
  if (isValue && !isBoolean && first !== undefined && first.timeUs < range.fromUs)
    peaks.push({ metric: series.name, value: convert(Number(first.value)), at_ms: startedMs });
  for (const each of isBoolean ? [] : alike) {
    if (isValue) {
      const found = await readExtremeReading(database, each, range, (value) => excessOf(outline, convert(value)));
      if (found) peaks.push({ metric: each.name, value: convert(found.value), at_ms: found.timeUs / 1000 });
    } else peaks.push(await findPeakRate(database, alert, outline, { ...each, ...range }, convert));
  }
  // Contacts usually report only changes, so their silence is no gap.
  const endedAfterMs =
    hasRecovery && !isBoolean && endedMs !== null
      ? await findGapBeforeMs(database, evidenceSeries, endedMs)
      : undefined;
  const startedAfterMs = isValue && !isBoolean ? await findGapBeforeMs(database, series, startedMs) : undefined;
  return {
    version: alert.version,
    started_ms: startedMs,
    ...(startedAfterMs !== undefined && { started_after_ms: startedAfterMs }),
    ended_ms: endedMs,
    is_boolean: isBoolean,
    ...(endedAfterMs !== undefined && { ended_after_ms: Math.max(startedMs, endedAfterMs) }),
    peak: highestOf(outline, peaks),
  };
}

/** The start of the gap in the readings that ends at `endedMs`, if there is one. */
export async function findGapBeforeMs(
  database: Queryable,
  series: SeriesAs<'calibrated'>,
  endedMs: number,
): Promise<number | undefined> {
  // Fast path: a recent reading rules out a long gap, so skip the costly estimate of the reporting interval.
  const recent = { fromUs: toUs(endedMs - MIN_LONG_GAP_MS) + 1, toUs: toUs(endedMs), limit: 1, newest: true };
  const [readings = []] = await readValues(database, [series], recent);
  if (readings.length > 0) return undefined;
  const last = await findPrecedingReading(database, series, endedMs);
  return last?.isBeforeLongGap === true ? last.timeMs : undefined;
}

export const metricNamesOf = ({ metric, metrics }: ExcursionOutline): readonly string[] =>
  metric === null ? metrics : [metric, ...metrics];

export function isMeasurable(
  outline: ExcursionOutline | undefined,
): outline is ExcursionOutline & { readonly metric: string; readonly threshold: number } {
  if (outline === undefined || outline.metric === null || outline.threshold === null) return false;
  return outline.condition !== null && (outline.measure === 'value' || outline.measure === 'rate');
}

/** Null if even the highest is below the value that raised the alert, which shows that readings are missing. */
function highestOf(outline: ExcursionOutline, peaks: readonly Peak[]): Peak {
  const highest = worstPeakOf(outline.condition, peaks);
  const raised = excessOf(outline, outline.value ?? 0);
  return highest !== null && excessOf(outline, highest.value) >= raised - Math.abs(raised) * 1e-9 ? highest : null;
}

/** The start of the alert that this one has taken over, so that new limits do not move it. */
async function findInheritedStartMs(
  database: Queryable,
  alert: ExcursionSource,
  { raise, metric }: ExcursionOutline,
): Promise<number | undefined> {
  if (raise.replaces === undefined) return undefined;
  const { rows } = await database.query<StoredAlert>(
    `${SELECT_ALERT_SQL} WHERE a.id = coalesce($5::uuid, ${takenOverAlertSql('$2', '$3', 'to_timestamp($4::float8)')})`,
    [null, alert.subject, raise.replaces, alert.began_ms / 1000, raise.continues ? null : (alert.follows ?? null)],
  );
  const [old] = rows;
  if (old === undefined || old.state === 'cleared' || outlineExcursion(old)?.metric !== metric) return undefined;
  return (old.is_excursion_final === true ? old.excursion : await measureExcursion(database, old))?.started_ms;
}

/**
 * Finds the unbroken run of readings that matches at `atMs`. It starts at `atMs` itself if there is none, and is
 * complete if the reading before it was found.
 */
async function findRun(
  database: Queryable,
  series: SeriesAs<'calibrated'>,
  fromMs: number,
  atMs: number,
  matches: (value: number) => boolean,
): Promise<{ readonly startMs: number; readonly isComplete: boolean }> {
  let startUs: number | undefined;
  let isComplete = false;
  for (const limit of RUN_PAGES) {
    const filter = { fromUs: toUs(fromMs), toUs: startUs ?? toUs(atMs) + 1, limit, newest: true };
    const [readings = []] = await readValues(database, [series], filter);
    const breakAt = readings.findLastIndex(({ value }) => value === null || !matches(Number(value)));
    startUs = readings[breakAt + 1]?.timeUs ?? startUs;
    isComplete = breakAt !== -1;
    if (isComplete || readings.length < limit) break;
  }
  return { startMs: startUs === undefined ? atMs : startUs / 1000, isComplete };
}

/** Runs the rule over the stored readings again. */
async function findPeakRate(
  database: Queryable,
  alert: ExcursionSource,
  outline: ExcursionOutline,
  series: SeriesAs<'calibrated'> & { readonly fromUs: number },
  convert: (value: number) => number,
): Promise<Peak> {
  const rule = ignoringUnknownFields(deviceRuleSchema).safeParse({
    ...Object(alert.rule),
    version: outline.raise.rule_version,
  }).data;
  if (rule?.kind !== 'rate') return null;
  const { name: metric, device } = series;
  const warmUpUs = series.fromUs - (rule.per === undefined ? 2 : 1) * rule.over_s * 1e6;
  // After a gap, the reference is older.
  const [reference] = await readLatestValues(database, [{ ...series, fromUs: undefined, toUs: warmUpUs }]);
  const warmedUp = { ...series, fromUs: reference?.timeUs ?? warmUpUs };
  const filter = { numbersOnly: true, limit: MAX_RATE_READINGS };
  // As in a meter's charts, neither a deleted reading nor a new offset is consumption.
  const [readings = []] =
    rule.per === undefined
      ? await readValues(database, [warmedUp], filter)
      : await readSeries(database, await loadSeriesAs(database, [warmedUp], 'kept'), filter);
  const restarts = rule.per && (await loadRestarts(database, [device])).get(device);
  if (readings.length === MAX_RATE_READINGS) return null;
  // The replay may pick other reference readings than detection did, so the rate that raised the alert is a candidate.
  const { value: raised } = outline;
  const peaks: Peak[] =
    metric === outline.metric && raised !== null ? [{ metric, value: raised, at_ms: alert.began_ms }] : [];
  let state: RateState = { kind: 'rate', raised: false, metrics: {}, samples: {} };
  for (const { timeUs, value } of readings) {
    const result = evaluateRate(rule, state, { device, metric, timeUs, value: convert(Number(value)) }, { restarts });
    state = result.state;
    const rate = result.measured?.computedValue;
    if (rate !== undefined && timeUs >= series.fromUs) peaks.push({ metric, value: rate, at_ms: timeUs / 1000 });
  }
  return highestOf(outline, peaks);
}

/** Bounds the work of one request. The worker saves the others within seconds. */
const MAX_MEASURED_PER_REQUEST = 10;

/** Measures the excursions that the worker has not saved for the alert's current version. */
export async function withCurrentExcursions<Alert extends ExcursionSource & { readonly is_excursion_final?: boolean }>(
  database: Queryable,
  alerts: readonly Alert[],
): Promise<Alert[]> {
  const current: Alert[] = [];
  let budget = MAX_MEASURED_PER_REQUEST;
  for (const alert of alerts) {
    const isOutdated = alert.is_excursion_final !== true && alert.excursion?.version !== alert.version;
    const isDue = isOutdated && isMeasurable(outlineExcursion(alert)) && (budget -= 1) >= 0;
    current.push(isDue ? await withMeasuredExcursion(database, alert) : alert);
  }
  return current;
}

export async function withMeasuredExcursion<Alert extends ExcursionSource>(
  database: Queryable,
  alert: Alert,
): Promise<Alert> {
  return { ...alert, excursion: (await measureExcursion(database, alert)) ?? alert.excursion };
}
