/** Sentences on a formula's result and inputs. */
import { describeFormulaResult, FORMULA_WORDS, type FormulaStyle } from '../../../core/text/formula-words.ts';
import { ALERT_TEXTS } from './alert-texts.ts';
import { isFollowUpReason } from './describe-state.ts';
import { ALL_DIGITS, formatTimestamp, formatValue, joinNonEmpty, stripControlCharacters } from './format.ts';
import type { AlertContentContext, NotificationDetails } from './notification-details.ts';

/** Leaves room in an SMS for the result and the inputs. */
export const SHORT_FORMULA_LENGTH = 60;

export function describeFormula(
  { end, measurement, endingResult }: NotificationDetails,
  context: AlertContentContext,
  maxFormulaLength?: number,
): string | undefined {
  if (end?.cause === 'false-alarm') return undefined;
  const { language, reason, lateByMs, detectionDelayMs = 0 } = context;
  const texts = ALERT_TEXTS[language];
  const style: FormulaStyle = {
    words: FORMULA_WORDS[language],
    // The numbers are already rounded.
    format: (value, unit) => formatValue(value, unit, language, ALL_DIGITS),
  };
  const sentences: string[] = [];
  if (endingResult !== undefined) {
    const tense = lateByMs > 0 ? 'was' : 'is';
    sentences.push(`${describeFormulaResult({ ...endingResult, limit: null }, { tense, maxFormulaLength }, style)}.`);
  }
  if (measurement?.result !== undefined) {
    const { result, when, evidence, hasOffset } = measurement;
    const isOnTime = lateByMs === 0 && detectionDelayMs === 0;
    const isCurrent = end === undefined && !isFollowUpReason(reason) && isOnTime && result.is_outdated !== true;
    const text = `${describeFormulaResult(result, { tense: isCurrent ? 'is' : 'was', when, maxFormulaLength }, style)}.`;
    // An acknowledgement repeats the evidence with a later time, so the newest input dates the result.
    const atMs = Math.max(0, ...evidence.readings.map(({ time_us: timeUs }) => timeUs / 1000)) || measurement.atMs;
    sentences.push(isCurrent ? text : texts.atTime(formatTimestamp(atMs, context, context.nowMs), text));
    if (hasOffset === true) sentences.push(texts.includesOffset);
  }
  return stripControlCharacters(joinNonEmpty(sentences, ' ')) || undefined;
}
