/** Sentences on what a device measured. */
import { isBeyond } from '../../../core/alerts/limit-side.ts';
import { amountOf, type LimitPeriod } from '../../../core/detection/rules/limit-fields.ts';
import { isRuleKind, kindHas } from '../../../core/detection/rules/rule-kinds.ts';
import { COMPUTED_DIGITS } from '../../../core/text/shown-numbers.ts';
import { ALERT_TEXTS } from './alert-texts.ts';
import { describeBoolean, isBooleanExcursion } from './describe-boolean.ts';
import { describeCourse, describeEndGap } from './describe-course.ts';
import { describeFormula } from './describe-formula.ts';
import { hasRecovered, isFollowUpReason } from './describe-state.ts';
import {
  ALL_DIGITS,
  digitsOfReading,
  formatDuration,
  formatTimestamp,
  formatValue,
  joinNonEmpty,
  READING_DIGITS,
  stripControlCharacters,
  unitSymbol,
  type LanguageAndTimeZone,
} from './format.ts';
import type {
  AlertContentContext,
  AlertEndDetails,
  DeviceAlertEvidence,
  NotificationDetails,
} from './notification-details.ts';
import { excursionOf, isFullAlert, type RecipientAlert } from './recipient-alert.ts';
import type { Language } from './texts.ts';

export const silentSinceMsOf = ({ evidence, atMs }: DeviceAlertEvidence, silentS: number): number =>
  (evidence.offline_since_us ?? evidence.silent_metrics?.at(-1)?.since_us ?? atMs * 1000 - silentS * 1e6) / 1000;

/** The rate of a limit on consumption is worded as an amount. */
const asAmount = (value: number | undefined, per: LimitPeriod | undefined): number | undefined =>
  value === undefined || per === undefined ? value : amountOf(value, per);

/** `Mains meter measured 205.2 V, below 207 V.` */
function describeMeasurement(
  measurement: DeviceAlertEvidence,
  locale: LanguageAndTimeZone,
  nowMs: number,
  hasEnded: boolean,
): string | undefined {
  const { ruleKind, probe, evidence, reading, when, zoneName } = measurement;
  const device = probe === undefined ? measurement.device : `${measurement.device} (${probe})`;
  const { language } = locale;
  const texts = ALERT_TEXTS[language];
  const { per } = evidence;
  const limit = asAmount(evidence.limit, per);
  const measure = asAmount(evidence.measure, per);
  if (when === 'inside' || when === 'outside') return texts.geofence(device, when, zoneName);
  if (limit === undefined) return undefined;
  const compare = (value: number, unit: string | null, digits: number, phrase: typeof texts.measured): string => {
    const shownLimit = formatValue(limit, unit, language, READING_DIGITS);
    // Rounding must not produce "207 V, below 207 V".
    const shown = [digits, READING_DIGITS, ALL_DIGITS]
      .map((each) => formatValue(value, unit, language, each))
      .find((each) => each !== shownLimit);
    // A repeated alert can be between its threshold and its recovery threshold.
    const comparison = when !== undefined && isBeyond(when, value, limit) ? when : 'unknown';
    return `${phrase(device, shown ?? shownLimit)}${texts.comparisons[comparison](shownLimit)}`;
  };
  if (ruleKind === 'threshold' && reading !== null) {
    return compare(reading.value, reading.unit, digitsOfReading(reading.value, limit), texts.measured);
  }
  if (measure === undefined || !isRuleKind(ruleKind)) return undefined;
  switch (ruleKind) {
    case 'rate':
      if (per !== undefined) {
        const used = (name: string, amount: string): string => texts.used(name, texts.inWindow[per](amount));
        return compare(measure, reading?.unit ?? null, digitsOfReading(measure, limit), used);
      }
      return compare(measure, `${unitSymbol(reading?.unit ?? '')}/s`, COMPUTED_DIGITS, texts.changed);
    case 'deviation':
      return compare(measure, null, COMPUTED_DIGITS, texts.deviated);
    case 'absence': {
      const probes = evidence.silent_metrics;
      const since = formatTimestamp(silentSinceMsOf(measurement, measure), locale, nowMs);
      if (evidence.offline_since_us !== undefined) return texts[hasEnded ? 'wentOffline' : 'offline'](device, since);
      const metrics = probes?.map(({ metric }) => metric).join(', ');
      if (metrics === undefined) return texts.silent(device, since, formatDuration(limit * 1000));
      if (evidence.still_reporting === true && !hasEnded) return texts.stopped(device, metrics, since);
      return texts.silent(`${device} (${metrics})`, since, formatDuration(limit * 1000));
    }
    case 'threshold':
    case 'geofence':
    case 'formula':
    case 'quorum':
      return undefined;
  }
}

/** Describes the reading that resolved a threshold or absence alert; undefined for other kinds. */
function describeEndingReading(alert: RecipientAlert, end: AlertEndDetails, language: Language): string | undefined {
  if (isFullAlert(alert) && alert.rule.kind === 'absence') return ALERT_TEXTS[language].reportsAgain;
  if (!isFullAlert(alert) || alert.rule.kind !== 'threshold' || alert.strongest === null) return undefined;
  const { value, unit } = alert.strongest;
  return ALERT_TEXTS[language][hasRecovered(end) && end.isBeyondOtherLimit !== true ? 'recoveredTo' : 'latest'](
    formatValue(value, unit, language, digitsOfReading(value)),
  );
}

/** `Peak: 11.5 °C, above 8 °C.` Undefined if the peak is unknown. */
function describePeak(alert: RecipientAlert, language: Language): string | undefined {
  const { peak, threshold, condition, measure, per, unit = null } = excursionOf(alert) ?? {};
  if (!peak || typeof threshold !== 'number') return undefined;
  const texts = ALERT_TEXTS[language];
  const format = (value: number, digits: number): string => {
    if (per !== undefined) return texts.inWindow[per](formatValue(amountOf(value, per), unit, language, digits));
    return formatValue(value, measure === 'rate' ? `${unitSymbol(unit ?? '')}/s` : unit, language, digits);
  };
  const limit = format(threshold, READING_DIGITS);
  const rounded = format(peak.value, measure === 'rate' ? COMPUTED_DIGITS : digitsOfReading(peak.value, threshold));
  const side = condition === 'above' || condition === 'below' || condition === 'beyond' ? condition : 'unknown';
  const shown = rounded === limit ? format(peak.value, ALL_DIGITS) : rounded;
  return `${texts.extreme(shown, side === 'below')}${texts.comparisons[side](limit)}`;
}

export function describeEvidence(
  alert: RecipientAlert,
  facts: NotificationDetails,
  context: AlertContentContext,
): string | undefined {
  const { end, measurement, offlineGateway } = facts;
  if (end?.reason === 'false_alarm') return undefined;
  if (isFullAlert(alert) && alert.rule.kind === 'formula') return describeFormula(alert, facts, context);
  const { language, nowMs } = context;
  const excursion = excursionOf(alert);
  if (measurement && excursion && isBooleanExcursion(excursion))
    return stripControlCharacters(describeBoolean(measurement.device, excursion, end, language));
  const evidence = measurement && describeMeasurement(measurement, context, nowMs, end !== undefined);
  const hasOffset = measurement?.hasOffset === true && kindHas(measurement.ruleKind, 'hasLimit');
  const offsetNote = hasOffset ? ALERT_TEXTS[language].includesOffset : undefined;
  if (end === undefined && evidence && measurement.ruleKind === 'threshold' && isFollowUpReason(context.reason))
    return stripControlCharacters(
      joinNonEmpty([describeCourse(alert, measurement, evidence, context), offsetNote], ' '),
    );
  // After the alert has ended, its value could be mistaken for the current one.
  const isPeakValue = end !== undefined && kindHas(measurement?.ruleKind ?? '', 'hasLimit');
  const sentences = [
    end?.isCleared === true ? describeEndGap(alert, context) : undefined,
    end?.isCleared === true ? describeEndingReading(alert, end, language) : undefined,
    isPeakValue && evidence !== undefined
      ? (describePeak(alert, language) ?? ALERT_TEXTS[language].atPeak(evidence))
      : evidence,
    isPeakValue && evidence !== undefined && !excursion?.peak ? ALERT_TEXTS[language].peakUnknown : undefined,
    offsetNote,
    offlineGateway?.isBrokerDown !== false
      ? undefined
      : ALERT_TEXTS[language].gatewayOffline(
          offlineGateway.id,
          formatTimestamp(offlineGateway.lastSeenMs, context, nowMs),
        ),
  ];
  return stripControlCharacters(joinNonEmpty(sentences, ' ')) || undefined;
}
