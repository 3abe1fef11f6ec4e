import type { Pool } from 'pg';
import type { NamedRef } from '../../../contracts/api/common.ts';
import type { CoverageReport } from '../../../contracts/api/coverage.ts';
import type { StatisticsResponse } from '../../../contracts/api/statistics.ts';
import { QUARTER_HOUR_S } from '../../../contracts/redis/ingest-counts.ts';
import type { Severity } from '../../../core/alerts/alert.ts';
import { successResult } from '../../../core/result.ts';
import { createZonedCalendar, bucketSizeForRange, type ZonedCalendar } from '../../../core/time/zoned-calendar.ts';
import { type Actor, deviceVisibleSql } from '../../actor.ts';
import type { CoverageService } from '../../fleet/coverage/coverage-service.ts';
import type { DeviceStores } from '../../fleet/devices/presence.ts';
import type { ZoneMembershipCache } from '../../fleet/zones/zone-membership.ts';
import { type Outcome, fieldErrorOutcome } from '../../outcome.ts';
import { TtlCache } from '../../ttl-cache.ts';
import {
  loadAlertStatistics,
  type AlertCountBucket,
  ALERT_STATISTICS_FILTER_SQL,
  statisticsSqlParams,
  countAlertsByZone,
} from './alert-statistics.ts';
import { buildChartAnnotations } from './annotations.ts';
import { loadIngestStats, type IngestStatsBucket } from './intake-statistics.ts';
import { countRejections, type RejectionBucket, countRejectionsByDevice } from './rejection-statistics.ts';
import { resolveStatisticsScope, type StatisticsScope } from './statistics-scope.ts';

type ZoneStatistics = StatisticsResponse['zones'][number];

const MAX_ZONES = 500;

/**
 * Returns the totals of each zone in the scope, plus a row for devices outside all zones if the scope is unfiltered.
 */
async function loadZoneStatistics(
  database: Pool,
  membership: ZoneMembershipCache,
  scope: StatisticsScope,
  intake: readonly IngestStatsBucket[],
): Promise<readonly ZoneStatistics[]> {
  if (scope.device !== undefined) return [];
  const { rows: zones } = await database.query<NamedRef>(
    `SELECT id, name FROM zones WHERE $1::text[] IS NULL OR id = ANY($1) ORDER BY name, id LIMIT ${MAX_ZONES}`,
    [scope.zones],
  );
  const alerts = await countAlertsByZone(database, scope);
  const refused = await countRejectionsByDevice(database, scope);
  const devices = new Map<string | null, { count: number; refused: number }>();
  for (const [device, deviceZones] of await membership.read()) {
    for (const zone of deviceZones.length === 0 ? [null] : deviceZones) {
      const known = devices.get(zone) ?? { count: 0, refused: 0 };
      devices.set(zone, { count: known.count + 1, refused: known.refused + (refused.get(device) ?? 0) });
    }
  }
  const shown: readonly (NamedRef | null)[] = scope.zones === null && devices.has(null) ? [...zones, null] : zones;
  return shown.map((zone) => {
    const id = zone?.id ?? null;
    const { count = 0, refused: rejected = 0 } = devices.get(id) ?? {};
    const own = intake.filter((step) => (id === null ? step.zones.length === 0 : step.zones.includes(id)));
    return {
      zone,
      devices: count,
      availability: availabilityOf(own),
      alerts: alerts.get(id) ?? 0,
      refused: rejected,
    };
  });
}

/** Returns uptime from 0 to 1, or null if there were no devices. */
function availabilityOf(intake: readonly Pick<IngestStatsBucket, 'devices' | 'heard'>[]): number | null {
  const devices = intake.reduce((sum, step) => sum + step.devices, 0);
  return devices === 0 ? null : intake.reduce((sum, step) => sum + step.heard, 0) / devices;
}

/** More points would be indistinguishable on a chart. */
const MAX_ALERTS = 500;

const NO_NOTIFICATION_DELAYS: StatisticsResponse['told'] = { median_s: null, slowest_s: null, alerts: [] };

/** Loads the median notification delay of each recent alert. */
async function loadNotificationDelays(database: Pool, scope: StatisticsScope): Promise<StatisticsResponse['told']> {
  const { rows } = await database.query<{ at: Date; half_s: number }>(
    `SELECT a.raised_at AS at, told.half_s
     FROM (SELECT a.id, a.raised_at FROM alerts a WHERE ${ALERT_STATISTICS_FILTER_SQL} ORDER BY a.raised_at DESC LIMIT ${MAX_ALERTS}) a
     CROSS JOIN LATERAL (
       SELECT percentile_disc(0.5) WITHIN GROUP (ORDER BY greatest(0, date_part('epoch', d.done_at - d.wanted_at))) AS half_s
       FROM deliveries d WHERE d.alert_id = a.id AND d.state = 'delivered') told
     WHERE told.half_s IS NOT NULL ORDER BY a.raised_at`,
    statisticsSqlParams(scope),
  );
  const medians = rows.map(({ half_s: halfS }) => halfS).sort((a, b) => a - b);
  return {
    median_s: medians[Math.floor((medians.length - 1) / 2)] ?? null,
    slowest_s: medians.at(-1) ?? null,
    alerts: rows.map(({ at, half_s: halfS }) => ({ at: at.toISOString(), half_s: halfS })),
  };
}

const SECOND_US = 1e6;

/** Returns the current device counts and the recent message and reading rates of the online devices. */
async function loadCurrentStatistics(
  { database, contacts }: DeviceStores,
  { zones, device }: Pick<StatisticsScope, 'zones' | 'device'>,
): Promise<StatisticsResponse['now']> {
  const fleet = await contacts.read();
  const { rows } = await database.query<{ devices: number; online: readonly string[] }>(
    `SELECT count(*)::int AS devices, coalesce(array_agg(d.id) FILTER (WHERE NOT d.disabled AND d.id = ANY($3::text[])), '{}') AS online
     FROM devices d WHERE d.retired_at IS NULL AND ($2::text IS NULL OR d.id = $2) AND ${deviceVisibleSql('$1')}`,
    [zones, device ?? null, [...fleet.online, ...fleet.late]],
  );
  const { devices, online } = rows[0] ?? { devices: 0, online: [] };
  let [packsPerS, readingsPerS] = [0, 0];
  for (const id of online) {
    const contact = fleet.find(id);
    if (contact?.periodUs === undefined) continue;
    const own = SECOND_US / Math.max(1, contact.periodUs);
    packsPerS += own;
    readingsPerS += (own * contact.readings) / contact.packs;
  }
  return { devices, online: online.length, readings_per_s: readingsPerS, packs_per_s: packsPerS };
}

export interface StatisticsStores extends DeviceStores {
  readonly coverage: CoverageService;
  readonly zoneMembership: ZoneMembershipCache;
}

export interface StatisticsQuery {
  readonly from: string;
  readonly to: string;
  readonly time_zone: string;
  readonly zone?: string | undefined;
  readonly device?: string | undefined;
}

const QUARTER_MS = QUARTER_HOUR_S * 1000;
const MAX_RANGE_MS = 400 * 86_400_000;

/** Ranges longer than this are cached for a minute instead of a second. */
const LONG_RANGE_MS = 8 * 86_400_000;

/** Computes ingest, uptime and alert statistics for a time range, which is widened to multiples of 15 minutes. */
export class StatisticsService {
  readonly #stores: StatisticsStores;
  readonly #short = new TtlCache<Omit<StatisticsResponse, 'noticed'>>(1000);
  readonly #long = new TtlCache<Omit<StatisticsResponse, 'noticed'>>(60_000);

  constructor(stores: StatisticsStores) {
    this.#stores = stores;
  }

  async load(
    actor: Actor,
    { from, to, time_zone: timeZone, ...narrowed }: StatisticsQuery,
  ): Promise<Outcome<StatisticsResponse>> {
    const localTime = createZonedCalendar(timeZone);
    if (localTime === undefined) {
      return fieldErrorOutcome('time_zone', 'is not the name of a time zone, such as Europe/Budapest');
    }
    const fromMs = Math.floor(Date.parse(from) / QUARTER_MS) * QUARTER_MS;
    const toMs = Math.ceil(Date.parse(to) / QUARTER_MS) * QUARTER_MS;
    if (toMs - fromMs > MAX_RANGE_MS) return fieldErrorOutcome('from', 'is more than 400 days before to');
    const scope = await resolveStatisticsScope(this.#stores.database, actor, narrowed);
    if (!scope.ok) return scope;
    const key = JSON.stringify([fromMs, toMs, timeZone, scope.value]);
    const cache = toMs - fromMs > LONG_RANGE_MS ? this.#long : this.#short;
    const range = { fromMs, toMs, timeZone, localTime };
    const statistics = await cache.get(key, async () => await computeStatistics(this.#stores, scope.value, range));
    const isUnfiltered = narrowed.zone === undefined && narrowed.device === undefined;
    return successResult({
      ...statistics,
      noticed: isUnfiltered ? coverageShares(await this.#stores.coverage.find(actor)) : null,
    });
  }
}

interface Range {
  readonly fromMs: number;
  readonly toMs: number;
  readonly timeZone: string;
  readonly localTime: ZonedCalendar;
}

async function computeStatistics(
  stores: StatisticsStores,
  { zones, device }: Pick<StatisticsScope, 'zones' | 'device'>,
  { fromMs, toMs, timeZone, localTime }: Range,
): Promise<Omit<StatisticsResponse, 'noticed'>> {
  const { database } = stores;
  const step = bucketSizeForRange(fromMs, toMs);
  const stepsMs = localTime.bucketStarts(fromMs, toMs, step);
  const scope = { zones, device, stepsS: stepsMs.map((ms) => ms / 1000), toS: toMs / 1000 };

  // Run sequentially, so that other queries can interleave on the embedded database's single session.
  const now = await loadCurrentStatistics(stores, scope);
  const intake = await loadIngestStats(database, scope);
  const { steps: alerts, acknowledged } = await loadAlertStatistics(database, scope);
  const told = alerts.length === 0 ? NO_NOTIFICATION_DELAYS : await loadNotificationDelays(database, scope);
  const refused = await countRejections(database, scope);
  const byZone = await loadZoneStatistics(database, stores.zoneMembership, scope, intake);
  const notes = await buildChartAnnotations(database, scope, {
    intake,
    refused,
    zones: byZone.map(({ zone }) => zone),
  });
  return {
    from: new Date(fromMs).toISOString(),
    to: new Date(toMs).toISOString(),
    time_zone: timeZone,
    now,
    totals: {
      readings: sumOf(intake, 'readings'),
      packs: sumOf(intake, 'packs'),
      refused: sumOf(refused, 'refused'),
      alerts: bySeverity(alerts),
    },
    availability: availabilityOf(intake),
    acknowledged,
    told,
    step,
    steps: stepsMs.map((ms, index) => describeStep(ms, index + 1, { intake, alerts, refused })),
    refusals: [...sumByCode(refused)].map(([code, count]) => ({ code, count })).sort((a, b) => b.count - a.count),
    zones: [...byZone],
    notes,
  };
}

function coverageShares({ area_km2: { soon, late, never } }: CoverageReport): StatisticsResponse['noticed'] {
  const all = soon + late + never;
  return all === 0 ? null : { share: (soon + late) / all, soon_share: soon / all };
}

interface Counted {
  readonly intake: readonly IngestStatsBucket[];
  readonly alerts: readonly AlertCountBucket[];
  readonly refused: readonly RejectionBucket[];
}

function describeStep(fromMs: number, number: number, counted: Counted): StatisticsResponse['steps'][number] {
  const isOwn = ({ step }: { readonly step: number }): boolean => step === number;
  const intake = counted.intake.filter(isOwn);
  // All devices are sampled together, so the maximum is the bucket's number of samples.
  const samples = Math.max(0, ...intake.map((each) => each.samples));
  return {
    from: new Date(fromMs).toISOString(),
    devices: samples === 0 ? 0 : sumOf(intake, 'heard') / samples,
    readings: sumOf(intake, 'readings'),
    packs: sumOf(intake, 'packs'),
    refused: sumOf(counted.refused.filter(isOwn), 'refused'),
    alerts: bySeverity(counted.alerts.filter(isOwn)),
  };
}

function sumOf<Name extends string>(items: readonly Readonly<Record<Name, number>>[], name: Name): number {
  return items.reduce((sum, item) => sum + item[name], 0);
}

function bySeverity(steps: readonly AlertCountBucket[]): Partial<Record<Severity, number>> {
  const counts: Partial<Record<Severity, number>> = {};
  for (const { severity, alerts } of steps) counts[severity] = (counts[severity] ?? 0) + alerts;
  return counts;
}

function sumByCode(steps: readonly RejectionBucket[]): ReadonlyMap<string, number> {
  const sums = new Map<string, number>();
  for (const { code, refused } of steps) sums.set(code, (sums.get(code) ?? 0) + refused);
  return sums;
}
