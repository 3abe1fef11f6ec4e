/** A formula's results are not stored, so its excursion has only what detection has put in the transitions. */
import type { FormulaExcursion } from '../../../contracts/api/alerts.ts';
import { formulaResultOf } from '../../../core/alerts/formula-result.ts';
import { outlineExcursion, toApiPeak, toApiPeriod, type ExcursionSource } from './excursion.ts';

/**
 * Undefined for other kinds of rule.
 * @param switches the device's boolean metrics
 */
export function toApiFormula(alert: ExcursionSource, switches: readonly string[]): FormulaExcursion | undefined {
  if (alert.rule_kind !== 'formula') return undefined;
  const outline = outlineExcursion(alert);
  const raised = outline && formulaResultOf(outline.raise, switches);
  if (outline === undefined || raised === undefined) return undefined;
  const { condition, threshold } = outline;
  const latest = formulaResultOf(alert.evidence, switches) ?? raised;
  const peak = typeof raised.value === 'boolean' ? null : toApiPeak(alert, outline);
  return { condition, threshold, ...toApiPeriod(alert, outline), peak, raised, latest };
}
