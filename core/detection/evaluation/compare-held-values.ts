/**
 * Brings a rule's state into line with the held values. It only starts and ends runs; timers then raise and clear, as they
 * do after a reading. A state that agrees with the values is left alone, so comparing twice changes nothing.
 */
import { DAY_US } from '../../time/units.ts';
import type { AreaLookup } from '../kinds/condition-kind.ts';
import { kindOf, measureNamesOf } from '../kinds/condition-kinds.ts';
import { convertPeak, worsePeak } from '../state/breach.ts';
import { withoutRetainedReadings } from '../state/end-runs.ts';
import { inRuleUnit } from './change-unit.ts';
import { isSameRuleState, type ConditionRuleState } from '../kinds/rule-state.ts';
import type { RuleWithTimers } from './timers.ts';
import { programOf } from '../formula/program.ts';
import { isIdle, pendingOf, retainedResultOf, withRetainedResult, withUnknownResult } from '../kinds/formula.ts';
import {
  classifyAgainstLimits,
  hasBreachedThreshold,
  ownProperty,
  withMetric,
  type MetricHysteresisState,
} from '../state/hysteresis.ts';
import { convertToRuleUnit, ruleUnitOf } from '../rules/rule-unit.ts';
import type { FormulaRule } from '../rules/rule.ts';
import { runSideOf, type HandedOverRun } from '../series/handed-over-run.ts';
import { heldResultOf, isRetainedResultOf, type HeldResult } from '../kinds/held-result.ts';
import { observe, withLevels } from './observe-measure.ts';
import { deviceTimeUsOf, measuredUsOf, type HeldValue } from '../series/series-store.ts';

export interface ComparisonContext {
  readonly valueOf: (metric: string) => HeldValue | undefined;
  readonly runs: readonly HandedOverRun[];
  readonly areaOf: AreaLookup;
  /** By the log's clock. */
  readonly nowUs: number;
  /** Newer readings may be waiting in the log, so a held value starts nothing but a run that was handed over. */
  readonly isBehind: boolean;
}

/** A run that the comparison has started. */
export interface StartedRun {
  readonly metric: string;
  readonly side: string;
  /** The unit of the series. */
  readonly unit: string | undefined;
  /** The time of the comparison, by the device's clock. */
  readonly atUs: number;
}

interface Comparison {
  readonly state: ConditionRuleState;
  /** Whether a run or an alert is affected. Any other difference can be derived again, and need not be saved. */
  readonly isChanged: boolean;
  readonly started: readonly StartedRun[];
}

/** An older value starts no run: its sensor is probably gone. */
const MAX_STARTING_AGE_US = DAY_US;

/** @param isEdited the rule has changed since the state was computed */
export function compareHeldValues(
  rule: RuleWithTimers,
  before: ConditionRuleState,
  isEdited: boolean,
  context: ComparisonContext,
): Comparison {
  if (rule.kind === 'formula') return compareResult(rule, before, isEdited, context);
  const names = measureNamesOf(rule);
  const state = inRuleUnit(rule, before, names.map((name) => context.valueOf(name)?.unit).find(Boolean));
  let comparison: Comparison = { state, isChanged: false, started: [] };
  // If an alert was restored without its cause, that may be a series whose value is unknown.
  const mayClear =
    Object.values(state.metrics).some(hasBreachedThreshold) || names.every((name) => context.valueOf(name));
  for (const name of names) {
    const held = context.valueOf(name);
    const value = held && kindOf(rule).measureHeld?.(rule, held, context.areaOf);
    if (held === undefined || value === undefined || hasNewerReading(state, held)) continue;
    comparison = compareValue(rule, comparison, { held, value, isEdited, mayClear }, context);
  }
  return comparison;
}

/** A formula's result is compared like a held value, unless it is unknown. */
function compareResult(
  rule: FormulaRule,
  state: ConditionRuleState,
  isEdited: boolean,
  context: ComparisonContext,
): Comparison {
  const program = programOf(rule);
  const comparison: Comparison = { state, isChanged: false, started: [] };
  // The store already has the inputs that the pending result will be computed from.
  if (pendingOf(state) !== undefined && !isEdited) return comparison;
  const held = heldResultOf(program, context.valueOf);
  const hasExpired = held !== undefined && deviceTimeUsOf(held, context.nowUs) >= (held.unknownFromUs ?? Infinity);
  const retained = retainedResultOf(state);
  const isOutdated = retained !== undefined && !isRetainedResultOf(program, state);
  if (held !== undefined && !hasExpired) {
    const { value, inputs, unknownFromUs } = held;
    // Even if the comparison has to wait, no timer may use the result of the formula that an edit has replaced.
    const current = isOutdated ? withRetainedResult(state, { ...retained, value, inputs, unknownFromUs }) : state;
    const start = { ...comparison, state: current, isChanged: isOutdated };
    return compareValue(rule, start, { held, value, isEdited, mayClear: true }, context);
  }
  // A timer from before the expiry may still be due.
  if (isIdle(state) || (hasExpired && !isEdited)) return comparison;
  const unknown = withUnknownResult(isOutdated ? withoutRetainedReadings(state) : state);
  return { ...comparison, state: unknown, isChanged: isEdited || !isSameRuleState(unknown, state) };
}

/** False if the value is certainly not beyond the rule's limits. */
export function mayBreach(rule: RuleWithTimers, held: HeldValue | undefined): boolean {
  if (held === undefined || rule.kind !== 'threshold') return held !== undefined;
  const value = convertToRuleUnit(rule, { ...held, device: '' })?.value;
  return value !== undefined && classifyAgainstLimits(rule, value) === 'beyond';
}

/** A reading in the reorder buffer will meet the rule by itself. */
function hasNewerReading({ metrics, waiting = [] }: ConditionRuleState, { metric, timeUs }: HeldValue): boolean {
  const newestUs = ownProperty(metrics, metric)?.newestUs ?? -Infinity;
  return newestUs > timeUs || waiting.some((reading) => reading.metric === metric);
}

interface ComparedValue {
  readonly held: HeldResult;
  /** In the rule's unit. */
  readonly value: number;
  readonly isEdited: boolean;
  /** False if a series whose value is unknown may be the cause of the alert. */
  readonly mayClear: boolean;
}

const WITHIN_BY_EDIT = { isWithinByEdit: true } as const;

/** Starts or ends the run of one metric, unless the value agrees with the state or cannot decide yet. */
function compareValue(
  rule: RuleWithTimers,
  comparison: Comparison,
  { held, value, isEdited, mayClear }: ComparedValue,
  { runs, nowUs, isBehind }: ComparisonContext,
): Comparison {
  const { state, started } = comparison;
  const { metric, timeUs, position, inputs, unknownFromUs } = held;
  const limits = kindOf(rule).limitsOf(rule);
  const measure = { metric, value, timeUs: deviceTimeUsOf(held, nowUs) };
  const before = ownProperty(state.metrics, metric);
  // Marks older readings as past ones, also for a rule that has never seen a reading of the series.
  const unchanged = before ?? { newestUs: timeUs };
  const { metric: observed, breach } = observe(limits, state, measure);
  const after = { ...observed, newestUs: unchanged.newestUs };
  const isBeyond = after.beyondSinceUs !== undefined;
  const wasBeyond = before?.beyondSinceUs !== undefined;
  const isWithin = after.withinSinceUs !== undefined;
  const wasWithin = before?.withinSinceUs !== undefined;

  if (!state.raised && !isBeyond) {
    if (before !== undefined && !wasBeyond) return comparison;
    const withoutRun = { newestUs: unchanged.newestUs, ...(isWithin && { withinSinceUs: timeUs }) };
    const ended = withLevels(rule, withMetric(state, metric, withoutRun), measure);
    return { state: ended, isChanged: comparison.isChanged || wasBeyond, started };
  }

  const agreesWithState = before?.lasting !== undefined && isBeyond === wasBeyond && isWithin === wasWithin;
  if (agreesWithState && !isEdited) return comparison;

  const startsRun = !state.raised && !wasBeyond;
  const { side } = runSideOf(rule, value);
  const handedOver = startsRun ? runs.find((run) => run.metric === metric && run.side === side) : undefined;
  const startsRecovery = state.raised && isWithin && !wasWithin;
  const isWithinByEdit = startsRecovery && (isEdited || before?.isWithinByEdit === true);
  const editMark = isWithinByEdit ? WITHIN_BY_EDIT : undefined;

  const isTooOldToStart = startsRun && nowUs - measuredUsOf(held) > MAX_STARTING_AGE_US;
  const isInconclusive = isBehind || isTooOldToStart || (isWithin && !mayClear);
  const mustWait = isInconclusive && !agreesWithState && handedOver === undefined;
  // The mark is set already, because the edit may no longer be known as one when the wait has ended.
  if (mustWait) return { ...comparison, state: withMetric(state, metric, { ...unchanged, ...editMark }) };

  const lasting = {
    timeUs,
    countsUs: measuredUsOf(held),
    value,
    position,
    inputs,
    unknownFromUs,
    fromUs: measure.timeUs,
  };
  const compared = {
    ...after,
    lasting,
    ...editMark,
    ...(handedOver && continueRun(rule, handedOver, after, held.unit)),
  };
  return {
    state: withLevels(rule, withMetric({ ...state, breach }, metric, compared), measure),
    isChanged: true,
    started: startsRun ? [...started, { metric, side, unit: held.unit, atUs: measure.timeUs }] : started,
  };
}

/** The start and the peak of a run that an earlier rule has begun. */
function continueRun(rule: RuleWithTimers, run: HandedOverRun, own: MetricHysteresisState, unit: string | undefined) {
  const earlier = run.peak && convertPeak(run.peak, run.unit ?? unit, ruleUnitOf(rule) ?? unit);
  return { beyondSinceUs: run.sinceUs, peak: worsePeak(kindOf(rule).limitsOf(rule), earlier, own.peak) };
}
