/** A number that is beyond its limit: a reading, or a formula's result. */
import { isBeyond, type Condition } from '../../../../core/alerts/limit-side.ts';
import { converterBetween } from '../../../../core/telemetry/unit-conversion.ts';
import { ALERT_TEXTS } from '../alert-texts.ts';
import { hasRecovered, isFollowUpReason } from '../describe-state.ts';
import { ALL_DIGITS, digitsOfReading, READING_DIGITS } from '../format.ts';
import {
  dateIfOld,
  describePeriod,
  displayOf,
  measuredMsOf,
  withMetricName,
  type Description,
  type Scene,
} from './scene.ts';

export interface Level {
  readonly side: Condition;
  /** The limit whose crossing began the alert. */
  readonly limit: number;
  /** The newest value while the alert is active; afterwards, that at its peak severity. */
  readonly value: number;
  readonly peak: number | undefined;
  readonly format: (value: number) => string;
  readonly formatLimit: (limit: number) => string;
}

export const sideOf = (condition: string | null | undefined): Condition | undefined =>
  condition === 'above' || condition === 'below' || condition === 'beyond' ? condition : undefined;

/** `Above 8 °C since 07:24.`, or `It was low for 1 h 10 min, with a minimum of 14 %. It fell below 20 % at 05:05.` */
export function describeLevel(level: Level, scene: Scene): readonly (string | undefined)[] {
  const { side, limit, value, peak, format, formatLimit } = level;
  const { facts, measurement, texts, began, duration } = scene;
  const crossing = texts.crossed(side, formatLimit(limit), began);
  if (facts.end === undefined) {
    const { limit: current = limit } = measurement.evidence;
    return [
      // A repeated alert can be between its threshold and its recovery threshold.
      isBeyond(side, value, limit) ? describePeriod(texts.sides[side](formatLimit(limit)), scene) : crossing,
      current === limit ? undefined : texts.severityLimit(formatLimit(current)),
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
  const { excursion, strongest } = alert;
  const { reading, latest, storedPeak, evidence } = measurement;
  const side = sideOf(excursion?.condition ?? measurement.when);
  const limit = excursion?.threshold ?? evidence.limit;
  if (reading === null || side === undefined || limit === undefined) return undefined;
  const unit = excursion?.unit ?? reading.unit;
  const display = displayOf(unit, Math.max(Math.abs(limit), Math.abs(reading.value)), scene);
  // An edit can change the rule's unit.
  const inUnit = (each: typeof reading): number =>
    converterBetween(each.unit ?? '', unit ?? '')?.convert(each.value) ?? each.value;
  const formatLimit = (value: number): string => display.format(display.convert(value), READING_DIGITS);
  const format = (value: number): string => {
    const shown = display.convert(value);
    const rounded = display.format(shown, digitsOfReading(shown, display.convert(limit)));
    // Rounding must not produce "207 V, below 207 V".
    return rounded === formatLimit(limit) && value !== limit ? display.format(shown, ALL_DIGITS) : rounded;
  };
  // A first message is outdated too if it was held back, as for the next shift. A rise keeps the value that caused it.
  const isRepeated = facts.end === undefined && isFollowUpReason(context.reason);
  const isHeldBack = facts.end === undefined && context.reason === 'raised' && latest !== undefined;
  const showsLatest = isRepeated || isHeldBack;
  const { value, atMs } = (showsLatest ? latest : undefined) ?? {
    value: inUnit(reading),
    atMs: measuredMsOf(measurement),
  };
  const peak = excursion?.peak?.value;
  const sentences = describeLevel({ side, limit, value, peak, format, formatLimit }, scene);
  const shared = ALERT_TEXTS[context.language];
  if (facts.end === undefined) {
    // Without stored readings, the peak dates from the last transition and may have been exceeded since.
    const hasPeak = showsLatest && peak !== undefined && storedPeak !== undefined && peak !== value;
    return {
      statement: dateIfOld(withMetricName(format(value), scene), atMs, scene),
      sentences: [...sentences, hasPeak ? shared.extremeSoFar(format(peak), side === 'below') : undefined],
    };
  }
  const lastValue = facts.end.isCleared && strongest !== null ? inUnit(strongest) : undefined;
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
