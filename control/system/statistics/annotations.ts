import type { Pool } from 'pg';
import type { NamedRef } from '../../../contracts/api/common.ts';
import type { StatisticsResponse } from '../../../contracts/api/statistics.ts';
import { deviceVisibleSql } from '../../actor.ts';
import type { IngestStatsBucket } from './intake-statistics.ts';
import type { RejectionBucket } from './rejection-statistics.ts';
import type { StatisticsScope } from './statistics-scope.ts';

interface Counted {
  readonly intake: readonly IngestStatsBucket[];
  readonly refused: readonly RejectionBucket[];
  readonly zones: readonly (NamedRef | null)[];
}

export async function buildChartAnnotations(
  database: Pool,
  scope: StatisticsScope,
  { intake, refused, zones }: Counted,
): Promise<StatisticsResponse['notes']> {
  return {
    silent: scope.device === undefined ? findOfflinePeak(scope, intake, zones) : null,
    refused: await findRejectionPeak(database, scope, refused),
  };
}

const toTimestamp = (seconds = 0): string => new Date(seconds * 1000).toISOString();

/**
 * Finds the bucket with the most offline devices, if that is at least one above the median, and the zone most affected.
 */
export function findOfflinePeak(
  { stepsS }: Pick<StatisticsScope, 'stepsS'>,
  intake: readonly IngestStatsBucket[],
  zones: readonly (NamedRef | null)[],
): StatisticsResponse['notes']['silent'] {
  const offline = stepsS.map((_, index) => averageOffline(intake.filter(({ step }) => step === index + 1)));
  const peak = Math.max(0, ...offline);
  const median = [...offline].sort((a, b) => a - b)[Math.floor(offline.length / 2)] ?? 0;
  if (peak < median + 1) return null;
  const at = offline.indexOf(peak);
  const own = intake.filter(({ step }) => step === at + 1);
  const offlineInZone = (zone: NamedRef | null): number =>
    zone === null ? 0 : averageOffline(own.filter((each) => each.zones.includes(zone.id)));
  const zone = [...zones].sort((a, b) => offlineInZone(b) - offlineInZone(a))[0] ?? null;
  // Name the zone only if it accounts for at least half.
  return {
    from: toTimestamp(stepsS[at]),
    devices: Math.round(peak),
    zone: offlineInZone(zone) >= peak / 2 ? zone : null,
  };
}

function averageOffline(steps: readonly IngestStatsBucket[]): number {
  const samples = Math.max(0, ...steps.map((step) => step.samples));
  if (samples === 0) return 0;
  return steps.reduce((sum, { devices, heard }) => sum + devices - heard, 0) / samples;
}

/** Fewer rejections than this are normal and not annotated. */
const MIN_REJECTED = 10;

async function findRejectionPeak(
  database: Pool,
  { stepsS, toS, zones, device }: StatisticsScope,
  refused: readonly RejectionBucket[],
): Promise<StatisticsResponse['notes']['refused']> {
  const sums = stepsS.map((_, index) =>
    refused.reduce((sum, each) => sum + (each.step === index + 1 ? each.refused : 0), 0),
  );
  const peak = Math.max(0, ...sums);
  const others = (sums.reduce((sum, each) => sum + each, 0) - peak) / Math.max(1, sums.length - 1);
  if (peak < MIN_REJECTED || peak < 2 * others) return null;
  const at = sums.indexOf(peak);
  const [worst] = refused.filter(({ step }) => step === at + 1).sort((a, b) => b.refused - a.refused);
  if (worst === undefined) return null;
  const { rows } = await database.query<{ devices: number }>(
    `SELECT count(DISTINCT r.device_id)::int AS devices FROM refused_quarters r
     WHERE r.time >= to_timestamp($1::float8) AND r.time < to_timestamp($2::float8) AND r.code = $3 AND r.device_id <> ''
       AND ($4::text IS NULL OR r.device_id = $4)
       AND ($5::text[] IS NULL OR r.device_id IN (SELECT d.id FROM devices d WHERE ${deviceVisibleSql('$5')}))`,
    [stepsS[at], stepsS[at + 1] ?? toS, worst.code, device ?? null, zones],
  );
  return { from: toTimestamp(stepsS[at]), code: worst.code, devices: rows[0]?.devices ?? 0 };
}
