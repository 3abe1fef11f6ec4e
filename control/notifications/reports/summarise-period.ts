import type { Pool } from 'pg';
import type { ErasedDevice } from '../../../contracts/api/erasure.ts';
import {
  MAX_REPORT_DEVICES,
  type Premises,
  type Report,
  type ReportDevice,
  type ReportMetric,
  type ReportVoid,
} from '../../../contracts/api/records.ts';
import { isColdMetric } from '../../../core/records/cold-store.ts';
import { probesOfExcursion } from '../../../core/records/excursion-mkt.ts';
import { loadMonitors } from '../../fleet/overview/monitors.ts';
import { periodEndMs, periodStartMs } from '../../../core/records/period.ts';
import type { ScheduledPeriod } from '../../../core/records/report-period.ts';
import { summariseSites, type SiteSummary } from '../../../core/records/site-summary.ts';
import { successResult } from '../../../core/result.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { listErasedDevices } from '../../fleet/erasure/erased-devices.ts';
import { buildReport } from '../../fleet/records/build-report.ts';
import { loadPremises } from '../../fleet/records/premises.ts';
import { checkSelection } from '../../fleet/records/select-series.ts';
import { deviceSiteIdSql } from '../../fleet/zones/device-in-zone.ts';
import { findSite } from '../../fleet/zones/find-site.ts';
import { errorOutcome, fieldErrorOutcome, type Outcome } from '../../outcome.ts';
import type { Stores } from '../../stores.ts';
import { findAuthor, type StoredSchedule } from './stored-schedule.ts';
import { findLabel } from '../../../core/text/metric-title.ts';

const MAX_LISTED_VOIDS = 10;

/** What an email says about a period. It is stored until the email is sent, so that every attempt says the same. */
export interface ReportSummary extends Pick<ScheduledPeriod, 'from' | 'to'> {
  /** As they were before any later edit. */
  readonly calendar?: Pick<StoredSchedule, 'period' | 'time_zone'>;
  readonly premises: Premises | null;
  /** The names of the sites that the report is limited to. A summary that an earlier release stored has none. */
  readonly sites?: readonly string[];
  readonly devices: readonly ReturnType<typeof summariseDevice>[];
  /** A summary that an earlier release stored may lack these two. */
  readonly erased?: readonly ErasedDevice[];
  readonly bySite?: readonly SiteSummary[];
  /** Part of the period is past its retention period. */
  readonly hasExpiredData: boolean;
}

/** Lists the devices of a schedule. A device or site that is named but not visible is an error, as the record would be incomplete. */
export async function selectDevices(
  { database }: { readonly database: Pick<Pool, 'query'> },
  actor: Actor,
  { devices, tags, sites }: Pick<StoredSchedule, 'devices' | 'tags' | 'sites'>,
  fromMs: number,
  mayBeEmpty = false,
): Promise<Outcome<string[]>> {
  const checked = await checkSelection(database, actor, { device: devices });
  if (!checked.ok) return checked;
  for (const id of sites) {
    const site = await findSite(database, actor, id, 'sites');
    if (!site.ok) return site;
  }
  // A report on all devices leaves out the demo's, unless there are no others.
  const { rows } = await database.query<{ id: string }>(
    `SELECT id FROM devices d WHERE ${deviceVisibleSql('$1')} AND (retired_at IS NULL OR retired_at > $4)
       AND (id = ANY($2::text[]) OR tags && $3::text[] OR ${deviceSiteIdSql()} = ANY($5::text[])
         OR cardinality($2) + cardinality($3) + cardinality($5) = 0
         AND (id NOT IN (TABLE demo_devices) OR NOT EXISTS (SELECT FROM devices WHERE id NOT IN (TABLE demo_devices))))
     ORDER BY id LIMIT ${MAX_REPORT_DEVICES + 1}`,
    [actor.zones, devices, tags, new Date(fromMs), sites],
  );
  if ((rows.length > 0 || mayBeEmpty) && rows.length <= MAX_REPORT_DEVICES)
    return successResult(rows.map(({ id }) => id));
  const needed = `must select 1 to ${MAX_REPORT_DEVICES} devices that are in service`;
  return sites.length > 0
    ? fieldErrorOutcome('sites', `with the devices and tags ${needed}`)
    : fieldErrorOutcome('devices', `and tags ${needed}`);
}

/** Builds a schedule's report with its author's permissions, one device at a time. */
export async function summarisePeriod(
  stores: Stores,
  schedule: StoredSchedule,
  { from, to }: ScheduledPeriod,
  signal: AbortSignal,
): Promise<Outcome<ReportSummary>> {
  const { time_zone: timeZone } = schedule;
  if (schedule.channel === null) return errorOutcome('not-found', 'the channel of this schedule was removed');
  const author = await findAuthor(stores, schedule);
  if (!author.ok) return author;
  const fromMs = periodStartMs(from, timeZone);
  const toMs = periodEndMs(to, timeZone);
  const erased = (await listErasedDevices(stores.database, author.value.zones, { fromMs, toMs })).filter(
    ({ zones }) => !hasOnlySites(schedule) || zones.some((zone) => schedule.sites.includes(zone)),
  );
  const ids = await selectDevices(stores, author.value, schedule, fromMs, erased.length > 0);
  if (!ids.ok) return ids;
  const premises = await loadPremises(stores.database);
  const isAllCold = premises !== null || (await loadMonitors(stores.database)) === 'cold-store';
  const reports: Report[] = [];
  for (const id of ids.value) {
    const report = await buildReport(
      stores,
      author.value,
      { device: [id], from, to, time_zone: timeZone, watched: true },
      signal,
    );
    if (!report.ok) return report;
    reports.push(report.value);
  }
  const devices = reports.flatMap((report) => report.devices.map((device) => summariseDevice(device, isAllCold)));
  devices.sort((a, b) => a.name.localeCompare(b.name, schedule.language, { numeric: true }));
  return successResult({
    from,
    to,
    calendar: { period: schedule.period, time_zone: timeZone },
    premises,
    sites: await loadSiteNames(stores.database, author.value, schedule),
    bySite: summariseSites(reports),
    devices,
    erased,
    hasExpiredData: reports.some((report) => Object.values(report.retained_from).some((time) => time !== null)),
  });
}

const hasOnlySites = ({ devices, tags, sites }: StoredSchedule): boolean =>
  sites.length > 0 && devices.length + tags.length === 0;

/** The schedule's sites if it names nothing else, or else its author's. Empty if the report can cover a device outside them. */
async function loadSiteNames(database: Pool, author: Actor, schedule: StoredSchedule): Promise<string[]> {
  const { rows } = await database.query<{ name: string; is_site: boolean }>(
    'SELECT name, is_site FROM zones WHERE id = ANY($1::text[]) ORDER BY name',
    [hasOnlySites(schedule) ? schedule.sites : author.zones],
  );
  return rows.every((zone) => zone.is_site) ? rows.map(({ name }) => name) : [];
}

/** The five highest 24-hour MKTs. A summary that an earlier release stored has none. */
function listMkts(alerts: ReportDevice['excursions'], names: readonly (string | undefined)[]) {
  const all = alerts.flatMap((alert) =>
    alert.mkt_24h && names.includes(probesOfExcursion(alert)[0]) ? { at: alert.started_at, ...alert.mkt_24h } : [],
  );
  return all.length === 0 ? undefined : all.sort((a, b) => (b.value ?? -1e9) - (a.value ?? -1e9)).slice(0, 5);
}

/** The voids that hide most time out of range, and how many there are. A summary that an earlier release stored has none. */
function listWorstVoids(voids: readonly ReportVoid[]) {
  if (voids.length === 0) return undefined;
  const worstFirst = voids.toSorted((a, b) => (b.out_of_range_s ?? 0) - (a.out_of_range_s ?? 0));
  return { count: voids.length, worst: worstFirst.slice(0, MAX_LISTED_VOIDS) };
}

const rowNameOf = ({ metric, continued_as: successor }: ReportMetric): string =>
  successor?.after === 'merge' ? successor.metric : metric;

/** @param parts a metric and those that were merged into it. The report may lack the former. */
function summariseProbe(device: ReportDevice, parts: readonly ReportMetric[], hasMkt: boolean) {
  const [first] = parts;
  if (first === undefined) return [];
  const name = rowNameOf(first);
  const target = parts.find(({ metric }) => metric === name);
  const { unit, limits, gaps, calibrations, ...rest } = target ?? first;
  const names = parts.map(({ metric }) => metric);
  const merged = names.filter((each) => each !== name);
  const alerts = device.excursions.filter(
    (alert) => alert.measure !== 'silence' && probesOfExcursion(alert).some((each) => names.includes(each)),
  );
  const isMeter = device.meters?.some(({ metric }) => metric === name) === true;
  const extremes = isMeter ? [] : parts.flatMap(({ min, max }) => [min ?? [], max ?? []].flat());
  const outOfRange = parts.flatMap((part) => part.out_of_range_s ?? []);
  return {
    metric: findLabel(device.labels, name) ?? name,
    unit,
    displayUnit: rest.display_unit,
    readings: parts.reduce((sum, { readings }) => sum + readings, 0),
    min: extremes.length === 0 ? null : Math.min(...extremes),
    max: extremes.length === 0 ? null : Math.max(...extremes),
    mean: isMeter ? null : (target?.mean ?? null),
    mkt: hasMkt ? (target?.mkt ?? null) : null,
    limits,
    exemptions: rest.exemptions,
    continuedAs: target?.continued_as,
    ...(merged.length > 0 && { merged }),
    outOfRangeS: outOfRange.length === 0 ? null : outOfRange.reduce((sum, seconds) => sum + seconds),
    excursions: alerts.length,
    mkts: hasMkt ? listMkts(alerts, names) : undefined,
    voids: listWorstVoids(parts.flatMap(({ voids }) => voids)),
    gaps: gaps.length,
    gapsMs: gaps.reduce((sum, gap) => sum + Date.parse(gap.to) - Date.parse(gap.from), 0),
    calibration: calibrations.at(-1),
    laterCalibration: rest.later_calibration,
    isOverdue: calibrations.some(({ overdue }) => overdue),
  };
}

/** Leaves out the long lists, so that the notifier has little to parse. */
function summariseDevice(device: ReportDevice, isAllCold: boolean) {
  const { id, name, metrics, meters, maintenance, mutes, before_service: isBeforeService } = device;
  const hasMkt = isAllCold || metrics.some(isColdMetric);
  // The units differ if the target's was corrected after the merge.
  const rows = Map.groupBy(isBeforeService ? [] : metrics, (metric) => `${rowNameOf(metric)} ${metric.unit}`);
  const probes = [...rows.values()].flatMap((parts) => summariseProbe(device, parts, hasMkt));
  return {
    id,
    name: name ?? id,
    isBeforeService,
    probes,
    ...(meters && !isBeforeService && { meters: meters.map(({ days: _days, ...meter }) => meter) }),
    otherAlerts: probes.reduce((left, { excursions }) => left - excursions, device.excursions.length),
    pauses: maintenance.length + mutes.length,
  };
}
