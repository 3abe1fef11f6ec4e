/** Decides the unit that a limit's numbers are meant in. */
import type { LimitRequest } from '../../../core/detection/rules/plan-limits.ts';
import { successResult } from '../../../core/result.ts';
import type { CounterChoices } from '../../../core/telemetry/counter.ts';
import { converterBetween, isSameNumber, storedUnitOf, suggestUnit } from '../../../core/telemetry/unit-conversion.ts';
import { displayUnitOf, explainMisfit, type ValueUnit } from '../../../core/telemetry/value-unit.ts';
import { listSeries, readLatestReadings } from '../../../platform/postgres/readings/read-series.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { COUNTER_CHOICE_COLUMNS } from '../../fleet/metrics/metric-settings.ts';
import { STATED_UNIT_SQL, UNIT_CHOICE_COLUMNS } from '../../fleet/metrics/value-units.ts';
import { loadSeriesAs } from '../../fleet/readings/series-views.ts';
import { fieldErrorOutcome, type Outcome } from '../../outcome.ts';
import type { Queryable } from './load-limits.ts';

const TEMPERATURE_NAME = /temp/i;
/** People write these for degrees. */
const DEGREE_LETTERS: ReadonlyMap<string, string> = new Map([
  ['C', 'coulomb'],
  ['F', 'farad'],
]);
/** A number within this factor of a reading is in that reading's unit, if the other candidate is its square away. */
const NEAR_FACTOR = 10;

/** The devices that send the metric in the same way. */
interface SeriesGroup extends ValueUnit, CounterChoices {
  readonly statedUnit: string | null;
  readonly isNumber: boolean;
  readonly exampleDevice: string;
}

export interface UnitHints {
  /** The unit of the limit that is replaced. */
  readonly inherited: string | undefined;
  /** Whether a person typed the numbers, and so may mean the display unit. A program never does. */
  readonly isTyped?: boolean | undefined;
  /** Secondary units that an ingest of release 0.7.0 has seen for the metric. */
  readonly formerlySent?: readonly string[] | undefined;
}

export interface LimitUnit {
  readonly unit: string | undefined;
  /** Set if the request named no unit, and people read the value in this other one. */
  readonly shownIn?: string | undefined;
  /** Set if the request named no unit, and no device has sent the metric yet. */
  readonly isUnitUnknown?: boolean | undefined;
}

/** The most common way first. Includes sensors that are adopted, but whose first reading is not stored yet. */
export async function loadSeriesGroups(database: Queryable, { zones }: Actor, { metric, site, device }: LimitRequest) {
  const { rows } = await database.query<SeriesGroup>(
    `SELECT m.name, m.unit, m.is_number IS NOT false AS "isNumber", ${STATED_UNIT_SQL} AS "statedUnit", ${UNIT_CHOICE_COLUMNS},
       ${COUNTER_CHOICE_COLUMNS}, min(d.id) AS "exampleDevice"
     FROM (SELECT device_id, name, unit, is_number, display_unit, counter FROM metrics
           UNION ALL SELECT device_id, metric, unit, true, NULL, NULL FROM metric_descriptions u
           WHERE NOT EXISTS (SELECT FROM metrics WHERE device_id = u.device_id AND name = u.metric)) m
     JOIN devices d ON d.id = m.device_id
     WHERE m.name = $2 AND d.retired_at IS NULL AND ${deviceVisibleSql('$1')}
       AND ($3::text IS NULL OR m.device_id = $3) AND ${deviceVisibleSql('$4')}
     GROUP BY 1, 2, 3, 4, 5, 6, 7, 8, 9 ORDER BY count(*) DESC, 2, 4`,
    [zones, metric, device ?? null, site === undefined ? null : [site]],
  );
  return rows.map((row) => ({ ...row, unit: storedUnitOf(row.unit ?? '')?.unit ?? row.unit }));
}

/** Refuses a limit that none of its devices could ever cross, or whose unit is in doubt. */
export async function chooseUnit(
  database: Queryable,
  actor: Actor,
  request: LimitRequest,
  { inherited, isTyped = false, formerlySent = [] }: UnitHints,
): Promise<Outcome<LimitUnit>> {
  const { metric, state, above, unit } = request;
  const own = await loadSeriesGroups(database, actor, request);
  // A target without any devices has the units of the others.
  const known = own.length > 0 ? own : await loadSeriesGroups(database, actor, { metric });
  const isAlways = (has: (series: SeriesGroup) => boolean): boolean => own.length > 0 && own.every(has);
  if (state !== undefined) {
    if (!isAlways((series) => series.isNumber && series.unit !== null)) return successResult({ unit: undefined });
    return fieldErrorOutcome('state', `is for on/off values, but ${metric} is a number: use above or below`);
  }
  if (isAlways((series) => !series.isNumber)) {
    const field = above === undefined ? 'below' : 'above';
    return fieldErrorOutcome(
      field,
      `needs a number, but ${metric} is an on/off value or a text. For an on/off value, use state`,
    );
  }
  const fits = (wanted: string): boolean =>
    !isAlways((series) => series.unit !== null && converterBetween(series.unit, wanted) === undefined);
  const groups = known.flatMap((series) =>
    series.unit === null ? [] : { ...series, unit: series.unit, shown: displayUnitOf(series) ?? series.unit },
  );
  if (unit !== undefined) {
    const stored = groups.map((series) => series.unit);
    const isTemperature = stored.includes('Cel') || TEMPERATURE_NAME.test(metric);
    if (DEGREE_LETTERS.has(unit) && isTemperature && !stored.includes(unit))
      return fieldErrorOutcome(
        'unit',
        `${unit} is the ${DEGREE_LETTERS.get(unit)}: for degrees, write ${suggestUnit(unit)}`,
      );
    const [usual] = groups;
    const misfit = usual && !fits(unit) ? explainMisfit(unit, metric, usual.unit, usual.shown) : undefined;
    return misfit === undefined ? successResult({ unit }) : fieldErrorOutcome('unit', misfit);
  }
  const sent = groups.flatMap(({ unit: stored, statedUnit }) => {
    const stated = (statedUnit === null ? formerlySent : [statedUnit]).filter((each) => converterBetween(stored, each));
    return stated.length > 0 ? stated : stored;
  });
  const isInherited = inherited !== undefined && fits(inherited);
  const chosen = isInherited ? inherited : sent[0];
  if (chosen === undefined) return successResult({ unit: undefined, isUnitUnknown: known.length === 0 });
  if (!isInherited && !sent.every((other) => isSameNumber(chosen, other)))
    return fieldErrorOutcome(
      'unit',
      `is needed, because devices send ${metric} in ${[...new Set(sent)].join(' and ')}`,
    );
  const other = groups.find(({ shown }) => converterBetween(chosen, shown) && !isSameNumber(chosen, shown));
  if (other === undefined || !isTyped || (await isEvidentlyIn(database, request, chosen, other)))
    return successResult({ unit: chosen, shownIn: other?.shown });
  const origin = isInherited ? 'the limit that this one replaces is' : 'is sent';
  const doubt = `${metric} is shown in ${other.shown}, but ${origin} in ${chosen}`;
  return fieldErrorOutcome('unit', `is needed, because ${doubt}: say which of the two you mean`);
}

/** Nobody means 101000 hPa, and scripts for earlier releases give such numbers in the unit that devices send. */
async function isEvidentlyIn(
  database: Queryable,
  { metric, above, below }: LimitRequest,
  unit: string,
  { exampleDevice, unit: stored, shown }: SeriesGroup & { readonly unit: string; readonly shown: string },
): Promise<boolean> {
  const isWithin = (factor: number, ratio = 1): boolean => ratio > 1 / factor && ratio < factor;
  if (isWithin(NEAR_FACTOR ** 2, converterBetween(unit, shown)?.scale(1))) return false;
  const series = (await listSeries(database, [exampleDevice])).filter(({ name }) => name === metric);
  const [latest] = await readLatestReadings(database, await loadSeriesAs(database, series, 'corrected'));
  const value = converterBetween(stored, unit)?.convert(Number(latest?.value)) ?? NaN;
  return isWithin(NEAR_FACTOR, (above ?? below ?? NaN) / value);
}
