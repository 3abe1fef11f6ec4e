import type { BacktestResult } from '../../../contracts/api/jobs.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { converterBetween } from '../../../core/telemetry/unit-conversion.ts';
import type { DatabaseStore } from '../../stores.ts';
import { askInTurn, type Pace } from './pace.ts';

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
const HOUR_S = 3600;
/** Rollups of a statement. */
const MOST_ROWS = 10_000;
const BY_MINUTES_UP_TO_S = 2 * 86_400;

/** The strongest value of any of the devices in each step: what a limit can be set by. Empty for rules that compare something else. */
export async function loadPeaks(
  { database }: DatabaseStore,
  rule: Rule,
  { devices, fromUs, toUs }: Span & { readonly devices: readonly string[] },
  pace: Pace,
): Promise<BacktestResult['peaks']> {
  if (rule.kind !== 'threshold' || devices.length === 0) return [];
  const lengthS = (toUs - fromUs) / 1e6;
  const [table, everyS] = lengthS <= BY_MINUTES_UP_TO_S ? ['readings_minute', 60] : ['readings_hour', HOUR_S];
  const stepS = Math.ceil(lengthS / STEPS / everyS) * everyS;
  const metrics = devices.length * rule.scope.metrics.length;
  const chunkS = Math.max(1, Math.floor((MOST_ROWS / metrics) * (everyS / stepS))) * stepS;
  const peaks = new Map<number, number>();
  for (let atS = Math.floor(fromUs / 1e6 / stepS) * stepS; atS < toUs / 1e6; atS += chunkS) {
    const { rows } = await askInTurn(pace, async () =>
      database.query<PeakRow>(
        `SELECT (floor(extract(epoch FROM r.time) / $5::float8) * $5 * 1000)::float8 AS at_ms, m.unit, min(r.min), max(r.max)
         FROM metrics m JOIN ${table} r ON r.device_id = m.device_id AND r.metric_id = m.metric_id
         WHERE m.device_id = ANY($1) AND m.name = ANY($2) AND r.numbers > 0
           AND r.time >= to_timestamp($3::float8) AND r.time < to_timestamp($4::float8)
         GROUP BY 1, 2`,
        [devices, rule.scope.metrics, atS, Math.min(atS + chunkS, toUs / 1e6), stepS],
      ),
    );
    for (const { at_ms: atMs, unit, ...row } of rows) {
      const convert = rule.unit === undefined || unit === null ? undefined : converterBetween(unit, rule.unit)?.convert;
      const [min, max] = [row.min, row.max].map((value) => convert?.(value) ?? value);
      if (min === undefined || max === undefined) continue;
      const known = peaks.get(atMs);
      peaks.set(atMs, strongerOf(rule.when, [min, max, ...(known === undefined ? [] : [known])]));
    }
  }
  return [...peaks].sort(([a], [b]) => a - b).map(([atMs, value]) => ({ at: new Date(atMs).toISOString(), value }));
}

function strongerOf(when: 'above' | 'below' | 'beyond', values: readonly number[]): number {
  if (when === 'below') return Math.min(...values);
  return when === 'above' ? Math.max(...values) : Math.max(...values.map(Math.abs));
}
