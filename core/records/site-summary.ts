/** The first page of a report, in the console and in the email. "The summary" in docs/reports.md defines each figure. */
import { metricTitleOf } from '../text/metric-title.ts';

/** A site lists this many of the largest meters of each unit. */
const MAX_METERS_PER_UNIT = 3;

export interface Meter {
  readonly metric: string;
  readonly label?: string | undefined;
  readonly unit: string | null;
  readonly display_unit?: string | undefined;
  readonly consumption: number | null;
  readonly estimated: boolean;
  readonly days: readonly { readonly consumption: number | null }[];
}

interface Device {
  readonly id: string;
  readonly name: string | null;
  readonly site: string | null;
  readonly before_service: boolean;
  readonly retired_at: string | null;
  readonly metrics: readonly {
    readonly out_of_range_s: number | null;
    readonly gaps: readonly unknown[];
    readonly voids: readonly { readonly from: string | null }[];
    readonly continued_as?: object | undefined;
    readonly calibrations: readonly { readonly overdue: boolean }[];
  }[];
  readonly excursions: readonly { alert: string; status: string; group?: string | undefined }[];
  readonly meters?: readonly Meter[] | undefined;
  readonly uptime?: { readonly samples: number; readonly online: number } | undefined;
}

interface Report {
  readonly from: string;
  readonly retained_from: Readonly<Record<'statistics' | 'alerts', string | null>>;
  readonly devices: readonly Device[];
}

export type SiteSummary = ReturnType<typeof summariseSites>[number];

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
const nameOf = ({ name, id }: Device): string => name ?? id;
const compareNames = new Intl.Collator('en', { numeric: true }).compare;

/** Orders by the site's name, with the devices that have none last. */
export const bySite = (a: Pick<Device, 'site'>, b: Pick<Device, 'site'>): number =>
  Number(a.site === null) - Number(b.site === null) || compareNames(a.site ?? '', b.site ?? '');

/** @param reports of the same period, each with other devices */
export function summariseSites(reports: readonly Report[]) {
  const inService = reports.flatMap(({ from, devices }) =>
    devices.filter((device) => !device.before_service && (device.retired_at === null || device.retired_at > from)),
  );
  inService.sort((a, b) => bySite(a, b) || compareNames(nameOf(a), nameOf(b)));
  return Array.from(
    Map.groupBy(inService, ({ site }) => site),
    ([site, devices]) => ({
      site,
      ...summariseDevices(devices),
      hasExpiredAlerts: reports.some(({ retained_from: since }) => since.alerts !== null),
      hasExpiredStatistics: reports.some(({ retained_from: since }) => since.statistics !== null),
    }),
  );
}

const incidentsOf = ({ excursions }: Device): string[] =>
  excursions.filter(({ status }) => status === 'Actual').map(({ alert, group }) => group ?? alert);

/** A merged, renamed or deleted metric has stopped on purpose. */
const isDiscontinued = ({ continued_as: successor, voids }: Device['metrics'][number]): boolean =>
  successor !== undefined || voids.some(({ from }) => from === null);

function summariseDevices(devices: readonly Device[]) {
  const outOfRange = devices.flatMap(({ metrics }) => metrics.flatMap((metric) => metric.out_of_range_s ?? []));
  const samples = sum(devices.map(({ uptime }) => uptime?.samples ?? 0));
  const online = sum(devices.map(({ uptime }) => uptime?.online ?? 0));
  const namesOf = (matches: (device: Device) => boolean): string[] => devices.filter(matches).map(nameOf);
  const withMetric = (matches: (metric: Device['metrics'][number]) => boolean): string[] =>
    namesOf(({ metrics }) => metrics.some(matches));
  return {
    devices: devices.length,
    incidents: new Set(devices.flatMap(incidentsOf)).size,
    outOfRangeS: outOfRange.length === 0 ? null : sum(outOfRange),
    uptime: samples === 0 ? null : online / samples,
    ...selectMeters(devices),
    /** The names of the devices that each remark is about. */
    remarks: {
      incidents: namesOf((device) => incidentsOf(device).length > 0),
      outOfRange: withMetric((metric) => (metric.out_of_range_s ?? 0) > 0),
      gaps: withMetric((metric) => metric.gaps.length > 0 && !isDiscontinued(metric)),
      voids: withMetric(({ voids }) => voids.length > 0),
      overdue: withMetric(({ calibrations }) => calibrations.some(({ overdue }) => overdue)),
      noUptime: samples === 0 ? [] : namesOf(({ uptime }) => uptime === undefined),
    },
  };
}

/** Meters are never added up, because one may be a sub-meter of another. */
function selectMeters(devices: readonly Device[]) {
  const all = devices.flatMap(({ meters = [], ...device }) =>
    meters.map(({ metric, label = metricTitleOf(metric, 'en'), unit, display_unit, consumption, estimated, days }) => {
      const name = meters.length === 1 ? nameOf(device) : `${nameOf(device)}: ${label}`;
      const isPartial = days.some((day) => day.consumption === null);
      return { name, unit, display_unit, consumption, estimated, isPartial };
    }),
  );
  const meters = [...Map.groupBy(all, ({ unit }) => unit).values()].flatMap((ofUnit) =>
    ofUnit.toSorted((a, b) => (b.consumption ?? -1) - (a.consumption ?? -1)).slice(0, MAX_METERS_PER_UNIT),
  );
  return { meters, otherMeters: all.length - meters.length };
}
