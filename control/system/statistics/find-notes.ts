import type { Pool } from 'pg';
import type { NamedRef } from '../../../contracts/api/common.ts';
import type { Statistics } from '../../../contracts/api/statistics.ts';
import { deviceVisibleSql } from '../../actor.ts';
import type { IntakeStep } from './intake-figures.ts';
import type { RefusedStep } from './refusal-figures.ts';
import type { StatisticsScope } from './statistics-scope.ts';

interface Counted {
  readonly intake: readonly IntakeStep[];
  readonly refused: readonly RefusedStep[];
  readonly zones: readonly (NamedRef | null)[];
}

/** What stands out of the figures, for words beside it on a plot. */
export async function findNotes(
  database: Pool,
  scope: StatisticsScope,
  { intake, refused, zones }: Counted,
): Promise<Statistics['notes']> {
  return {
    silent: scope.device === undefined ? findSilence(scope, intake, zones) : null,
    refused: await explainRefused(database, scope, refused),
  };
}

const momentOf = (seconds = 0): string => new Date(seconds * 1000).toISOString();

/** When one device more at least was missing than usually, and where most of them were. */
export function findSilence(
  { stepsS }: Pick<StatisticsScope, 'stepsS'>,
  intake: readonly IntakeStep[],
  zones: readonly (NamedRef | null)[],
): Statistics['notes']['silent'] {
  const missing = stepsS.map((_, index) => missingIn(intake.filter(({ step }) => step === index + 1)));
  const most = Math.max(0, ...missing);
  const usual = [...missing].sort((a, b) => a - b)[Math.floor(missing.length / 2)] ?? 0;
  if (most < usual + 1) return null;
  const at = missing.indexOf(most);
  const own = intake.filter(({ step }) => step === at + 1);
  const there = (zone: NamedRef | null): number =>
    zone === null ? 0 : missingIn(own.filter((each) => each.zones.includes(zone.id)));
  const zone = [...zones].sort((a, b) => there(b) - there(a))[0] ?? null;
  // Named only where it explains the most part.
  return { from: momentOf(stepsS[at]), devices: Math.round(most), zone: there(zone) >= most / 2 ? zone : null };
}

/** Devices that were in service and not heard, on average. */
function missingIn(steps: readonly IntakeStep[]): number {
  const samples = Math.max(0, ...steps.map((step) => step.samples));
  if (samples === 0) return 0;
  return steps.reduce((sum, { devices, heard }) => sum + devices - heard, 0) / samples;
}

/** Fewer are refused on a good day. */
const LEAST_REFUSED = 10;

async function explainRefused(
  database: Pool,
  { stepsS, toS, zones, device }: StatisticsScope,
  refused: readonly RefusedStep[],
): Promise<Statistics['notes']['refused']> {
  const sums = stepsS.map((_, index) =>
    refused.reduce((sum, each) => sum + (each.step === index + 1 ? each.refused : 0), 0),
  );
  const most = Math.max(0, ...sums);
  const others = (sums.reduce((sum, each) => sum + each, 0) - most) / Math.max(1, sums.length - 1);
  if (most < LEAST_REFUSED || most < 2 * others) return null;
  const at = sums.indexOf(most);
  const [worst] = refused.filter(({ step }) => step === at + 1).sort((a, b) => b.refused - a.refused);
  if (worst === undefined) return null;
  const { rows } = await database.query<{ devices: number }>(
    `SELECT count(DISTINCT r.device_id)::int AS devices FROM refused_quarters r
     WHERE r.time >= to_timestamp($1::float8) AND r.time < to_timestamp($2::float8) AND r.code = $3 AND r.device_id <> ''
       AND ($4::text IS NULL OR r.device_id = $4)
       AND ($5::text[] IS NULL OR r.device_id IN (SELECT d.id FROM devices d WHERE ${deviceVisibleSql('$5')}))`,
    [stepsS[at], stepsS[at + 1] ?? toS, worst.code, device ?? null, zones],
  );
  return { from: momentOf(stepsS[at]), code: worst.code, devices: rows[0]?.devices ?? 0 };
}
