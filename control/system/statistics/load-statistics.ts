import type { CoverageReport } from '../../../contracts/api/coverage.ts';
import type { Statistics } from '../../../contracts/api/statistics.ts';
import { QUARTER_HOUR_S } from '../../../contracts/redis/ingest-counts.ts';
import type { Severity } from '../../../core/alerts/alert.ts';
import { accept } from '../../../core/result.ts';
import { openTimeZone, bucketSizeForRange, type LocalTime } from '../../../core/time/local-steps.ts';
import type { Actor } from '../../actor.ts';
import type { CoverageService } from '../../fleet/coverage/coverage-service.ts';
import type { DeviceStores } from '../../fleet/devices/presence.ts';
import { type Outcome, rejectField } from '../../outcome.ts';
import { TtlCache } from '../../ttl-cache.ts';
import type { ZoneMembershipCache } from '../../fleet/zones/zone-membership.ts';
import { countAlerts, type AlertBucket } from './alert-statistics.ts';
import { loadCurrentStatistics } from './current-statistics.ts';
import { loadIntake, type IntakeBucket } from './intake-statistics.ts';
import { findAnnotations } from './annotations.ts';
import { countRejections, type RejectionBucket } from './rejection-statistics.ts';
import { resolveStatisticsScope, type StatisticsScope } from './statistics-scope.ts';
import { loadNotificationDelays, NO_NOTIFICATION_DELAYS } from './notification-delays.ts';
import { availabilityOf, loadZoneStatistics } from './zone-statistics.ts';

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
  readonly #short = new TtlCache<Omit<Statistics, 'noticed'>>(1000);
  readonly #long = new TtlCache<Omit<Statistics, 'noticed'>>(60_000);

  constructor(stores: StatisticsStores) {
    this.#stores = stores;
  }

  async load(
    actor: Actor,
    { from, to, time_zone: timeZone, ...narrowed }: StatisticsQuery,
  ): Promise<Outcome<Statistics>> {
    const localTime = openTimeZone(timeZone);
    if (localTime === undefined) {
      return rejectField('time_zone', 'is not the name of a time zone, such as Europe/Budapest');
    }
    const fromMs = Math.floor(Date.parse(from) / QUARTER_MS) * QUARTER_MS;
    const toMs = Math.ceil(Date.parse(to) / QUARTER_MS) * QUARTER_MS;
    if (toMs - fromMs > MAX_RANGE_MS) return rejectField('from', 'is more than 400 days before to');
    const scope = await resolveStatisticsScope(this.#stores.database, actor, narrowed);
    if (!scope.ok) return scope;
    const key = JSON.stringify([fromMs, toMs, timeZone, scope.value.zones, scope.value.device ?? null]);
    const cache = toMs - fromMs > LONG_RANGE_MS ? this.#long : this.#short;
    const range = { fromMs, toMs, timeZone, localTime };
    const statistics = await cache.get(key, async () => await computeStatistics(this.#stores, scope.value, range));
    const isUnfiltered = narrowed.zone === undefined && narrowed.device === undefined;
    return accept({
      ...statistics,
      noticed: isUnfiltered ? coverageShares(await this.#stores.coverage.find(actor)) : null,
    });
  }
}

interface Range {
  readonly fromMs: number;
  readonly toMs: number;
  readonly timeZone: string;
  readonly localTime: LocalTime;
}

async function computeStatistics(
  stores: StatisticsStores,
  { zones, device }: Pick<StatisticsScope, 'zones' | 'device'>,
  { fromMs, toMs, timeZone, localTime }: Range,
): Promise<Omit<Statistics, 'noticed'>> {
  const { database } = stores;
  const step = bucketSizeForRange(fromMs, toMs);
  const stepsMs = localTime.bucketStarts(fromMs, toMs, step);
  const scope = { zones, device, stepsS: stepsMs.map((ms) => ms / 1000), toS: toMs / 1000 };

  // Run sequentially, so that other queries can interleave on the embedded database's single session.
  const now = await loadCurrentStatistics(stores, scope);
  const intake = await loadIntake(database, scope);
  const { steps: alerts, acknowledged } = await countAlerts(database, scope);
  const told = alerts.length === 0 ? NO_NOTIFICATION_DELAYS : await loadNotificationDelays(database, scope);
  const refused = await countRejections(database, scope);
  const byZone = await loadZoneStatistics(database, stores.zoneMembership, scope, intake);
  const notes = await findAnnotations(database, scope, { intake, refused, zones: byZone.map(({ zone }) => zone) });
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

function coverageShares({ area_km2: { soon, late, never } }: CoverageReport): Statistics['noticed'] {
  const all = soon + late + never;
  return all === 0 ? null : { share: (soon + late) / all, soon_share: soon / all };
}

interface Counted {
  readonly intake: readonly IntakeBucket[];
  readonly alerts: readonly AlertBucket[];
  readonly refused: readonly RejectionBucket[];
}

function describeStep(fromMs: number, number: number, counted: Counted): Statistics['steps'][number] {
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

function bySeverity(steps: readonly AlertBucket[]): Partial<Record<Severity, number>> {
  const counts: Partial<Record<Severity, number>> = {};
  for (const { severity, alerts } of steps) counts[severity] = (counts[severity] ?? 0) + alerts;
  return counts;
}

function sumByCode(steps: readonly RejectionBucket[]): ReadonlyMap<string, number> {
  const sums = new Map<string, number>();
  for (const { code, refused } of steps) sums.set(code, (sums.get(code) ?? 0) + refused);
  return sums;
}
