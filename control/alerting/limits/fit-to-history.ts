import { appliesToDevice, resolveDrafts, type LimitRule } from '../../../core/detection/rules/exceptions.ts';
import { canConvertToRuleUnit } from '../../../core/detection/rules/rule-unit.ts';
import { checkLimitFit, MAX_FITTED_DEVICES } from '../../../core/health/limit-findings.ts';
import { findMisfits, isNumericLimit, NO_HISTORY, withFittedMargins } from '../../../core/health/limit-fit.ts';
import type { NumericLimit, ValueHistory } from '../../../core/health/limit-fit.ts';
import { displayUnitOf, type ValueUnit } from '../../../core/telemetry/value-unit.ts';
import { DAY_US } from '../../../core/time/units.ts';
import { rollupsSql } from '../../../platform/postgres/readings/minutes.ts';
import { formatTimestamptz } from '../../../platform/postgres/readings/series-query.ts';
import { STATED_UNIT_SQL, UNIT_CHOICE_COLUMNS } from '../../fleet/metrics/value-units.ts';
import { deviceAtSiteSql } from '../../fleet/zones/device-in-zone.ts';
import { parseRuleRows, SELECT_RULES_SQL, type Queryable } from './load-limits.ts';

const HISTORY_US = 7 * DAY_US;

/** `calibrated_series` is planned again for each series, so only those with corrections go through it. */
const SELECT_HISTORIES = `
  SELECT m.name, m.unit, ${STATED_UNIT_SQL} AS "statedUnit", ${UNIT_CHOICE_COLUMNS}, coalesce(
    CASE WHEN EXISTS (SELECT FROM calibrations c WHERE (c.device_id, c.metric_id) = (m.device_id, m.metric_id))
           OR EXISTS (SELECT FROM reading_voids v WHERE (v.device_id, v.metric_id) = (m.device_id, m.metric_id))
      THEN (SELECT json_agg(ARRAY[min, value, max]) FROM calibrated_series(m.device_id, m.name, $3, $4, '1 hour')
            WHERE value IS NOT NULL AND m.is_number IS NOT false)
      ELSE (SELECT json_agg(ARRAY[min, sum / numbers, max])
            FROM ${rollupsSql('hour', 0, ['m.device_id', 'm.metric_id', '$3', '$4'])} h WHERE numbers > 0 AND sum IS NOT NULL) END,
    (SELECT json_agg(ARRAY[value, value, value]) FROM calibrated_latest(m.device_id, m.name) WHERE value IS NOT NULL),
    '[]') AS hours
  FROM unnest($1::text[], $2::text[]) WITH ORDINALITY AS s (device, metric, ordinal)
  LEFT JOIN metrics m ON m.device_id = s.device AND m.name = s.metric ORDER BY s.ordinal`;

/** The corrected history of each series, in order. */
export async function loadHistories(
  database: Queryable,
  series: readonly { readonly device: string; readonly rule: NumericLimit }[],
): Promise<readonly ValueHistory[]> {
  const nowUs = Date.now() * 1000;
  const { rows } = await database.query<ValueUnit & ValueHistory>(SELECT_HISTORIES, [
    series.map(({ device }) => device),
    series.map(({ rule }) => rule.scope.metrics[0]),
    formatTimestamptz(nowUs - HISTORY_US),
    formatTimestamptz(nowUs + DAY_US),
  ]);
  return rows.map((row) => ({ ...row, displayUnit: displayUnitOf(row) }));
}

/** The first of the devices that a limit would watch. A wider limit ignores simulated devices. */
export async function loadWatchedDevices(database: Queryable, rule: NumericLimit) {
  const { metrics, zones, devices } = rule.scope;
  const { rows } = await database.query<{ id: string; name: string; zones: string[]; unit: string | null }>(
    `SELECT d.id, coalesce(d.name, d.id) AS name, array_remove(ARRAY[z.id], NULL) AS zones, m.unit
     FROM metrics m JOIN devices d ON d.id = m.device_id LEFT JOIN zones z ON ${deviceAtSiteSql()}
     WHERE m.name = ANY($1) AND NOT d.disabled
       AND ($2::text[] IS NULL OR z.id = ANY($2)) AND (d.id = ANY($3) OR $3 IS NULL AND d.status = 'Actual') ORDER BY d.id`,
    [metrics, zones, devices],
  );
  const others = await database.query<{ definition: unknown }>(
    `${SELECT_RULES_SQL} WHERE r.stored_definition->'scope'->'metrics' ?| $1
       AND ($2::text[] IS NULL OR r.stored_definition->'scope'->'devices' ?| $2)`,
    [metrics, rule.limit_for === 'all' ? null : rows.map(({ id }) => id)],
  );
  const [resolved] = resolveDrafts([rule], parseRuleRows(others.rows));
  return rows
    .filter((row) => resolved?.kind === 'threshold' && appliesToDevice(resolved, { ...row, device: row.id, tags: [] }))
    .filter(({ unit }) => canConvertToRuleUnit(rule, unit))
    .slice(0, MAX_FITTED_DEVICES);
}

/** Gives a planned limit its default margin, and checks it. @param before the version whose margin may stay */
export async function fitToHistory(database: Queryable, planned: LimitRule, before: LimitRule | undefined) {
  if (!isNumericLimit(planned)) return { rule: planned, findings: [] };
  const devices = await loadWatchedDevices(database, planned);
  const series = devices.map(({ id }) => ({ device: id, rule: planned }));
  // Without devices, the range of the quantity still applies.
  const histories = series.length > 0 ? await loadHistories(database, series) : [NO_HISTORY];
  const rule = withFittedMargins(planned, histories, before);
  const misfits = histories.map((history, index) => ({
    device: devices[index] ?? { id: '' },
    displayUnit: history.displayUnit,
    misfits: findMisfits(rule, history),
  }));
  return { rule, findings: checkLimitFit(rule, misfits) };
}
