import { formulaEvidenceOf } from '../../core/detection/kinds/formula.ts';
import { formulaOutcomeAt } from '../../core/detection/formula/outcome.ts';
import { programOf } from '../../core/detection/formula/program.ts';
import { formulaRuleSchema } from '../../core/detection/rules/formula-rule.ts';
import type { FormulaRule } from '../../core/detection/rules/rule.ts';

const UNITS: Readonly<Record<string, string>> = { supply: 'Cel', return: 'Cel', flow: 'l/s' };

/** Supply minus return, unless it is changed. */
export const differenceRule = (changes: object = {}): FormulaRule =>
  formulaRuleSchema.parse({
    kind: 'formula',
    id: 'mains',
    version: 1,
    severity: 'Minor',
    headline: 'Poor transfer',
    formula: 's - r',
    inputs: { s: { metric: 'supply' }, r: { metric: 'return' } },
    unit: 'K',
    when: 'above',
    limit: 20,
    clear_limit: 18,
    ...changes,
  });

/** The fields of a transition in which the device `meter` has these values. */
export function formulaChange(rule: FormulaRule, values: Readonly<Record<string, number>>, limit = rule.limit) {
  const timeUs = Date.now() * 1000;
  const readings = Object.entries(values).map(([metric, value]) => ({ metric, value, timeUs, unit: UNITS[metric] }));
  const { result } = formulaOutcomeAt(
    programOf(rule),
    (name) => readings.find(({ metric }) => metric === name),
    timeUs,
  );
  return {
    rule_kind: 'formula',
    headline: rule.headline,
    evidence: {
      rule_version: rule.version,
      limit,
      measure: result,
      formula: formulaEvidenceOf(rule, readings),
      readings: readings.map(({ metric, value }) => ({ device: 'meter', metric, time_us: timeUs, value })),
    },
  };
}
