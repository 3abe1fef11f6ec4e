/** The excursion behind a single-device alert: what its transitions and its rule say, refined by stored readings. */
import { z } from 'zod';
import type { Excursion } from '../../../contracts/api/alerts.ts';
import { alertStartMs } from '../../../core/alerts/alert-start.ts';
import type { Evidence } from '../../../core/alerts/alert.ts';
import { excess, isBeyond, type Condition } from '../../../core/alerts/limit-side.ts';
import { resultOfRaisingFormula } from '../../../core/alerts/raising-formula.ts';
import { isRuleKind, type RuleKind } from '../../../core/detection/rules/rule-kinds.ts';
import { ANY_METRIC } from '../../../core/detection/rules/rule-parts.ts';
import { converterBetween } from '../../../core/telemetry/unit-conversion.ts';
import { storedEndReasonOf, type MeasuredExcursion, type StoredAlert } from '../alerts/stored-alert.ts';
import { toIsoTimestamp, toIsoTimestampOrNull } from '../alerts/wire.ts';

export type ExcursionSource = Pick<
  StoredAlert,
  | 'version'
  | 'state'
  | 'past'
  | 'rule_id'
  | 'rule_kind'
  | 'rule'
  | 'subject'
  | 'began_ms'
  | 'ended_ms'
  | 'evidence'
  | 'raise_evidence'
  | 'excursion'
  | 'follows'
  | 'end_reason'
  | 'ending'
>;

/** Lenient, because the rule may come from any release, or be unknown. */
const ruleSchema = z.looseObject({
  when: z.string().optional(),
  limit: z.number().optional(),
  clear_limit: z.number().optional(),
  or_below: z.looseObject({ limit: z.number(), clear_limit: z.number() }).optional(),
  duration_s: z.number().default(0),
  clear_after_s: z.number().default(0),
  levels: z.array(z.looseObject({ limit: z.number() })).default([]),
  scope: z.looseObject({ metrics: z.array(z.string()).default([]) }).default({ metrics: [] }),
  schedule: z.unknown().optional(),
  mutes: z.array(z.unknown()).default([]),
  flapping: z.unknown().optional(),
  over_s: z.number().optional(),
  counter: z.boolean().optional(),
});

type LenientRule = z.infer<typeof ruleSchema>;

/** `result` is a formula's. The API's list of measures is closed, so it reports such an excursion in a field of its own. */
type Measure = Excursion['measure'] | 'result';

/** An excursion as far as it is known without readings. Times are Unix milliseconds. */
export interface ExcursionOutline extends Pick<Excursion, 'condition' | 'threshold' | 'value' | 'metric'> {
  readonly measure: Measure;
  readonly raise: Evidence;
  /** All metrics of the rule. */
  readonly metrics: readonly string[];
  /** The latest time at which the threshold can have been crossed. */
  readonly startedMs: number;
  /** The latest time at which the value can have recovered; null unless the alert is resolved or ended by new limits. */
  readonly endedMs: number | null;
  /** Whether a hold time, a mute or a schedule can have delayed the alert. */
  readonly isRaiseDelayed: boolean;
  readonly isClearDelayed: boolean;
  /** New limits ended the alert, so `endedMs` is no recovery. */
  readonly isEndedByRuleChange: boolean;
  readonly recoveryThreshold: number | undefined;
  /** In a range, the recovery threshold of the other side. */
  readonly oppositeRecoveryThreshold: number | undefined;
  readonly oppositeThreshold: number | undefined;
  readonly windowS: number | undefined;
}

const MEASURES: Readonly<Record<RuleKind, Measure | undefined>> = {
  threshold: 'value',
  rate: 'rate',
  deviation: 'score',
  absence: 'silence',
  geofence: 'position',
  formula: 'result',
  quorum: undefined,
};

const MEASURES_WITH_PEAK: readonly Measure[] = ['value', 'rate', 'result'];

type Peak = MeasuredExcursion['peak'];

/** Returns undefined for a quorum alert, and if the transition that raised the alert is unknown. */
export function outlineExcursion(alert: ExcursionSource): ExcursionOutline | undefined {
  const { raise_evidence: raise, began_ms: beganMs } = alert;
  const measure = isRuleKind(alert.rule_kind) ? MEASURES[alert.rule_kind] : undefined;
  if (measure === undefined || raise === null || raise === undefined) return undefined;
  const knownRule = ruleSchema.safeParse(alert.rule).data;
  const rule = knownRule ?? ruleSchema.parse({});
  const reading = measure === 'position' || measure === 'result' ? undefined : raise.readings.at(-1);
  const value = raisingValueOf(measure, raise);
  const limits = crossedLimitsOf(rule, measure, raise, value);
  const startedMs = alertStartMs({ ruleKind: alert.rule_kind, beganMs, raise, durationS: rule.duration_s });
  const isEndedByRuleChange =
    isComparedDirectly(measure) &&
    (storedEndReasonOf(alert) === 'limits_changed' ||
      wasClearedByNewLimits(alert, raise, limits.condition, limits.recoveryThreshold));
  const endedMs = endedMsOf(alert, rule, measure, isEndedByRuleChange);
  return {
    ...limits,
    metric: reading?.metric ?? raise.silent_metrics?.[0]?.metric ?? null,
    measure,
    raise,
    startedMs,
    metrics: rule.scope.metrics.filter((name) => name !== ANY_METRIC),
    value: value ?? null,
    endedMs: endedMs === null ? null : Math.max(startedMs, endedMs),
    isRaiseDelayed:
      knownRule === undefined || rule.duration_s > 0 || rule.schedule !== undefined || rule.mutes.length > 0,
    isEndedByRuleChange,
    windowS: rule.counter === true ? undefined : rule.over_s,
    isClearDelayed: rule.clear_after_s > 0 || rule.flapping !== undefined,
  };
}

/** A value and a formula's result are compared with the rule's limits as they are. */
const isComparedDirectly = (measure: Measure): boolean => measure === 'value' || measure === 'result';

function raisingValueOf(measure: Measure, raise: Evidence): number | undefined {
  if (measure === 'silence') return undefined;
  return measure === 'value' ? raise.readings.at(-1)?.value : raise.measure;
}

/** The side that the excursion is on, with the rule's limits on that side and on the opposite one. */
function crossedLimitsOf(rule: LenientRule, measure: Measure, raise: Evidence, value: number | undefined) {
  const { limit } = raise;
  const recordedSide = isComparedDirectly(measure) ? raise.side : undefined;
  const isLowerLimit = recordedSide === undefined ? wasLowerLimit(rule, limit, value) : recordedSide === 'below';
  const isBelowRange = rule.when === 'above' && isLowerLimit && rule.or_below !== undefined;
  const crossed = isBelowRange ? rule.or_below : rule;
  const opposite = isBelowRange ? rule : rule.or_below;
  const side = recordedSide ?? (isBelowRange ? 'below' : rule.when);
  const condition = conditionOf(measure, rule.when === 'beyond' ? rule.when : side, value, limit);
  // An alert that starts at a higher severity level has that level's limit in its evidence.
  const startsAtLevel = rule.when === condition && rule.levels.some((level) => level.limit === limit);
  return {
    condition,
    threshold: (startsAtLevel ? rule.limit : limit) ?? null,
    recoveryThreshold: crossed?.clear_limit,
    oppositeThreshold: opposite?.limit,
    oppositeRecoveryThreshold: opposite?.clear_limit,
  };
}

/** When the value recovered, or new limits ended the alert. Null if neither has happened. */
function endedMsOf(
  alert: ExcursionSource,
  rule: LenientRule,
  measure: Measure,
  isEndedByRuleChange: boolean,
): number | null {
  if (alert.ended_ms === null) return null;
  const readingUs = delayedRecoveryUs(alert, rule, measure);
  if (isEndedByRuleChange) return Math.min(alert.ended_ms, (readingUs ?? Infinity) / 1000);
  if (alert.state !== 'cleared') return null;
  const clearDelayMs = measure === 'silence' ? 0 : rule.clear_after_s * 1000;
  const recoveredUs = readingUs ?? alert.evidence.formula?.since_us ?? Infinity;
  return Math.min(alert.ended_ms - clearDelayMs, recoveredUs / 1000);
}

/**
 * A timer can raise the alert during an outage, after the time of the delayed reading that resolves it. The alert then
 * ends when it began, and only that reading has the real end. Undefined in any other case.
 */
function delayedRecoveryUs(alert: ExcursionSource, rule: LenientRule, measure: Measure): number | undefined {
  const isEndClamped = measure === 'value' && alert.state === 'cleared' && alert.ended_ms === alert.began_ms;
  if (!isEndClamped || rule.scope.metrics.length > 1) return undefined;
  return alert.evidence.readings.at(-1)?.time_us;
}

/** Infers the side, which releases before 0.7.0 do not record. If the rule no longer has this limit, the value shows it. */
function wasLowerLimit(rule: LenientRule, limit: number | undefined, value: number | undefined) {
  const isUpperLimit = [rule, ...rule.levels].some((level) => level.limit === limit);
  return rule.or_below?.limit === limit || (!isUpperLimit && (value ?? NaN) < (limit ?? NaN));
}

/** The direction in which an excursion's values get worse. */
export const directionOf = (condition: Excursion['condition']): Condition =>
  condition === 'below' || condition === 'beyond' ? condition : 'above';

/** If the rule is unknown, the side of the limit comes from the value that raised the alert. */
function conditionOf(
  measure: Measure,
  when: string | undefined,
  value: number | undefined,
  limit: number | undefined,
): Excursion['condition'] {
  if (measure === 'position') return when === 'inside' || when === 'outside' ? when : null;
  if (measure === 'silence') return 'above';
  if (when === 'beyond') return when;
  if (value === undefined || limit === undefined) return null;
  if (when === 'above' || when === 'below') return when;
  return value < limit ? 'below' : 'above';
}

/**
 * For an end without a recorded reason: whether a later version of the rule resolved the alert at a value that the
 * original one would not have accepted.
 */
function wasClearedByNewLimits(
  { state, evidence, rule_kind: kind, end_reason: recorded }: ExcursionSource,
  raise: Evidence,
  condition: Excursion['condition'],
  recovery: number | undefined,
): boolean {
  if (typeof recorded === 'string') return false;
  const reading = evidence.readings.at(-1);
  if (state !== 'cleared' || reading === undefined || evidence.rule_version === raise.rule_version) return false;
  const value =
    kind === 'formula'
      ? resultOfRaisingFormula(raise, evidence)
      : converterBetween(evidence.unit ?? '', raise.unit ?? '')?.convert(reading.value);
  if (value === undefined) return false;
  // An unknown result is no recovery.
  if (Number.isNaN(value)) return true;
  // Without the original rule, as in a notification while PostgreSQL is down, the evidence still has its limit.
  return [recovery, raise.limit].some((limit) => limit !== undefined && isBeyond(directionOf(condition), value, limit));
}

function isEndedBeyondOtherLimit({ state, evidence }: ExcursionSource, outline: ExcursionOutline): boolean {
  const { condition, raise, oppositeThreshold: limit } = outline;
  const value = outline.measure === 'result' ? evidence.measure : evidence.readings.at(-1)?.value;
  if (state !== 'cleared' || value === undefined || limit === undefined || evidence.unit !== raise.unit) return false;
  return isBeyond(condition === 'below' ? 'above' : 'below', value, limit);
}

/** The peak that detection recorded, in the unit of the raise. */
function recordedPeakOf(alert: ExcursionSource, { measure, raise, isRaiseDelayed }: ExcursionOutline): Peak {
  const latest = [alert.ending?.evidence, alert.evidence].find((each) => each?.peak !== undefined) ?? raise;
  const { peak, unit } = latest;
  if (peak === undefined) {
    // Before 0.7.0, only a past threshold alert has its most extreme reading, and it misses one during a hold time.
    const reading = alert.past === true && measure === 'value' && !isRaiseDelayed ? raise.readings.at(-1) : undefined;
    return reading === undefined
      ? null
      : { metric: reading.metric, value: reading.value, at_ms: reading.time_us / 1000 };
  }
  // An edit can change the rule's unit.
  const isSameUnit = latest.rule_version === raise.rule_version || unit === raise.unit;
  const value = isSameUnit ? peak.value : converterBetween(unit ?? '', raise.unit ?? '')?.convert(peak.value);
  return value === undefined ? null : { metric: peak.metric, value, at_ms: peak.time_us / 1000 };
}

/** The recorded peak, unless the stored readings have a worse one. */
export function toApiPeak(alert: ExcursionSource, outline: ExcursionOutline): Excursion['peak'] {
  const measured = alert.excursion ?? undefined;
  if (!MEASURES_WITH_PEAK.includes(outline.measure) || measured?.is_boolean === true) return null;
  // A peak from before the alert ended may have been exceeded since.
  const isValid = measured !== undefined && (measured.version === alert.version || alert.state === 'active');
  const recorded = isValid && outline.raise.since_us === undefined ? null : recordedPeakOf(alert, outline);
  const peak = worstPeakOf(outline.condition, [isValid ? measured.peak : null, recorded]);
  return peak && { metric: peak.metric, value: peak.value, at: toIsoTimestamp(peak.at_ms) };
}

/** Of equal peaks, returns the first. */
export function worstPeakOf<Each extends { readonly value: number }>(
  condition: Excursion['condition'],
  peaks: readonly (Each | null)[],
): Each | null {
  const excessOf = ({ value }: Each): number => excess(directionOf(condition), value);
  return peaks.reduce(
    (worst, peak) => (peak && (worst === null || excessOf(peak) > excessOf(worst)) ? peak : worst),
    null,
  );
}

/** Stored readings can only make a recorded start earlier. Infinity for an estimate, which they correct either way. */
export const recordedStartMs = ({ raise, startedMs }: ExcursionOutline): number =>
  raise.since_us === undefined ? Infinity : startedMs;

/** When an excursion started and ended, and how. */
export function toApiPeriod(alert: ExcursionSource, outline: ExcursionOutline) {
  const measured = alert.excursion ?? undefined;
  const isCurrent = measured?.version === alert.version;
  const startedMs = Math.min(measured?.started_ms ?? outline.startedMs, recordedStartMs(outline));
  const knownEndMs = isCurrent && alert.state !== 'cancelled' ? measured.ended_ms : outline.endedMs;
  const endedMs = knownEndMs === null ? null : Math.max(startedMs, knownEndMs);
  const startedAfterMs = measured?.started_after_ms;
  const endedAfterMs = isCurrent ? measured.ended_after_ms : undefined;
  return {
    ...(outline.isEndedByRuleChange && { ended_by_rule_change: true as const }),
    ...(isEndedBeyondOtherLimit(alert, outline) && { ended_beyond_other_limit: true as const }),
    ...(endedAfterMs !== undefined && { ended_after: toIsoTimestamp(endedAfterMs) }),
    ...(startedAfterMs !== undefined && { started_after: toIsoTimestamp(startedAfterMs) }),
    started_at: toIsoTimestamp(startedMs),
    ended_at: toIsoTimestampOrNull(endedMs),
    duration_s: endedMs === null ? null : Math.max(0, Math.round(endedMs - startedMs)) / 1000,
  };
}

/** @param units the device's unit of each metric */
export function toApiExcursion(
  alert: ExcursionSource,
  units: Readonly<Record<string, string | null>>,
): Excursion | undefined {
  const outline = outlineExcursion(alert);
  if (outline === undefined || outline.measure === 'result') return undefined;
  const { measure, condition, metric, threshold, value, raise } = outline;
  const measured = alert.excursion ?? undefined;
  const hasUnit = metric !== null && (measure === 'value' || measure === 'rate');
  return {
    ...toApiSilence(alert, raise),
    measure: measured?.is_boolean === true ? 'boolean' : measure,
    metric,
    condition,
    threshold,
    value,
    unit: hasUnit ? (raise.unit ?? (Object.hasOwn(units, metric) ? units[metric] : null) ?? null) : null,
    ...(outline.windowS !== undefined && { window_s: outline.windowS }),
    ...(raise.per !== undefined && { per: raise.per }),
    ...toApiPeriod(alert, outline),
    peak: toApiPeak(alert, outline),
  };
}

function toApiSilence(
  { state, evidence }: ExcursionSource,
  raise: Evidence,
): Pick<Excursion, 'silent_metrics' | 'offline_since' | 'still_reporting'> {
  const versions = state === 'active' ? [evidence] : [raise, evidence];
  const silent = versions.flatMap((each) => each.silent_metrics?.map(({ metric }) => metric) ?? []);
  const [offlineUs] = versions.flatMap((each) => each.offline_since_us ?? []);
  return {
    ...(silent.length > 0 && { silent_metrics: [...new Set(silent)] }),
    ...(offlineUs !== undefined && { offline_since: toIsoTimestamp(offlineUs / 1000) }),
    ...(state === 'active' && evidence.still_reporting === true && { still_reporting: true }),
  };
}
