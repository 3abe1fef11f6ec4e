import { listConfiguredSeries } from '../../../control/fleet/metrics/metric-settings.ts';
import { loadSeriesAs } from '../../../control/fleet/readings/series-views.ts';
import type { FormulaEvidenceFields } from '../../../core/alerts/formula-result.ts';
import type { InputReading } from '../../../core/detection/formula/input-reading.ts';
import { formulaOutcomeAt } from '../../../core/detection/formula/outcome.ts';
import { programOf } from '../../../core/detection/formula/program.ts';
import type { FormulaRule } from '../../../core/detection/rules/rule.ts';
import { readLatestReadings } from '../../../platform/postgres/readings/read-series.ts';
import type { Queryable } from '../../../platform/postgres/readings/series-query.ts';

export interface CurrentResult extends FormulaEvidenceFields {
  /** Time of the newest input, in Unix milliseconds. */
  readonly atMs: number;
}

/** Evaluates a formula on the device's newest readings that are not deleted. Undefined if its result is unknown. */
export async function loadCurrentResult(
  database: Queryable,
  rule: FormulaRule,
  device: string,
): Promise<CurrentResult | undefined> {
  const program = programOf(rule);
  const used = (await listConfiguredSeries(database, [device])).filter(({ name }) => program.metrics.includes(name));
  const series = await loadSeriesAs(database, used, 'corrected');
  const newest = await readLatestReadings(database, series);
  const readings = new Map<string, InputReading>();
  for (const [index, { name, unit }] of series.entries()) {
    const { timeUs, value } = newest[index] ?? {};
    if (timeUs !== undefined && (typeof value === 'number' || typeof value === 'boolean'))
      readings.set(name, { timeUs, value: Number(value), unit: unit ?? undefined });
  }
  const outcome = formulaOutcomeAt(program, (metric) => readings.get(metric), Date.now() * 1000);
  if (outcome.result === undefined) return undefined;
  const inputs = outcome.inputs.map(({ input: { name, metric }, value = null, unit }) => ({
    name,
    metric,
    value,
    unit,
  }));
  return {
    measure: outcome.result,
    formula: { text: program.text, is_condition: program.isCondition, unit: rule.unit, inputs },
    atMs: Math.max(...[...readings.values()].map(({ timeUs }) => timeUs / 1000)),
  };
}
