import type { Calibration } from '../../../contracts/api/calibrations.ts';
import type { Maintenance } from '../../../contracts/api/maintenance.ts';
import {
  MAX_REPORT_DAYS,
  MAX_REPORT_DEVICES,
  type Report,
  type ReportDevice,
  type ReportMetric,
  type ReportQuery,
} from '../../../contracts/api/records.ts';
import { listLocalDays } from '../../../core/records/period.ts';
import { successResult } from '../../../core/result.ts';
import { DAY_MS } from '../../../core/time/units.ts';
import { listSeries, type NamedSeries } from '../../../platform/postgres/readings/read-series.ts';
import type { Actor } from '../../actor.ts';
import { waitUntilAlertsPersisted } from '../../alerting/alerts/wait-for-stored-alerts.ts';
import { ActiveRuleCache } from '../../alerting/rules/active-rules.ts';
import { fieldErrorOutcome, type Outcome } from '../../outcome.ts';
import { deviceAuditSubject } from '../../security/audit/audit-entry.ts';
import type { Stores } from '../../stores.ts';
import { intersectZones } from '../../zone-scope.ts';
import { listCalibrations } from '../calibrations/list-calibrations.ts';
import { listMaintenancePeriods } from '../devices/maintenance-periods.ts';
import { loadRuleTargets } from '../devices/metric-watch.ts';
import { IS_ABOUT_PRESENT_DEVICE_SQL, listErasedDevices } from '../erasure/erased-devices.ts';
import { listVoids } from '../voids/list-voids.ts';
import { markArchivedExcursions } from './archived-excursions.ts';
import { findServiceStartMs, summariseSeries } from './daily-statistics.ts';
import { listExcursions } from './list-excursions.ts';
import { listMutes } from './list-mutes.ts';
import { loadPremises } from './premises.ts';
import type { ReportPeriod } from './report-period.ts';
import { isListed, selectReportSeries } from './report-series.ts';
import { limitAfter, loadRetentionLimits } from './retention-limits.ts';
import { digestFigures, listReviews } from './reviews.ts';
import { checkSelection, narrowToZone, pageSelectedDevices } from './select-series.ts';
import { loadSeriesAs } from '../readings/series-views.ts';
import { loadSensorLabels } from '../metrics/metric-labels.ts';
import { loadReportMeters } from './report-meters.ts';

/** Bounds the duration of a request and the size of its response. */
const MAX_SERIES_DAYS = 40_000;

/** Builds the report of some devices. A report that would be too large is refused, never truncated. */
export async function buildReport(
  stores: Stores,
  actor: Actor,
  query: ReportQuery,
  signal?: AbortSignal,
): Promise<Outcome<Report>> {
  const { database } = stores;
  const { from, to, time_zone: timeZone } = query;
  if (to < from) return fieldErrorOutcome('to', 'must not be earlier than from');
  if (Date.parse(to) - Date.parse(from) >= MAX_REPORT_DAYS * DAY_MS) {
    return fieldErrorOutcome('to', `makes the period longer than ${MAX_REPORT_DAYS} days: split it`);
  }
  const nowMs = Date.now();
  const days = listLocalDays(from, to, timeZone, nowMs);
  const [first, last] = [days[0], days.at(-1)];
  if (first === undefined || last === undefined) return fieldErrorOutcome('from', 'is in the future');
  const scope = intersectZones(actor.zones, query.zone === undefined ? null : [query.zone]);
  const erased = await listErasedDevices(database, scope, { fromMs: first.fromMs, toMs: last.toMs });
  const selected = await selectReportDevices(stores, actor, query, first.fromMs, erased.length > 0);
  if (!selected.ok) return selected;
  const ids = selected.value;
  await waitUntilAlertsPersisted(stores);
  const retention = await loadRetentionLimits(stores, ids);
  const period = { days, fromMs: first.fromMs, toMs: Math.min(last.toMs, nowMs), retention };
  const range = { from: new Date(period.fromMs).toISOString(), to: new Date(period.toMs).toISOString() };
  const rules = new ActiveRuleCache(database);
  const targets = await loadRuleTargets(database, ids);
  const allVoids = await listVoids(database, ids);
  const series = await selectReportSeries(database, { rules, targets, voids: allVoids }, query, period);
  if (series.length * days.length > MAX_SERIES_DAYS) {
    const size = `${series.length} metrics over ${days.length} days, more than ${MAX_SERIES_DAYS} daily rows`;
    return fieldErrorOutcome('device', `selects ${size}: choose fewer devices, metrics or days`);
  }
  const allCalibrations = await listCalibrations(database, ids);
  const devices: ReportDevice[] = [];
  for await (const page of pageSelectedDevices(database, actor, ids)) {
    for (const device of page) {
      const { id, name, site } = device;
      const firstMs = await findServiceStartMs(database, device, period.fromMs);
      const target = targets.find((each) => each.device === id) ?? { device: id, tags: [], zones: [] };
      const excursions = await listExcursions(database, actor, id, period);
      if (!excursions.ok) return excursions;
      const stored = await loadSeriesAs(database, await listSeries(database, [id]), 'stored');
      await markArchivedExcursions(database, stored, excursions.value, period);
      const metrics: ReportMetric[] = [];
      const own = series.filter((one) => one.device === id);
      for (const each of await loadSeriesAs(database, own, 'stored')) {
        if (signal?.aborted === true) return fieldErrorOutcome('device', 'was not read: the request was cancelled');
        const { watched, band, limits, continued_as: successor } = each;
        const offsets = allCalibrations.filter((one) => one.device === id && one.metric === each.name);
        const calibrations = selectInForce(offsets, period);
        const probe = { ...each, offsets, excursions: excursions.value };
        const voids = allVoids.filter((one) => one.device === id && one.metric === each.name);
        const statistics = await summariseSeries(database, probe, voids, period, query, { ...device, firstMs });
        if (!isListed(each, statistics)) continue;
        const later = calibrations.length > 0 ? undefined : await findLater(stores, offsets, each, period);
        metrics.push({
          ...statistics,
          ...(each.displayUnit !== null && { display_unit: each.displayUnit }),
          watched,
          band,
          limits: limits.flatMap(({ exempt, ...limit }) => (exempt ? [] : limit)),
          exemptions: limits.flatMap(({ exempt, from: start, to: end }) => (exempt ? { from: start, to: end } : [])),
          calibrations,
          later_calibration: later,
          continued_as: successor,
        });
      }
      const maintenance = await listAllMaintenance(stores, actor, id, range);
      if (!maintenance.ok) return maintenance;
      const names = stored.map((each) => each.name);
      const ruleIds = (await rules.applicableTo(target, names)).rules.map((rule) => rule.id);
      const figures = { id, name, site, metrics, excursions: excursions.value };
      const labels = (await loadSensorLabels(database, [id])).map(({ metric, label }) => [metric, label] as const);
      const meters = await loadReportMeters(database, id, query.metric, days);
      devices.push({
        ...figures,
        ...(meters.length > 0 && { meters }),
        ...(labels.length > 0 && { labels: Object.fromEntries(labels) }),
        uptime: await loadUptime(stores, id, range),
        maintenance: maintenance.value,
        digest: digestFigures(figures),
        reviews: await listReviews(database, figures, query),
        mutes: await listMutes(database, id, ruleIds, period),
        replacements: await listReplacements(stores, id, range),
        created_at: device.created_at.toISOString(),
        retired_at: device.retired_at?.toISOString() ?? null,
        before_service: firstMs >= period.toMs,
      });
    }
  }
  return successResult({
    ...range,
    time_zone: timeZone,
    generated_at: new Date(nowMs).toISOString(),
    premises: await loadPremises(database),
    retained_from: {
      minutes: limitAfter(retention.minutes, period.fromMs),
      statistics: limitAfter(Math.min(retention.minutes, retention.hours), period.fromMs),
      alerts: limitAfter(retention.alerts, period.fromMs),
    },
    devices,
    erased_devices: erased,
  });
}

async function selectReportDevices(
  { database }: Stores,
  actor: Actor,
  query: ReportQuery,
  fromMs: number,
  hasErased: boolean,
): Promise<Outcome<string[]>> {
  const narrowed = await narrowToZone(database, actor, query, fromMs, hasErased && query.device === undefined);
  if (!narrowed.ok) return narrowed;
  const device = narrowed.value;
  if (device === undefined) return fieldErrorOutcome('device', 'is missing: give devices, or a zone');
  if (device.length > MAX_REPORT_DEVICES) {
    const size = `${device.length} devices, more than the ${MAX_REPORT_DEVICES} of a report`;
    return fieldErrorOutcome('zone', `has ${size}: choose some of its devices`);
  }
  const checked = await checkSelection(database, actor, { device });
  return checked.ok ? successResult(device) : checked;
}

function selectInForce(all: readonly Calibration[], period: ReportPeriod) {
  return all.flatMap((each): ReportMetric['calibrations'] => {
    const fromMs = Math.max(period.fromMs, Date.parse(each.in_force_from));
    const toMs = Math.min(period.toMs, each.ended_at === null ? Infinity : Date.parse(each.ended_at));
    return fromMs < toMs ? [{ ...each, overdue: toMs > Date.parse(each.due_on) + DAY_MS }] : [];
  });
}

/** Finds a calibration for the period that was recorded later. After a hardware replacement, it is another probe's. */
async function findLater(stores: Stores, all: readonly Calibration[], series: NamedSeries, period: ReportPeriod) {
  const later = all.findLast(
    (each) =>
      Date.parse(each.in_force_from) >= period.toMs &&
      period.days.some(({ date }) => each.calibrated_on <= date && date <= each.due_on),
  );
  if (later === undefined) return undefined;
  const since = { from: new Date(period.fromMs).toISOString(), to: later.recorded_at };
  return (await listReplacements(stores, series.device, since)).length === 0 ? later : undefined;
}

async function loadUptime({ database }: Stores, device: string, { from, to }: Pick<Report, 'from' | 'to'>) {
  const { rows } = await database.query<NonNullable<ReportDevice['uptime']>>(
    `SELECT sum(samples)::int AS samples, sum(heard)::int AS online FROM device_hours
     WHERE device_id = $1 AND time >= $2 AND time < $3 HAVING sum(samples) > 0`,
    [device, from, to],
  );
  return rows[0];
}

async function listReplacements(
  { database }: Stores,
  device: string,
  { from, to }: { readonly from: string; readonly to: string },
): Promise<ReportDevice['replacements']> {
  const { rows } = await database.query<{ at: Date; actor: string }>(
    `SELECT at, actor FROM audit_entries WHERE subject = $1 AND action = 'device.replace' AND at >= $2 AND at < $3
       AND ${IS_ABOUT_PRESENT_DEVICE_SQL} ORDER BY seq`,
    [deviceAuditSubject(device), from, to],
  );
  return rows.map(({ at, actor }) => ({ at: at.toISOString(), by: actor }));
}

async function listAllMaintenance(
  stores: Stores,
  actor: Actor,
  device: string,
  range: { readonly from: string; readonly to: string },
): Promise<Outcome<Maintenance[]>> {
  const periods: Maintenance[] = [];
  let after: string | undefined;
  do {
    const page = await listMaintenancePeriods(stores, actor, { ...range, device: [device], limit: 500, after });
    if (!page.ok) return page;
    periods.push(...page.value.items);
    after = page.value.next ?? undefined;
  } while (after !== undefined);
  return successResult(periods.reverse());
}
