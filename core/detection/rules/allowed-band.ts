import { acceptsUnit } from '../formula/outcome.ts';
import { programOf, type FormulaInput } from '../formula/program.ts';
import { needsEveryInput } from './formula-inputs.ts';
import { hasTrait } from './rule-kinds.ts';
import { convertRuleLimits, ruleLimits } from './rule-limits.ts';
import { canConvertToRuleUnit } from './rule-unit.ts';
import type { Rule, ThresholdRule } from './rule.ts';

/** A null bound is open. */
export interface AllowedBand {
  readonly min: number | null;
  readonly max: number | null;
}

/** The threshold rules that define a band. Exercise and test rules count only if there is no actual one. */
export function selectBandRules(rules: readonly Rule[]): readonly ThresholdRule[] {
  const thresholds = rules.filter(
    (rule): rule is ThresholdRule => rule.kind === 'threshold' && rule.enabled && rule.emits === 'alert',
  );
  const actual = thresholds.filter(({ status }) => status === 'Actual');
  return actual.length > 0 ? actual : thresholds;
}

/** The values, in the metric's unit, on which none of the rules alerts. Null if no rule can read the unit. */
export function allowedBand(rules: readonly ThresholdRule[], unit: string | null): AllowedBand | null {
  let [min, max] = [-Infinity, Infinity];
  for (const rule of rules) {
    const own = ruleLimits(rule);
    const limits = own && convertRuleLimits(own, unit);
    min = Math.max(min, limits?.lower?.limit ?? min);
    max = Math.min(max, limits?.upper?.limit ?? max);
  }
  if (min === -Infinity && max === Infinity) return null;
  return { min: min === -Infinity ? null : min, max: max === Infinity ? null : max };
}

/**
 * Whether a rule can alert on the values of a metric in its scope. An absence rule only notices that there are none.
 * @param units of all metrics of the device
 */
export function watchesValues(rule: Rule, unit: string | null, units: ReadonlyMap<string, string | null>): boolean {
  if (rule.kind === 'quorum') return rule.enabled;
  if (!rule.enabled || rule.emits !== 'alert' || !hasTrait(rule, 'readsValues')) return false;
  if (rule.kind === 'formula') {
    const isUsable = (input: FormulaInput): boolean =>
      units.has(input.metric) && acceptsUnit(input, units.get(input.metric) ?? undefined);
    return !needsEveryInput(rule) || programOf(rule).inputs.every(isUsable);
  }
  return canConvertToRuleUnit(rule, unit);
}

/** As in rules, a boolean counts as 0 or 1. */
export function sideOfBand(reading: unknown, band: AllowedBand | null): 'below' | 'above' | undefined {
  const value = typeof reading === 'boolean' ? Number(reading) : reading;
  if (typeof value !== 'number' || band === null) return undefined;
  if (value < (band.min ?? -Infinity)) return 'below';
  return value > (band.max ?? Infinity) ? 'above' : undefined;
}
