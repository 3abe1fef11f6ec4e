import type { Evidence } from '../../core/alerts/alert.ts';
import { appendMeasureUnit, appendReadingUnit } from '../../core/alerts/evidence-text.ts';
import { formulaResultOf, type FormulaEvidenceFields } from '../../core/alerts/formula-result.ts';
import { amountOf } from '../../core/detection/rules/limit-fields.ts';
import type { ShakingEstimate } from '../../core/seismology/shaking.ts';
import { describeFormulaResult, PLAIN_FORMULA_STYLE } from '../../core/text/formula-words.ts';
import { roundReading } from '../../core/text/shown-numbers.ts';

type PrintedEvidence = Pick<Evidence, 'unit' | 'per' | 'offline_since_us'> &
  FormulaEvidenceFields & {
    readonly silent_metrics?: Readonly<Evidence['silent_metrics']>;
    readonly shaking?: Pick<ShakingEstimate, 'magnitude' | 'magnitude_range'> | undefined;
    readonly readings: Readonly<Evidence['readings']>;
  };

/**
 * Describes the value that a rule compared with its threshold. Absence and quorum rules compare a duration or a device
 * count.
 */
export function describeEvidence(evidence: PrintedEvidence, ruleKind: string): readonly string[] {
  const { limit, measure, readings } = evidence;
  if (ruleKind === 'absence') {
    return [
      ...(evidence.offline_since_us === undefined ? [] : ['offline']),
      ...(evidence.silent_metrics?.map(({ metric }) => `${metric} silent`) ?? []),
      ...(measure === undefined ? [] : [`no data for ${Number(measure.toFixed(1))} s`]),
      ...(limit === undefined ? [] : [`limit ${limit} s`]),
    ];
  }
  if (ruleKind === 'quorum') {
    const { magnitude, magnitude_range: range } = evidence.shaking ?? {};
    return [
      ...(magnitude === undefined ? [] : [`M${magnitude.toFixed(1)} (estimated)`]),
      ...(range === undefined ? [] : [describeRange(range)]),
      ...(measure === undefined ? [] : [`${measure} ${measure === 1 ? 'device' : 'devices'} triggered`]),
      ...(limit === undefined ? [] : [`${limit} required`]),
    ];
  }
  if (ruleKind === 'formula') {
    const result = formulaResultOf(evidence);
    return result === undefined ? [] : [describeFormulaResult(result, { tense: 'was' }, PLAIN_FORMULA_STYLE)];
  }
  const last = readings.at(-1);
  const { per } = evidence;
  if (per !== undefined && measure !== undefined && limit !== undefined) {
    const describe = (perS: number): string =>
      `${appendReadingUnit(String(roundReading(amountOf(perS, per), null)), evidence)} per ${per}`;
    return [`${last?.metric ?? ''} used ${describe(measure)}`, `limit ${describe(limit)}`];
  }
  return [
    ...(last === undefined ? [] : [`${last.metric} ${appendReadingUnit(String(last.value), evidence)}`]),
    ...(measure === undefined ? [] : [`measure ${appendMeasureUnit(round(measure), ruleKind, evidence)}`]),
    ...(limit === undefined ? [] : [`limit ${appendMeasureUnit(String(limit), ruleKind, evidence)}`]),
  ];
}

export const describeRange = ({ low, high }: NonNullable<ShakingEstimate['magnitude_range']>): string =>
  `likely ${low.toFixed(1)} to ${high.toFixed(1)}`;

/** Only computed values are rounded; readings and limits are printed as given. */
function round(value: number): string {
  return String(Number(value.toPrecision(4)));
}
