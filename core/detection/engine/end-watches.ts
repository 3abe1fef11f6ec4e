/** Finds the series that a rule has stopped watching, and takes them out of its state. */
import { converterBetween } from '../../telemetry/unit-conversion.ts';
import { cancelAndReset } from './cancel-alerts.ts';
import { isDeviceInRuleScope, type RuleTargetDevice, type ScopedRule } from './rule-index.ts';
import type { RuleStateRecord } from './rule-state-store.ts';
import type { RuleStateTracker } from './rule-state-tracker.ts';
import { isCondition, type ConditionRuleState, type RuleState } from '../kinds/rule-state.ts';
import type { TimerCausedTransition } from './timer-caused-transition.ts';
import { hasTimers } from '../evaluation/timers.ts';
import { measureNamesOf } from '../kinds/condition-kinds.ts';
import { comparesHeldValues } from '../rules/rule-kinds.ts';
import type { Breach } from '../state/breach.ts';
import { evaluatorOf } from './evaluators.ts';
import { hasBreachedThreshold, ownProperty, type HysteresisState } from '../state/hysteresis.ts';
import { convertToRuleUnit } from '../rules/rule-unit.ts';
import type { DeviceRule } from '../rules/rule.ts';
import { mayBreach } from '../evaluation/compare-held-values.ts';
import { runSideOf, type HandedOverRun } from '../series/handed-over-run.ts';
import type { HeldValue } from '../series/series-store.ts';

type ValueLookup = (metric: string) => HeldValue | undefined;

/** A series on which an ended watch had found a breach. */
export interface EndedBreach extends Omit<HandedOverRun, 'sinceUs'> {
  /** Undefined if the value has fallen back into the hysteresis band. */
  readonly sinceUs: number | undefined;
  /** That of the alert, if its peak is of this series. */
  readonly ofAlert: Breach | undefined;
}

interface EndedWatches {
  readonly breaches: readonly EndedBreach[];
  readonly cancelled: readonly TimerCausedTransition[];
}

const NOTHING_ENDED: EndedWatches = { breaches: [], cancelled: [] };

/**
 * Cancels the record's alert unless a series that is still watched keeps it up.
 *
 * @param rule undefined if it was deleted, or if this release cannot read it
 */
export function endWatches(
  tracker: RuleStateTracker,
  record: RuleStateRecord,
  rule: ScopedRule | undefined,
  target: RuleTargetDevice,
  { valueOf, nowUs }: { readonly valueOf: ValueLookup; readonly nowUs: number },
): EndedWatches {
  const { state, isAdopted } = record;
  record.isAdopted = false;
  if (rule === undefined) {
    // Whoever deletes a rule cancels its alerts. Those of an unreadable rule stay.
    if (state === undefined || state.raised) return NOTHING_ENDED;
    const breaches = breachesOf(record, seriesOf(state), valueOf);
    tracker.reset(record, state);
    return { breaches, cancelled: [] };
  }
  const all = seriesOf(state);
  const isWatching =
    rule.enabled &&
    isDeviceInRuleScope(rule, target) &&
    !(state && evaluatorOf(state).isAbandoned(rule, state, target));
  const ended = isWatching ? all.filter((metric) => !readsSeries(rule, metric, valueOf(metric))) : all;
  if (isWatching && ended.length === 0) return NOTHING_ENDED;
  const breaches = breachesOf(record, ended, valueOf);
  // The previous worker may have raised the alert on the series that the rule has moved to.
  const hasMoved = isAdopted && hasTimers(rule) && measureNamesOf(rule).some((name) => mayBreach(rule, valueOf(name)));
  if (isWatching && isCondition(state) && (hasMoved || outlasts(state, all, ended))) {
    tracker.save(record, rule, withoutSeries(state, ended));
    return { breaches, cancelled: [] };
  }
  return { breaches, cancelled: cancelAndReset(tracker, rule, target.device, nowUs) };
}

/** The metrics that a state has seen. */
function seriesOf(state: RuleState | undefined): readonly string[] {
  if (!isCondition(state)) return [];
  return Object.keys(state.kind === 'deviation' ? state.inputs : state.metrics);
}

function readsSeries(rule: DeviceRule, metric: string, held: HeldValue | undefined): boolean {
  const names = isCondition(rule) ? measureNamesOf(rule) : rule.scope.metrics;
  if (!names.includes(metric)) return false;
  return held === undefined || convertToRuleUnit(rule, { ...held, device: '' }) !== undefined;
}

/** Whether the state, and its alert if it has one, still stands without the ended series. */
function outlasts(state: ConditionRuleState, all: readonly string[], ended: readonly string[]): boolean {
  if (ended.length === all.length) return false;
  if (!state.raised || state.kind === 'deviation') return true;
  const breached = all.filter((metric) => hasBreachedThreshold(ownProperty(state.metrics, metric)));
  return breached.length === 0 || breached.some((metric) => !ended.includes(metric));
}

function withoutSeries(state: ConditionRuleState, ended: readonly string[]): ConditionRuleState {
  const remaining = <Value>(byMetric: Readonly<Record<string, Value>>): Record<string, Value> =>
    Object.fromEntries(Object.entries(byMetric).filter(([metric]) => !ended.includes(metric)));
  if (state.kind === 'deviation') return { ...state, inputs: remaining(state.inputs) };
  const levels = state.levels?.map((level): HysteresisState => ({ ...level, metrics: remaining(level.metrics) }));
  return { ...state, metrics: remaining(state.metrics), levels };
}

function breachesOf(
  { state, limits }: RuleStateRecord,
  metrics: readonly string[],
  valueOf: ValueLookup,
): readonly EndedBreach[] {
  if (limits === undefined || !comparesHeldValues(state)) return [];
  const { unit } = state;
  return metrics.flatMap((metric) => {
    const known = ownProperty(state.metrics, metric);
    const held = valueOf(metric);
    if (held === undefined || !hasBreachedThreshold(known)) return [];
    const value = unit && held.unit ? converterBetween(held.unit, unit)?.convert(held.value) : held.value;
    if (value === undefined) return [];
    const ofAlert = state.breach?.metric === metric ? state.breach : undefined;
    return [{ metric, ...runSideOf(limits, value), unit, sinceUs: known?.beyondSinceUs, peak: known?.peak, ofAlert }];
  });
}
