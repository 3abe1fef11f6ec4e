import type { AlertPeriod } from '../../contracts/alerts/alert-period.ts';
import type { Excursion, FormulaExcursion } from '../../contracts/api/alerts.ts';
import {
  describeFormulaResult,
  formatFormulaValue,
  formatWithLabel,
  type FormulaStyle,
} from '../../core/text/formula-words.ts';
import { describeBooleanState, formatBoolean } from '../format/booleans.ts';
import { formatSignificant, formatUnrounded, withUnit } from '../format/measures.ts';
import { formatExactDuration } from '../format/times.ts';
import type { Texts } from '../i18n/en.ts';
import { formatMaxDuration } from '../../core/time/format-duration.ts';
import { isOpening } from '../../core/text/boolean-words.ts';
import { wordState } from '../../core/text/state-words.ts';
import { showExcursion } from '../../core/text/shown-numbers.ts';
import { findLabel } from '../../core/text/metric-title.ts';

/** A formula's result has this many significant digits. */
const FORMULA_DIGITS = 12;
/** The alert's page has the whole formula. */
const MAX_FORMULA_LENGTH = 80;

export function formatExcursionValue(excursion: Excursion, value: number, t: Texts, locale: string): string {
  const { measure } = excursion;
  if (measure === 'boolean') {
    const metric = excursion.metric ?? '';
    return wordState(value === 1, metric, t.stateWords)?.state ?? formatBoolean(value === 1, metric, t);
  }
  if (measure === 'silence') return formatExactDuration(value);
  const { unit, show } = showExcursion(excursion, excursion.display_unit);
  const text = formatUnrounded(show(value), unit, locale);
  return excursion.per === undefined ? text : `${text} ${t.excursion.within[excursion.per]}`;
}

export const metricTitleIn = ({ metric, labels }: Excursion, t: Texts): string =>
  findLabel(labels, metric ?? '') ?? t.excursion.metricTitle(metric ?? '');

/** `above 8 °C`; undefined if the rule has no numeric threshold. */
export function describeThreshold(excursion: Excursion, t: Texts, locale: string): string | undefined {
  const { threshold, condition, measure } = excursion;
  if (threshold === null || measure === 'boolean') return undefined;
  const limit = formatExcursionValue(excursion, threshold, t, locale);
  if (measure === 'silence' || condition === null || condition === 'inside' || condition === 'outside') return limit;
  return t.excursion.conditions[condition](limit);
}

/** The label of the most extreme value: a peak, or the lowest value of an excursion below its threshold. */
export function peakLabelOf({ measure, condition, per }: Excursion, t: Texts): string {
  if (measure === 'rate' && per === undefined) return t.excursion.peakRate;
  return condition === 'below' ? t.excursion.lowest : t.excursion.peak;
}

/** An alert keeps the limit that raised it, which somebody may have edited while it is active. */
export const limitLabelOf = (isActive: boolean, t: Texts): string =>
  isActive ? t.excursion.limitWhenRaised : t.excursion.threshold;

type Gaps = Pick<Excursion, 'started_after' | 'ended_after'>;

/** A gap in the readings before the start makes a duration a lower bound, and one before the recovery an upper bound. */
export function durationQualifierOf({ started_after: before, ended_after: after }: Gaps) {
  if (before === undefined) return after === undefined ? undefined : 'atMost';
  return after === undefined ? 'atLeast' : 'uncertain';
}

export function qualifyDuration(seconds: number, gaps: Gaps, t: Texts): string {
  const qualifier = durationQualifierOf(gaps);
  const duration = qualifier === 'atMost' ? formatMaxDuration(seconds * 1000) : formatExactDuration(seconds);
  return qualifier === undefined ? duration : t.excursion[qualifier](duration);
}

/** `Peak: 11.5 °C (limit: above 8 °C). Lasted 25 min.` */
export function describeExcursion(
  excursion: Excursion,
  isActive: boolean,
  t: Texts,
  locale: string,
  nowMs?: number,
): string {
  const { duration_s: durationS } = excursion;
  const duration = durationS === null ? undefined : qualifyDuration(durationS, excursion, t);
  const door = describeDoor(excursion, isActive ? timeSince(excursion.started_at, nowMs) : duration, isActive, t);
  const condition = describeOffline(excursion, isActive, t, nowMs) ?? describeCondition(excursion, isActive, t, locale);
  const facts = door ? [door] : [condition, duration && t.excursion.lasted(duration)];
  return [...facts, ...describeEnding(excursion, t)].filter(Boolean).join(' ');
}

export const describeEnding = (period: AlertPeriod, t: Texts) => [
  period.ended_by_rule_change === true && t.excursion.endedByRuleChange,
  period.ended_beyond_other_limit === true && t.excursion.endedBeyondOtherLimit,
];

/** Ignores display units: an input in °F would not fit a formula that computes in °C. */
export const formulaStyleOf = (t: Texts, locale: string): FormulaStyle => ({
  words: t.formulaWords,
  format: (value, unit) => withUnit(formatSignificant(value, locale, FORMULA_DIGITS), unit),
});

/** Undefined for a condition, whose limit only separates true from false. */
export function describeFormulaLimit({ raised, threshold, condition }: FormulaExcursion, t: Texts, locale: string) {
  if (threshold === null || typeof raised.value === 'boolean') return undefined;
  const limit = formatWithLabel(threshold, raised.unit, formulaStyleOf(t, locale));
  const hasSide = condition === 'above' || condition === 'below' || condition === 'beyond';
  return hasSide ? t.excursion.conditions[condition](limit) : limit;
}

/** Undefined if no peak is recorded, and for a condition. */
export function describeFormulaPeak({ raised, peak, condition }: FormulaExcursion, t: Texts, locale: string) {
  if (peak === null || typeof raised.value === 'boolean') return undefined;
  const value = formatFormulaValue({ ...raised, value: peak.value }, formulaStyleOf(t, locale));
  return { label: condition === 'below' ? t.excursion.lowest : t.excursion.peak, value, at: peak.at };
}

/** `When raised: s - r was 23 K, above 20 K (supply 68 °C, return 45 °C). Peak: 46 K. Lasted 25 min.` */
export function describeFormulaExcursion(
  formula: FormulaExcursion,
  isActive: boolean,
  t: Texts,
  locale: string,
): string {
  const { raised, condition, duration_s: durationS } = formula;
  const sentence = { tense: 'was', when: condition, maxFormulaLength: MAX_FORMULA_LENGTH } as const;
  const result = describeFormulaResult(raised, sentence, formulaStyleOf(t, locale));
  const duration = durationS !== null && t.excursion.lasted(formatExactDuration(durationS));
  const label = raised.is_outdated === true ? '' : `${t.excursion.formula.whenRaised}: `;
  // While the alert is active, its peak is only that of the last transition.
  const peak = isActive ? undefined : describeFormulaPeak(formula, t, locale);
  const peakText = peak && t.excursion.measured(peak.label, peak.value);
  const sentences = [`${label}${result}.`, peakText, duration, ...describeEnding(formula, t)];
  return sentences.filter(Boolean).join(' ');
}

function timeSince(startedAt: string, nowMs: number | undefined): string | undefined {
  if (nowMs === undefined) return undefined;
  const seconds = Math.max(0, nowMs - Date.parse(startedAt)) / 1000;
  return formatExactDuration(seconds < 60 ? seconds : seconds - (seconds % 60));
}

/** `Has been open for 5 min.` Undefined for other metrics, and without a duration. */
function describeDoor(
  { measure, metric, value }: Excursion,
  duration: string | undefined,
  isActive: boolean,
  t: Texts,
) {
  if (measure !== 'boolean' || metric === null || !isOpening(metric) || duration === undefined) return undefined;
  return t.excursion.door(formatBoolean(value === 1, metric, t), duration, isActive);
}

/** Undefined unless an offline switch has found the device offline, or a value missing now. */
function describeOffline(
  excursion: Excursion,
  isActive: boolean,
  t: Texts,
  nowMs: number | undefined,
): string | undefined {
  const { offline_since: since, silent_metrics: metrics = [], still_reporting: isReporting } = excursion;
  const names = metrics.map((metric) => findLabel(excursion.labels, metric) ?? t.excursion.metricPhrase(metric));
  if (isReporting === true) return t.excursion.stopped(names.join(', '));
  if (since === undefined) return undefined;
  return isActive ? t.excursion.offline(timeSince(since, nowMs)) : t.excursion.wentOffline;
}

function describeCondition(excursion: Excursion, isActive: boolean, t: Texts, locale: string): string | undefined {
  const { measure, metric, condition, peak, value } = excursion;
  const words = t.excursion;
  const threshold = describeThreshold(excursion, t, locale);
  if (measure === 'position') return condition === 'inside' || condition === 'outside' ? words[condition] : undefined;
  if (measure === 'silence') return threshold && words.silent(threshold);
  const shown = peak?.value ?? value;
  if (shown === null) return undefined;
  const text = formatExcursionValue(excursion, shown, t, locale);
  if (measure === 'boolean') {
    if (metric === 'battery_low' && shown !== 0) return words.batteryLow;
    const state = describeBooleanState(shown !== 0, metric ?? '', t);
    return state === undefined ? words.measured(metricTitleIn(excursion, t), text) : `${state}.`;
  }
  const noteWith = (label: string) => threshold && `${label.toLowerCase()}: ${threshold}`;
  if (peak === null)
    return words.measured(words.whenRaised[excursion.per ? 'consumption' : measure], text, noteWith(words.threshold));
  const peakLabel = isActive ? words.soFar(peakLabelOf(excursion, t)) : peakLabelOf(excursion, t);
  return words.measured(peakLabel, text, noteWith(limitLabelOf(isActive, t)));
}
