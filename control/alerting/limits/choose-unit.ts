import type { LimitRequest } from '../../../core/detection/rules/plan-limits.ts';
import { successResult } from '../../../core/result.ts';
import { familiarUnitOf } from '../../../core/telemetry/familiar-unit.ts';
import { compatibleUnits, converterBetween, suggestUnit } from '../../../core/telemetry/unit-conversion.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { fieldErrorOutcome, type Outcome } from '../../outcome.ts';
import type { Queryable } from './load-limits.ts';

const MAX_SUGGESTED_UNITS = 4;
const TEMPERATURE_NAME = /temp/i;
/** People write these for degrees. */
const DEGREE_LETTERS: ReadonlyMap<string, string> = new Map([
  ['C', 'coulomb'],
  ['F', 'farad'],
]);

interface StoredSeries {
  readonly unit: string | null;
  readonly is_number: boolean;
}

export interface UnitHints {
  /** The unit of the limit that is replaced. */
  readonly inherited: string | undefined;
  /** Secondary units in which any device sends the metric. */
  readonly sent: readonly string[];
}

/** How the target's devices store the metric, the most common way first. A target without any has that of the others. */
async function loadStoredSeries(database: Queryable, { zones }: Actor, { metric, site, device }: LimitRequest) {
  const { rows } = await database.query<StoredSeries & { is_own: boolean }>(
    `SELECT m.unit, m.is_number IS NOT false AS is_number, d.id = coalesce($3, d.id) AND ${deviceVisibleSql('$4')} AS is_own
     FROM metrics m JOIN devices d ON d.id = m.device_id
     WHERE m.name = $2 AND d.retired_at IS NULL AND ${deviceVisibleSql('$1')} GROUP BY 1, 2, 3 ORDER BY count(*) DESC, 1`,
    [zones, metric, device ?? null, site === undefined ? null : [site]],
  );
  return { own: rows.filter((row) => row.is_own), all: rows };
}

/** The unit that the limit's numbers are meant in. Refuses a limit that none of its devices could ever cross. */
export async function chooseUnit(
  database: Queryable,
  actor: Actor,
  request: LimitRequest,
  { inherited, sent }: UnitHints,
): Promise<Outcome<string | undefined>> {
  const { metric, state, above, unit } = request;
  const { own, all } = await loadStoredSeries(database, actor, request);
  const isAlways = (has: (series: StoredSeries) => boolean): boolean => own.length > 0 && own.every(has);
  if (state !== undefined) {
    if (!isAlways((series) => series.is_number && series.unit !== null)) return successResult(undefined);
    return fieldErrorOutcome('state', `is for on/off values, but ${metric} is a number: use above or below`);
  }
  if (isAlways((series) => !series.is_number)) {
    const field = above === undefined ? 'below' : 'above';
    return fieldErrorOutcome(
      field,
      `needs a number, but ${metric} is an on/off value or a text. For an on/off value, use state`,
    );
  }
  const fits = (wanted: string): boolean =>
    !isAlways((series) => series.unit !== null && converterBetween(series.unit, wanted) === undefined);
  const stored = (own.length > 0 ? own : all).flatMap((series) => series.unit ?? []);
  if (unit !== undefined) {
    const meant = suggestUnit(unit);
    const isTemperature = stored.includes('Cel') || TEMPERATURE_NAME.test(metric);
    if (DEGREE_LETTERS.has(unit) && isTemperature && !stored.includes(unit))
      return fieldErrorOutcome('unit', `${unit} is the ${DEGREE_LETTERS.get(unit)}: for degrees, write ${meant}`);
    if (fits(unit)) return successResult(unit);
    const [usual = ''] = stored;
    const fitting = new Set([...sent.filter(fits), familiarUnitOf(usual, 1, metric), ...compatibleUnits(usual)]);
    const listed = [...fitting].slice(0, MAX_SUGGESTED_UNITS).join(', ');
    const advice = meant !== undefined && fits(meant) ? `write ${meant}` : `use one of ${listed}`;
    return fieldErrorOutcome('unit', `${unit} is a unit of another quantity than ${metric}: ${advice}`);
  }
  if (inherited !== undefined && fits(inherited)) return successResult(inherited);
  const used = stored.flatMap((primary) => {
    const secondary = sent.filter((each) => converterBetween(primary, each) !== undefined);
    return secondary.length > 0 ? secondary : [primary];
  });
  const [first] = used;
  if (first === undefined || used.every((other) => converterBetween(first, other)?.convert(1) === 1))
    return successResult(first);
  return fieldErrorOutcome('unit', `is needed, because devices send ${metric} in ${[...new Set(used)].join(' and ')}`);
}
