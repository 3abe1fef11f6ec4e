import type { CoverageReport } from '../../../contracts/api/coverage.ts';
import type { Statistics } from '../../../contracts/api/statistics.ts';
import { QUARTER_HOUR_S } from '../../../contracts/redis/ingest-counts.ts';
import type { Severity } from '../../../core/alerts/alert.ts';
import { accept } from '../../../core/result.ts';
import { openTimeZone, bucketSizeForRange, type LocalTime } from '../../../core/time/local-steps.ts';
import type { Actor } from '../../actor.ts';
import type { CoverageService } from '../../fleet/coverage/coverage-service.ts';
import type { DeviceStores } from '../../fleet/devices/presence.ts';
import { rejectWith, type Outcome } from '../../outcome.ts';
import { TtlCache } from '../../ttl-cache.ts';
import type { ZoneMembershipCache } from '../../fleet/zones/zone-membership.ts';
import { countAlerts, type AlertStep } from './alert-figures.ts';
import { loadCurrentFigures } from './current-figures.ts';
import { loadIntake, type IntakeStep } from './intake-figures.ts';
import { findNotes } from './find-notes.ts';
import { countRefused, type RefusedStep } from './refusal-figures.ts';
import { findScope, type StatisticsScope } from './statistics-scope.ts';
import { loadTold, NOBODY_TOLD } from './told-figures.ts';
import { availabilityOf, loadZoneFigures } from './zone-figures.ts';

export interface StatisticsStores extends DeviceStores {
  readonly blindSpots: CoverageService;
  readonly members: ZoneMembershipCache;
}

export interface StatisticsChoice {
  readonly from: string;
  readonly to: string;
  readonly time_zone: string;
  readonly zone?: string | undefined;
  readonly device?: string | undefined;
}

const QUARTER_MS = QUARTER_HOUR_S * 1000;
const LONGEST_MS = 400 * 86_400_000;

/** Whoever looks at a year does not look for what came this minute. */
const SHORT_MS = 8 * 86_400_000;

/** What has come, who was heard and what was told in a range of time, which is widened to whole quarters of an hour. */
export class StatisticsDesk {
  readonly #stores: StatisticsStores;
  readonly #short = new TtlCache<Omit<Statistics, 'noticed'>>(1000);
  readonly #long = new TtlCache<Omit<Statistics, 'noticed'>>(60_000);

  constructor(stores: StatisticsStores) {
    this.#stores = stores;
  }

  async load(
    actor: Actor,
    { from, to, time_zone: timeZone, ...narrowed }: StatisticsChoice,
  ): Promise<Outcome<Statistics>> {
    const localTime = openTimeZone(timeZone);
    if (localTime === undefined) {
      return refuseMember('time_zone', 'is not the name of a time zone, such as Europe/Budapest');
    }
    const fromMs = Math.floor(Date.parse(from) / QUARTER_MS) * QUARTER_MS;
    const toMs = Math.ceil(Date.parse(to) / QUARTER_MS) * QUARTER_MS;
    if (toMs - fromMs > LONGEST_MS) return refuseMember('from', 'is more than 400 days before to');
    const scope = await findScope(this.#stores.database, actor, narrowed);
    if (!scope.ok) return scope;
    const key = JSON.stringify([fromMs, toMs, timeZone, scope.value.zones, scope.value.device ?? null]);
    const recent = toMs - fromMs > SHORT_MS ? this.#long : this.#short;
    const range = { fromMs, toMs, timeZone, localTime };
    const figures = await recent.get(key, async () => await sumUp(this.#stores, scope.value, range));
    const isWhole = narrowed.zone === undefined && narrowed.device === undefined;
    return accept({ ...figures, noticed: isWhole ? sharesOf(await this.#stores.blindSpots.find(actor)) : null });
  }
}

interface Range {
  readonly fromMs: number;
  readonly toMs: number;
  readonly timeZone: string;
  readonly localTime: LocalTime;
}

async function sumUp(
  stores: StatisticsStores,
  { zones, device }: Pick<StatisticsScope, 'zones' | 'device'>,
  { fromMs, toMs, timeZone, localTime }: Range,
): Promise<Omit<Statistics, 'noticed'>> {
  const { database } = stores;
  const step = bucketSizeForRange(fromMs, toMs);
  const stepsMs = localTime.bucketStarts(fromMs, toMs, step);
  const scope = { zones, device, stepsS: stepsMs.map((ms) => ms / 1000), toS: toMs / 1000 };

  // One after the other: an embedded database has one session for everybody, who come in between.
  const now = await loadCurrentFigures(stores, scope);
  const intake = await loadIntake(database, scope);
  const { steps: alerts, acknowledged } = await countAlerts(database, scope);
  const told = alerts.length === 0 ? NOBODY_TOLD : await loadTold(database, scope);
  const refused = await countRefused(database, scope);
  const byZone = await loadZoneFigures(database, stores.members, scope, intake);
  const notes = await findNotes(database, scope, { intake, refused, zones: byZone.map(({ zone }) => zone) });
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

function sharesOf({ area_km2: { soon, late, never } }: CoverageReport): Statistics['noticed'] {
  const all = soon + late + never;
  return all === 0 ? null : { share: (soon + late) / all, soon_share: soon / all };
}

const refuseMember = (member: string, detail: string) =>
  rejectWith('schema-invalid', `${member} ${detail}`, [{ pointer: `/${member}`, detail }]);

interface Counted {
  readonly intake: readonly IntakeStep[];
  readonly alerts: readonly AlertStep[];
  readonly refused: readonly RefusedStep[];
}

function describeStep(fromMs: number, number: number, counted: Counted): Statistics['steps'][number] {
  const isOwn = ({ step }: { readonly step: number }): boolean => step === number;
  const intake = counted.intake.filter(isOwn);
  // All are looked at together: who was there all the time knows how often.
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

function bySeverity(steps: readonly AlertStep[]): Partial<Record<Severity, number>> {
  const counts: Partial<Record<Severity, number>> = {};
  for (const { severity, alerts } of steps) counts[severity] = (counts[severity] ?? 0) + alerts;
  return counts;
}

function sumByCode(steps: readonly RefusedStep[]): ReadonlyMap<string, number> {
  const sums = new Map<string, number>();
  for (const { code, refused } of steps) sums.set(code, (sums.get(code) ?? 0) + refused);
  return sums;
}
