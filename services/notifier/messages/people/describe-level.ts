/** A number that is beyond its limit: a reading, or a formula's result. */
import { isBeyond, type Condition } from '../../../../core/alerts/limit-side.ts';
import { displayIn } from '../../../../core/telemetry/value-unit.ts';
import { ALERT_TEXTS } from '../alert-texts.ts';
import { hasRecovered, isFollowUpReason } from '../describe-state.ts';
import {
  dateIfOld,
  describePeriod,
  measuredMsOf,
  showNumbers,
  withMetricName,
  type Description,
  type Scene,
} from './scene.ts';

export interface Level {
  readonly side: Condition;
  /** The limit whose crossing began the alert. */
  readonly limit: number;
  /** The limit of the alert's present severity. */
  readonly severityLimit: number;
  /** The newest value while the alert is active; afterwards, that at its peak severity. */
  readonly value: number;
  readonly peak: number | undefined;
  readonly format: (value: number) => string;
  readonly formatLimit: (limit: number) => string;
}

/** `Above 8 °C since 07:24.`, or `It was low for 1 h 10 min, with a minimum of 14 %. It was first below 20 % at 05:05.` */
export function describeLevel(level: Level, scene: Scene): readonly (string | undefined)[] {
  const { side, limit, severityLimit, value, peak, format, formatLimit } = level;
  const { facts, texts, began, duration } = scene;
  const crossing = texts.crossed(side, formatLimit(limit), began);
  if (facts.end === undefined) {
    return [
      // A repeated alert can be between its threshold and its recovery threshold.
      isBeyond(side, value, limit) ? describePeriod(texts.sides[side](formatLimit(limit)), scene) : crossing,
      severityLimit === limit ? undefined : texts.severityLimit(formatLimit(severityLimit)),
    ];
  }
  const extreme = peak === undefined ? texts.orWorse(side, format(value)) : format(peak);
  if (duration === undefined) return [crossing, texts.reached(extreme)];
  return [`${texts.was(side, duration)}, ${texts.withExtreme(side, extreme)}.`, crossing];
}

/** Whether the value that ended an alert is back within its limits. */
export const isBackToNormal = ({ facts: { end } }: Scene): boolean =>
  end !== undefined && hasRecovered(end) && end.isBeyondOtherLimit !== true;

export function describeThreshold(scene: Scene): Description | undefined {
  const { alert, facts, measurement, context, texts } = scene;
  const { strongest } = alert;
  const { reading, latest, storedPeak, evidence } = measurement;
  const { side, limit, peak, show, showLimit, format, ruleUnit } = showNumbers('value', scene);
  if (reading === null || side === undefined || limit === undefined) return undefined;
  // An edit can change the rule's unit.
  const inRuleUnit = (value: number, unit: string | null): number => displayIn(unit, ruleUnit).convert(value);
  const showReading = ({ value, unit }: typeof reading): number => show(inRuleUnit(value, unit));
  const severityLimit = evidence.limit === undefined ? limit : showLimit(inRuleUnit(evidence.limit, reading.unit));
  // A first message is outdated too if it was held back, as for the next shift. A rise keeps the value that caused it.
  const isRepeated = facts.end === undefined && isFollowUpReason(context.reason);
  const isHeldBack = facts.end === undefined && context.reason === 'raised' && latest !== undefined;
  const showsLatest = isRepeated || isHeldBack;
  const newest = showsLatest ? latest : undefined;
  const value = newest === undefined ? showReading(reading) : show(newest.value);
  const atMs = newest?.atMs ?? measuredMsOf(measurement);
  const sentences = describeLevel({ side, limit, severityLimit, value, peak, format, formatLimit: format }, scene);
  const shared = ALERT_TEXTS[context.language];
  if (facts.end === undefined) {
    // Without stored readings, the peak dates from the last transition and may have been exceeded since.
    const hasPeak = showsLatest && peak !== undefined && storedPeak !== undefined && peak !== value;
    return {
      statement: dateIfOld(withMetricName(format(value), scene), atMs, scene),
      sentences: [...sentences, hasPeak ? shared.extremeSoFar(format(peak), side === 'below') : undefined],
    };
  }
  const lastValue = facts.end.isCleared && strongest !== null ? showReading(strongest) : undefined;
  const last = lastValue === undefined ? undefined : format(lastValue);
  // Only a wider limit lets a value recover on the wrong side of the limit that raised the alert.
  const isLimitWidened = lastValue !== undefined && isBackToNormal(scene) && isBeyond(side, lastValue, limit);
  const recovery = withMetricName(last === undefined ? texts.backToNormal : texts.backTo(last), scene);
  return {
    statement: dateIfOld(recovery, Date.parse(alert.ended_at ?? ''), scene),
    sentences: [
      ...sentences,
      isLimitWidened ? texts.limitChanged : undefined,
      last === undefined || isBackToNormal(scene) ? undefined : shared.latest(last),
    ],
  };
}
