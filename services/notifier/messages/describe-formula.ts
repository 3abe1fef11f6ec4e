/** Sentences on a formula's result and inputs. */
import {
  describeFormulaResult,
  formatFormulaValue,
  formatWithLabel,
  FORMULA_WORDS,
  type FormulaStyle,
} from '../../../core/text/formula-words.ts';
import { ALERT_TEXTS } from './alert-texts.ts';
import { isFollowUpReason } from './describe-state.ts';
import { ALL_DIGITS, formatTimestamp, formatValue, joinNonEmpty, stripControlCharacters } from './format.ts';
import type { AlertContentContext, NotificationDetails } from './notification-details.ts';
import { isFullAlert, type RecipientAlert } from './recipient-alert.ts';
import type { Language } from './texts.ts';

/** Leaves room in an SMS for the result and the inputs. */
export const SHORT_FORMULA_LENGTH = 60;

export function describeFormula(
  alert: RecipientAlert,
  { end, measurement, endingResult }: NotificationDetails,
  context: AlertContentContext,
  maxFormulaLength?: number,
): string | undefined {
  if (end?.reason === 'false_alarm') return undefined;
  const { language, reason, lateByMs, detectionDelayMs = 0 } = context;
  const texts = ALERT_TEXTS[language];
  const style: FormulaStyle = {
    words: FORMULA_WORDS[language],
    // The numbers are already rounded.
    format: (value, unit) => formatValue(value, unit, language, ALL_DIGITS),
  };
  const time = (atMs: number): string => formatTimestamp(atMs, context, context.nowMs);
  const sentences: string[] = [];
  if (endingResult !== undefined) {
    const pastEnd = end?.isPast === true ? alert.ended_at : null;
    const tense = lateByMs > 0 || pastEnd !== null ? 'was' : 'is';
    const text = `${describeFormulaResult({ ...endingResult, limit: null }, { tense, maxFormulaLength }, style)}.`;
    sentences.push(pastEnd === null ? text : texts.atTime(time(Date.parse(pastEnd)), text));
  }
  if (measurement?.latestResult !== undefined && isFollowUpReason(reason)) {
    const { result, atMs } = measurement.latestResult;
    const text = describeFormulaResult(result, { tense: 'was', maxFormulaLength }, style);
    sentences.push(texts.latestResultAt(time(atMs), `${text}.`));
  }
  const peak = end && describePeakResult(alert, style, language);
  if (peak !== undefined) sentences.push(peak);
  else if (measurement?.result !== undefined) {
    const { result, when, evidence } = measurement;
    const isOnTime = lateByMs === 0 && detectionDelayMs === 0;
    const isCurrent = end === undefined && !isFollowUpReason(reason) && isOnTime && result.is_outdated !== true;
    const text = `${describeFormulaResult(result, { tense: isCurrent ? 'is' : 'was', when, maxFormulaLength }, style)}.`;
    // An acknowledgement repeats the evidence with a later time, so the newest input dates the result.
    const atMs = Math.max(0, ...evidence.readings.map(({ time_us: timeUs }) => timeUs / 1000)) || measurement.atMs;
    sentences.push(isCurrent ? text : texts.atTime(time(atMs), text));
  }
  if (measurement?.hasOffset === true) sentences.push(texts.includesOffset);
  return stripControlCharacters(joinNonEmpty(sentences, ' ')) || undefined;
}

/** `Peak: 46 K, above 20 K.` Undefined if no peak is recorded, and for a condition, which is only true or false. */
function describePeakResult(alert: RecipientAlert, style: FormulaStyle, language: Language): string | undefined {
  const formula = isFullAlert(alert) ? alert.formula : undefined;
  if (!formula?.peak || formula.threshold === null || typeof formula.raised.value === 'boolean') return undefined;
  const { peak, threshold, condition, raised } = formula;
  const texts = ALERT_TEXTS[language];
  const side = condition === 'above' || condition === 'below' || condition === 'beyond' ? condition : 'unknown';
  const value = formatFormulaValue({ ...raised, value: peak.value }, style);
  return (
    texts.extreme(value, side === 'below') + texts.comparisons[side](formatWithLabel(threshold, raised.unit, style))
  );
}
