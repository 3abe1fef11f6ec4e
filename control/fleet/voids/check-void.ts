import type { Pool } from 'pg';
import type { VoidCheck, VoidSelection } from '../../../contracts/api/voids.ts';
import { widenPeriod, withVoidsCutOff, type Period } from '../../../core/records/voids.ts';
import { successResult } from '../../../core/result.ts';
import { HOUR_US, MINUTE_US } from '../../../core/time/units.ts';
import { listSeries, readSeries, type NamedSeries } from '../../../platform/postgres/readings/read-series.ts';
import { formatTimestamptz } from '../../../platform/postgres/readings/series-query.ts';
import { summarisePeriod } from '../../../platform/postgres/readings/summarise-period.ts';
import { checkRole, deviceVisibleSql, type Actor } from '../../actor.ts';
import { errorOutcome, fieldErrorOutcome, type Outcome } from '../../outcome.ts';
import { loadSeriesAs } from '../readings/series-views.ts';
import { deviceNotFound } from '../devices/stored-device.ts';
import { listWatchingRules } from '../metrics/watching-rules.ts';
import { loadRetentionLimits, type RecordStores } from '../records/retention-limits.ts';
import { boundsOfPeriod } from './list-voids.ts';

const MAX_COUNTED = 10_000;
const BOTH_BOUNDS = 'is missing: give both bounds, or neither to delete the whole metric';

export interface PlannedVoid {
  readonly series: NamedSeries;
  readonly period: Period;
  readonly check: VoidCheck;
}

/** Says what a void would hide and what would stay. */
export async function checkVoid(
  stores: RecordStores,
  actor: Actor,
  device: string,
  selection: VoidSelection,
): Promise<Outcome<VoidCheck>> {
  const planned = await planVoid(stores, actor, device, selection);
  return planned.ok ? successResult(planned.value.check) : planned;
}

export async function planVoid(
  stores: RecordStores,
  actor: Actor,
  device: string,
  selection: VoidSelection,
): Promise<Outcome<PlannedVoid>> {
  const forbidden = checkRole('admin', actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  const { database } = stores;
  const series = await findSeries(database, actor, device, selection.metric);
  if (!series.ok) return series;
  const asked = parsePeriod(selection);
  if (!asked.ok) return asked;
  const { minutes: minutesFromMs } = await loadRetentionLimits(stores, [device]);
  const period = widenToRetained(asked.value, minutesFromMs * 1000);
  const hidden = await summarisePeriod(database, series.value, period);
  // Statistics omit the whole minute of an earlier deletion, although the current value may be from later in it.
  if (hidden.readings === 0 && series.value.voids !== undefined)
    hidden.readings = (
      await readSeries(database, [withVoidsCutOff(series.value)], { ...period, limit: MAX_COUNTED })
    ).flat().length;
  const alerts = await countAlerts(database, device, period);
  const warnings: string[] = [];
  if (hidden.readings === 0) warnings.push('no readings are shown in this time: check the times and their offset');
  if (alerts.active > 0) warnings.push(`${device} has an active alert, and deleting readings does not end an alert`);
  const bounds = boundsOfPeriod(period);
  if (period.toUs > Date.now() * 1000)
    warnings.push(`charts and reports also omit new readings until ${bounds.to}; rules and current values use them`);
  const { name, unit } = series.value;
  const rules = selection.from === undefined ? await listWatchingRules(database, device, name) : [];
  for (const id of rules)
    warnings.push(
      `the rule ${id} goes on watching ${name}: if it is no longer sent, remove its limits, or it counts as a silent probe`,
    );
  const check = { ...bounds, unit, ...hidden, alerts: alerts.all, watched_by: rules, warnings };
  return successResult({ series: series.value, period, check });
}

async function findSeries(database: Pool, actor: Actor, device: string, name: string) {
  const seen = await database.query(`SELECT FROM devices d WHERE id = $1 AND ${deviceVisibleSql('$2')}`, [
    device,
    actor.zones,
  ]);
  if (seen.rows.length === 0) return deviceNotFound(device);
  const all = await loadSeriesAs(database, await listSeries(database, [device]), 'corrected');
  const series = all.find((each) => each.name === name);
  if (series !== undefined) return successResult(series);
  const names = all.map((each) => each.name).join(', ');
  return errorOutcome('metric-unknown', `${device} has no metric ${name}: it has ${names || 'none yet'}`);
}

/** A void ends with the current minute at the latest, because statistics omit whole minutes. */
function parsePeriod({ from, to }: VoidSelection): Outcome<Period> {
  const latestUs = (Math.floor((Date.now() * 1000) / MINUTE_US) + 1) * MINUTE_US;
  if (from === undefined && to === undefined) return successResult({ fromUs: -Infinity, toUs: latestUs });
  if (from === undefined) return fieldErrorOutcome('from', BOTH_BOUNDS);
  if (to === undefined) return fieldErrorOutcome('to', BOTH_BOUNDS);
  const fromUs = Date.parse(from) * 1000;
  const toUs = Date.parse(to) * 1000;
  if (toUs < fromUs) return fieldErrorOutcome('to', 'must not be earlier than the start');
  if (fromUs >= latestUs) return fieldErrorOutcome('from', 'is in the future: check the time and its offset');
  // Equal bounds select the minute of a single reading.
  return successResult(widenPeriod({ fromUs, toUs: Math.min(Math.max(toUs, fromUs + 1), latestUs) }, MINUTE_US));
}

/** Where only hourly statistics remain, only whole hours can be left out. */
export function widenToRetained(period: Period, minutesFromUs: number): Period {
  const hours = widenPeriod(period, HOUR_US);
  return {
    fromUs: period.fromUs < minutesFromUs ? hours.fromUs : period.fromUs,
    toUs: period.toUs < minutesFromUs ? hours.toUs : period.toUs,
  };
}

async function countAlerts(database: Pool, device: string, { fromUs, toUs }: Period) {
  const { rows } = await database.query<Record<'all' | 'active', number>>(
    `SELECT count(DISTINCT coalesce(incident_id, id))::integer AS all, (count(*) FILTER (WHERE state = 'active'))::integer AS active
     FROM alerts WHERE subject = $1 AND raised_at < $3 AND coalesce(ended_at, 'infinity') >= $2`,
    [device, formatTimestamptz(fromUs), formatTimestamptz(toUs)],
  );
  return rows[0] ?? { all: 0, active: 0 };
}
