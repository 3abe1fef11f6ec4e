import type { BacktestResult } from '../../../contracts/api/jobs.ts';
import type { Rule, ThresholdRule } from '../../../core/detection/rules/rule.ts';
import { converterBetween } from '../../../core/telemetry/unit-conversion.ts';
import { HOUR_S } from '../../../core/time/units.ts';
import { keptRollupsSql } from '../../../platform/postgres/readings/voided-rollups.ts';
import type { DatabaseStore } from '../../stores.ts';
import { runThrottled, type DatabaseBudget } from './database-budget.ts';

interface Span {
  readonly fromUs: number;
  readonly toUs: number;
}

interface PeakRow {
  readonly at_ms: number;
  readonly unit: string | null;
  readonly min: number;
  readonly max: number;
}

const STEPS = 144;
/** Maximum number of rollup rows read per statement. */
const MAX_ROWS_PER_QUERY = 10_000;
const MAX_MINUTE_ROLLUP_SPAN_S = 2 * 86_400;

/**
 * Returns the most extreme value across the devices for each time step, to help choose a threshold. Empty unless the
 * rule is a threshold rule.
 */
export async function loadPeakReadings(
  { database }: DatabaseStore,
  rule: Rule,
  { devices, fromUs, toUs }: Span & { readonly devices: readonly string[] },
  pace: DatabaseBudget,
): Promise<BacktestResult['peaks']> {
  if (rule.kind !== 'threshold' || devices.length === 0) return [];
  const lengthS = (toUs - fromUs) / 1e6;
  const [rollup, rollupS] =
    lengthS <= MAX_MINUTE_ROLLUP_SPAN_S ? (['minute', 60] as const) : (['hour', HOUR_S] as const);
  const series = ['m.device_id', 'm.metric_id', 'to_timestamp($3::float8)', 'to_timestamp($4::float8)'] as const;
  const stepS = Math.ceil(lengthS / STEPS / rollupS) * rollupS;
  const metrics = devices.length * rule.scope.metrics.length;
  const windowS = Math.max(1, Math.floor((MAX_ROWS_PER_QUERY / metrics) * (rollupS / stepS))) * stepS;
  const peaks = new Map<number, number>();
  for (let atS = Math.floor(fromUs / 1e6 / stepS) * stepS; atS < toUs / 1e6; atS += windowS) {
    const { rows } = await runThrottled(pace, async () =>
      database.query<PeakRow>(
        `SELECT (floor(extract(epoch FROM r.time) / $5::float8) * $5 * 1000)::float8 AS at_ms, m.unit,
           min(r.min + coalesce(c.value, 0)), max(r.max + coalesce(c.value, 0))
         FROM metrics m CROSS JOIN LATERAL ${keptRollupsSql(rollup, atS * 1000, series)} r
         LEFT JOIN LATERAL (SELECT CASE WHEN replaced_at <= r.time THEN 0 ELSE value_offset END AS value FROM calibrations
           WHERE device_id = m.device_id AND metric_id = m.metric_id AND in_force_from <= r.time ORDER BY id DESC LIMIT 1) c ON true
         WHERE m.device_id = ANY($1) AND m.name = ANY($2) AND r.numbers > 0
         GROUP BY 1, 2`,
        [devices, rule.scope.metrics, atS, Math.min(atS + windowS, toUs / 1e6), stepS],
      ),
    );
    for (const { at_ms: atMs, unit, ...row } of rows) {
      const convert = rule.unit === undefined || unit === null ? undefined : converterBetween(unit, rule.unit)?.convert;
      const [min, max] = [row.min, row.max].map((value) => convert?.(value) ?? value);
      if (min === undefined || max === undefined) continue;
      const known = peaks.get(atMs);
      peaks.set(atMs, extremeOf(rule, [min, max, ...(known === undefined ? [] : [known])]));
    }
  }
  return [...peaks].sort(([a], [b]) => a - b).map(([atMs, value]) => ({ at: new Date(atMs).toISOString(), value }));
}

function extremeOf({ when, limit, or_below: lower }: ThresholdRule, values: readonly number[]): number {
  if (when === 'above' && lower !== undefined) {
    const [min, max] = [Math.min(...values), Math.max(...values)];
    return lower.limit - min > max - limit ? min : max;
  }
  if (when === 'below') return Math.min(...values);
  return when === 'above' ? Math.max(...values) : Math.max(...values.map(Math.abs));
}
