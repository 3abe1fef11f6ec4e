/** A formula's alert. Its rule's title says what the result means, which the formula itself does not. */
import type { FormulaResult } from '../../../../core/alerts/formula-result.ts';
import { capitaliseClause } from '../../../../core/text/capitalise-clause.ts';
import {
  formatFormulaInput,
  formatFormulaValue,
  formatWithLabel,
  FORMULA_WORDS,
  type FormulaStyle,
} from '../../../../core/text/formula-words.ts';
import { toCondition } from '../../../../core/text/shown-numbers.ts';
import { valueSymbol } from '../../../../core/text/unit-symbol.ts';
import { ALERT_TEXTS } from '../alert-texts.ts';
import { isFollowUpReason } from '../describe-state.ts';
import { ALL_DIGITS, formatValue, joinNonEmpty } from '../format.ts';
import { describeLevel, isBackToNormal } from './describe-level.ts';
import { wordSwitch } from './describe-switch.ts';
import { dateIfOld, measuredMsOf, nameMetric, type Description, type Scene } from './scene.ts';

const styleOf = ({ context: { language } }: Scene): FormulaStyle => ({
  words: FORMULA_WORDS[language],
  // The numbers are already rounded.
  format: (value, unit) => formatValue(value, valueSymbol(unit), language, ALL_DIGITS),
});

/** `Pump on, flow 0 l/s.` */
function describeInputs({ inputs }: FormulaResult, atMs: number, scene: Scene): string | undefined {
  const values = inputs.map((input) =>
    typeof input.value === 'boolean'
      ? wordSwitch(input.metric, input.value, scene)
      : `${nameMetric(input.metric, scene)} ${formatFormulaInput(input, styleOf(scene))}`,
  );
  return values.length === 0 ? undefined : `${dateIfOld(capitaliseClause(values.join(', ')), atMs, scene)}.`;
}

function describeCourse(result: FormulaResult, scene: Scene): readonly (string | undefined)[] {
  const { alert, facts, measurement, context, texts, began, duration } = scene;
  const side = toCondition(alert.formula?.condition ?? measurement.when);
  const limit = alert.formula?.threshold ?? result.limit;
  const { value, unit } = result;
  if (typeof value === 'boolean' || side === undefined || limit === null) {
    const shared = ALERT_TEXTS[context.language];
    if (facts.end === undefined) return [texts.onlySince(began)];
    return [duration === undefined ? shared.began(began) : shared.lasted(duration, began)];
  }
  const style = styleOf(scene);
  const format = (each: number): string => formatFormulaValue({ ...result, limit, value: each }, style);
  const formatLimit = (each: number): string => formatWithLabel(each, unit, style);
  const { limit: severityLimit = limit } = measurement.evidence;
  return describeLevel(
    { side, limit, severityLimit, value, peak: alert.formula?.peak?.value, format, formatLimit },
    scene,
  );
}

export function describeResult(headline: string, scene: Scene): Description | undefined {
  const { alert, facts, measurement, context, texts } = scene;
  if (measurement.result === undefined) return undefined;
  const numberOf = (result: FormulaResult | undefined): string | undefined =>
    typeof result?.value === 'number' ? formatFormulaValue(result, styleOf(scene)) : undefined;
  const measured = { result: measurement.result, atMs: measuredMsOf(measurement) };
  if (facts.end === undefined) {
    const { result, atMs } = (isFollowUpReason(context.reason) ? measurement.latestResult : undefined) ?? measured;
    const number = numberOf(result);
    const isOutdated = result.is_outdated === true;
    const inputs = describeInputs(result, atMs, scene);
    return {
      statement: number === undefined || isOutdated ? headline : `${headline}, ${dateIfOld(number, atMs, scene)}`,
      sentences: describeCourse(result, scene),
      details: isOutdated ? joinNonEmpty([inputs, texts.resultUnknown], ' ') : inputs,
    };
  }
  const { endingResult } = facts;
  const endedMs = Date.parse(alert.ended_at ?? '');
  const last = numberOf(endingResult);
  const latest = last === undefined || isBackToNormal(scene) ? undefined : ALERT_TEXTS[context.language].latest(last);
  return {
    statement: last === undefined ? texts.backToNormal : dateIfOld(texts.backTo(last), endedMs, scene),
    sentences: [...describeCourse(measured.result, scene), latest],
    details: endingResult && describeInputs(endingResult, endedMs, scene),
  };
}
