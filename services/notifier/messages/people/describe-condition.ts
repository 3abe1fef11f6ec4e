/** Chooses the describer for a rule's kind, and has the short ones. */
import { isRuleKind } from '../../../../core/detection/rules/rule-kinds.ts';
import { GROUP_TEXTS } from '../../../../core/text/group-texts.ts';
import { COMPUTED_DIGITS } from '../../../../core/text/shown-numbers.ts';
import { ALERT_TEXTS } from '../alert-texts.ts';
import { isBooleanExcursion } from '../describe-boolean.ts';
import { silentSinceMsOf } from '../describe-evidence.ts';
import { isFollowUpReason } from '../describe-state.ts';
import { formatDuration, formatValue, READING_DIGITS } from '../format.ts';
import { describeThreshold } from './describe-level.ts';
import { describeResult } from './describe-result.ts';
import { describeSwitch } from './describe-switch.ts';
import {
  dateIfOld,
  describePeriod,
  formatMinute,
  formatReading,
  measuredMsOf,
  nameMetric,
  showNumbers,
  withMetricName,
  type Description,
  type Scene,
} from './scene.ts';

/** Undefined if the evidence lacks what its kind needs. */
export function describeCondition(headline: string, scene: Scene): Description | undefined {
  const { ruleKind } = scene.measurement;
  const { excursion } = scene.alert;
  if (excursion !== undefined && isBooleanExcursion(excursion)) return describeSwitch(excursion, scene);
  if (!isRuleKind(ruleKind)) return undefined;
  switch (ruleKind) {
    case 'threshold':
      return describeThreshold(scene);
    case 'formula':
      return describeResult(headline, scene);
    case 'rate':
      return scene.measurement.evidence.per === undefined ? describeRate(scene) : describeConsumption(scene);
    case 'deviation':
      return describeDeviation(scene);
    case 'absence':
      return describeSilence(scene);
    case 'geofence':
      return describePosition(scene);
    case 'quorum':
      return undefined;
  }
}

/** Only a message that repeats an active alert has a peak from the stored readings. */
const peakSoFar = (peak: number | undefined, { measurement, context }: Scene): number | undefined =>
  isFollowUpReason(context.reason) && measurement.storedPeak !== undefined ? peak : undefined;

function describeRate(scene: Scene): Description | undefined {
  const { facts, measurement, texts } = scene;
  const { side, limit, peak, show, format } = showNumbers('rate', scene);
  if (measurement.evidence.measure === undefined || limit === undefined || side === undefined) return undefined;
  const rate = show(measurement.evidence.measure);
  const isTooFast = side === 'beyond' || (side === 'above' ? limit > 0 : limit < 0);
  const condition = isTooFast ? texts.changing(format(Math.abs(limit))) : texts.changingSlowly(side, format(limit));
  const period = describePeriod(condition, scene);
  if (facts.end === undefined) {
    const change = texts[rate < 0 ? 'falling' : 'rising'](format(Math.abs(rate)));
    const worst = isTooFast && peak !== rate ? peakSoFar(peak, scene) : undefined;
    return {
      statement: dateIfOld(withMetricName(change, scene), measuredMsOf(measurement), scene),
      sentences: [period, worst === undefined ? undefined : texts.reached(format(Math.abs(worst)))],
    };
  }
  const worst = peak ?? rate;
  const reached = texts.reached(format(isTooFast ? Math.abs(worst) : worst));
  return { statement: texts.backToNormal, sentences: [period, reached] };
}

function describeConsumption(scene: Scene): Description | undefined {
  const { facts, measurement, context, texts } = scene;
  const { measure } = measurement.evidence;
  const { per, limit, peak, show, format } = showNumbers('rate', scene);
  if (per === undefined || measure === undefined || limit === undefined) return undefined;
  const inWindow = (amount: number): string => ALERT_TEXTS[context.language].inWindow[per](format(amount));
  const name = withMetricName('', scene).trim();
  const named = (statement: string): string => (name === '' ? statement : `${statement} (${name})`);
  const period = describePeriod(texts.overLimit(inWindow(limit)), scene);
  if (facts.end !== undefined) {
    const statement = named(texts.consumptionBack);
    return { statement, sentences: [period, texts.reached(inWindow(peak ?? show(measure)))] };
  }
  // Follow-ups use the stored peak, because the alert's own measure can be an hour old.
  const most = peakSoFar(peak, scene);
  if (most !== undefined) return { statement: named(texts.used(inWindow(most))), sentences: [period] };
  const statement = named(texts.used(inWindow(show(measure))));
  return { statement: dateIfOld(statement, measuredMsOf(measurement), scene), sentences: [period] };
}

function describeDeviation(scene: Scene): Description | undefined {
  const { facts, measurement, context, texts } = scene;
  const { measure: score, limit, readings } = measurement.evidence;
  const { reading } = measurement;
  const metric = readings.at(-1)?.metric;
  if (score === undefined || limit === undefined || metric === undefined || reading === null) return undefined;
  const number = (value: number, digits: number): string => formatValue(value, null, context.language, digits);
  const sentences = [
    describePeriod(texts.farFromUsual, scene),
    texts.score(number(score, COMPUTED_DIGITS), number(limit, READING_DIGITS)),
  ];
  if (facts.end !== undefined) return { statement: withMetricName(texts.backToNormal, scene), sentences };
  const value = dateIfOld(formatReading(reading.value, reading.unit, metric, scene), measuredMsOf(measurement), scene);
  return { statement: `${texts.unusual(nameMetric(metric, scene))}, ${value}`, sentences };
}

function describeSilence(scene: Scene): Description | undefined {
  const { facts, measurement, context, texts } = scene;
  const { limit, measure, silent_metrics: probes, still_reporting: isReporting } = measurement.evidence;
  if (limit === undefined || measure === undefined) return undefined;
  const isOffline = measurement.evidence.offline_since_us !== undefined;
  const names = probes?.map(({ metric }) => nameMetric(metric, scene)).join(texts.and);
  const state = isOffline ? texts.offline : texts.noReadings(names);
  if (facts.end !== undefined) return { statement: texts.reportingAgain, sentences: [describePeriod(state, scene)] };
  const cadence = isReporting === true ? texts.stillReports : texts.allowedSilence(formatDuration(limit * 1000));
  return {
    statement: texts.since(state, formatMinute(silentSinceMsOf(measurement, measure), context)),
    sentences: [isOffline ? describeLastValues(scene) : cadence, describeGateway(scene)],
  };
}

function describeGateway({ facts: { offlineGateway: gateway }, context }: Scene): string | undefined {
  if (gateway?.isBrokerDown === true) return GROUP_TEXTS[context.language].causes.broker(gateway.id);
  return gateway && ALERT_TEXTS[context.language].gatewayOffline(gateway.id, formatMinute(gateway.lastSeenMs, context));
}

function describeLastValues(scene: Scene): string | undefined {
  const values = (scene.facts.lastValues ?? []).map(
    ({ metric, unit, value }) => `${nameMetric(metric, scene)} ${formatReading(value, unit, metric, scene)}`,
  );
  return values.length === 0 ? undefined : scene.texts.lastReported(values);
}

function describePosition(scene: Scene): Description | undefined {
  const { facts, measurement, texts, began } = scene;
  const { when, zoneName } = measurement;
  if (when !== 'inside' && when !== 'outside') return undefined;
  const state = texts.position(when === 'inside', zoneName);
  if (facts.end === undefined) return { statement: texts.since(state, began), sentences: [] };
  return {
    statement: texts.again(texts.position(when !== 'inside', zoneName)),
    sentences: [describePeriod(state, scene)],
  };
}
