/** What the readings say about an excursion while no alert covered it. */
import type { Pool } from 'pg';
import type { ReportExcursion } from '../../../contracts/api/records.ts';
import { converterBetween } from '../../../core/telemetry/unit-conversion.ts';
import { DAY_MS } from '../../../core/time/units.ts';
import { readExtremeReading } from '../../../platform/postgres/readings/extreme-reading.ts';
import { listSeries, readLatestReadings, type SeriesAs } from '../../../platform/postgres/readings/read-series.ts';
import { toIsoTimestamp } from '../../alerting/alerts/wire.ts';
import { findRecoveryUs, type RecoverySearch } from '../../alerting/excursions/find-recovery.ts';
import { findGapBeforeMs } from '../../alerting/excursions/measure-excursion.ts';
import { loadSeriesAs } from '../readings/series-views.ts';
import { knownUntilMs, signOf, type AlertExcursion } from './alert-excursion.ts';

/** Bounds the search for the recovery of a sensor that has been put to another use. */
const MAX_FOLLOWED_MS = 31 * DAY_MS;

const toUs = (ms: number): number => Math.round(ms * 1000);

/** Whether the readings between two alerts show no recovery, by the limits of either. */
export async function hasLastedUntil(database: Pool, device: string, first: AlertExcursion, next: AlertExcursion) {
  const { measure, metric, started_at: startedAt } = next.excursion;
  const stoppedUs = toUs(knownUntilMs(first.excursion));
  // A silence starts at a reading, which would have ended the earlier one.
  const nextUs = toUs(measure === 'silence' ? next.beganMs : Date.parse(startedAt));
  const all = await loadSeries(database, device, metric);
  const latest = (await readLatestReadings(database, all, { toUs: nextUs })).filter((each) => each !== undefined);
  const [series] = all;
  const [held] = latest;
  // Without any reading, those in between may have expired.
  if (series === undefined || held === undefined) return false;
  if (signOf(next.excursion) === undefined) return latest.every(({ timeUs }) => timeUs <= stoppedUs);
  const searches = [first, next].map((alert) => searchOf(series, alert));
  const excessOf = (value: number): number => Math.min(...searches.map((search) => search.excessOf(value)));
  if (excessOf(Number(held.value)) <= 0) return false;
  const search = { ...searchOf(series, next), excessOf };
  return (await findRecoveryUs(database, search, { fromUs: stoppedUs, toUs: nextUs })) === undefined;
}

/** The end of a cancelled alert's excursion, if the readings show one before `untilMs`. */
export async function findUnwatchedEnd(
  database: Pool,
  device: string,
  alert: AlertExcursion,
  untilMs: number,
): Promise<Pick<ReportExcursion, 'ended_at' | 'ended_after'> | undefined> {
  const [series] = await loadSeries(database, device, alert.excursion.metric);
  if (series === undefined) return undefined;
  const search = searchOf(series, alert);
  const range = { fromUs: toUs(alert.endedMs), toUs: toUs(Math.min(untilMs, alert.endedMs + MAX_FOLLOWED_MS)) };
  const [held] = await readLatestReadings(database, [series], { toUs: range.fromUs + 1 });
  // A later reading says nothing if those from the time of the alert have expired.
  if (held === undefined) return undefined;
  if (search.excessOf(Number(held.value)) <= 0) return { ended_at: toIsoTimestamp(alert.endedMs) };
  const endedUs = await findRecoveryUs(database, search, range);
  if (endedUs === undefined) return undefined;
  const gapMs = search.isBoolean ? undefined : await findGapBeforeMs(database, series, endedUs / 1000);
  return {
    ended_at: toIsoTimestamp(endedUs / 1000),
    ...(gapMs !== undefined && { ended_after: toIsoTimestamp(gapMs) }),
  };
}

/** The most extreme reading of the whole excursion, in its unit. */
export async function findOverallPeak(
  database: Pool,
  device: string,
  excursion: ReportExcursion,
): Promise<ReportExcursion['peak']> {
  const [series] = await loadSeries(database, device, excursion.metric);
  if (series === undefined) return null;
  const side = signOf(excursion) ?? 1;
  const range = { fromUs: toUs(Date.parse(excursion.started_at)), toUs: toUs(knownUntilMs(excursion)) };
  const found = await readExtremeReading(database, series, range, (value) => side * value);
  if (found === undefined) return null;
  const value = convertValue(found.value, series.unit, excursion.unit);
  return { metric: series.name, value, at: toIsoTimestamp(found.timeUs / 1000) };
}

/** Leaves the value as it is unless both units are known and compatible. */
export const convertValue = (value: number, from: string | null, to: string | null): number =>
  converterBetween(from ?? '', to ?? '')?.convert(value) ?? value;

/** @param metric null for all of the device's */
async function loadSeries(database: Pool, device: string, metric: string | null) {
  const series = await listSeries(database, [device], metric === null ? undefined : [metric]);
  return await loadSeriesAs(database, series, 'calibrated');
}

function searchOf(series: SeriesAs<'calibrated'>, { excursion, recoveryThreshold }: AlertExcursion): RecoverySearch {
  const { measure, condition, threshold, unit } = excursion;
  const side = signOf(excursion) ?? 1;
  const limit = (recoveryThreshold ?? threshold ?? 0) * (condition === 'beyond' ? side : 1);
  const excessOf = (value: number): number => side * (convertValue(value, series.unit, unit) - limit);
  return { series, isBoolean: measure === 'boolean', excessOf };
}
