/** A deleted reading is unknown to rules: it starts, continues and ends nothing. A published alert stays as it is. */
import { isVoided, type VoidedRange } from '../../records/voids.ts';
import { EMPTY_ALERT_STATE } from '../evaluation/timers.ts';
import { withNewest } from '../kinds/rate-samples.ts';
import { kindOf } from '../kinds/condition-kinds.ts';
import { isCondition, isSameRuleState, type ConditionRuleState } from '../kinds/rule-state.ts';
import type { HeldValue, SeriesMessage, SeriesStore } from '../series/series-store.ts';
import { withoutRuns } from '../state/end-runs.ts';
import { hasBreachedThreshold, mapMetrics, ownProperty, type MetricHysteresisState } from '../state/hysteresis.ts';
import type { RuleIndex, RuleTargetDevice } from './rule-index.ts';
import type { RuleStateTracker } from './rule-state-tracker.ts';
import { filterReadings } from './select-readings.ts';

/** For a replay of the log. A message that arrives after the deletion stays whole: nobody has seen its alarms yet. */
export function withoutDeletedReadings<Message extends SeriesMessage>(
  message: Message,
  all: RuleTargetDevice['voided'],
): Message {
  const { readings, receivedUs } = message;
  const voided = all?.filter(({ to_ms: toMs }) => receivedUs < toMs * 1000);
  if (voided === undefined || voided.length === 0) return message;
  return { ...message, readings: filterReadings(readings, (metric, timeUs) => !isVoided(voided, metric, timeUs)) };
}

export function forgetDeletedReadings(
  tracker: RuleStateTracker,
  series: SeriesStore,
  { device, voided }: RuleTargetDevice,
  rules: RuleIndex,
): void {
  if (voided === undefined) return;
  series.forgetVoided(device, voided);
  for (const record of tracker.store.recordsOf(device)) {
    const { state, limits } = record;
    const rule = rules.find(record.rule);
    if (rule === undefined || !isCondition(state)) continue;
    const next = withoutDeleted(state, voided);
    if (!isSameRuleState(next, state)) tracker.save(record, rule, next);
    // Reconciling recognises an edit by the limits that the state was computed with.
    record.limits = limits;
  }
}

function withoutDeleted(before: ConditionRuleState, voided: readonly VoidedRange[]): ConditionRuleState {
  const isUnknown = (name: string) =>
    sourcesOf(before, name).some((each) => isVoided(voided, each.metric, each.timeUs));
  const isDeletedAt = (name: string, timeUs?: number) =>
    sourcesOf(before, name).some(({ metric }) => isVoided(voided, metric, timeUs));
  // The first reading after a deleted start is not retained, so the run restarts at its newest one.
  const trimRun = (run: MetricHysteresisState, name: string): MetricHysteresisState => ({
    ...run,
    ...(isDeletedAt(name, run.beyondSinceUs) && { beyondSinceUs: Math.max(run.beyondSinceUs ?? 0, run.newestUs) }),
    ...(isDeletedAt(name, run.peak?.timeUs) && { peak: undefined }),
  });
  const unknown = Object.keys(before.metrics).filter(isUnknown);
  const ended = withoutRuns(before, isUnknown);
  const waiting = before.waiting?.filter(({ metric, timeUs }) => !isVoided(voided, metric, timeUs));
  const state: ConditionRuleState = {
    ...ended,
    ...(unknown.length > 0 && kindOf(ended).withoutHistory?.(ended)),
    metrics: mapMetrics(ended, trimRun),
    levels: ended.levels?.map((level) => ({ ...level, metrics: mapMetrics(level, trimRun) })),
    waiting: waiting?.length === 0 ? undefined : waiting,
  };
  if (state.held !== true) return state;
  const { metric = '', sinceUs, peak } = state.breach ?? {};
  if (isDeletedAt(metric, sinceUs) || unknown.some((name) => hasBreachedThreshold(before.metrics[name]))) {
    // The suppressed alert is withdrawn. A timer raises it again if the remaining runs support it.
    const metrics = mapMetrics(state, (run) => ({ ...run, alarmed: undefined }));
    return { ...state, ...EMPTY_ALERT_STATE, raised: false, breach: undefined, metrics };
  }
  return isDeletedAt(metric, peak?.timeUs) ? { ...state, breach: undefined } : state;
}

/** The readings that a measure is computed from. */
function sourcesOf(state: ConditionRuleState, metric: string): readonly Pick<HeldValue, 'metric' | 'timeUs'>[] {
  const { newestUs = NaN, lasting } = ownProperty(state.metrics, metric) ?? {};
  if (state.kind !== 'rate') return lasting?.inputs ?? [{ metric, timeUs: lasting?.timeUs ?? newestUs }];
  const samples = withNewest(ownProperty(state.samples, metric) ?? [], ownProperty(state.newest ?? {}, metric));
  return samples.map(([timeUs]) => ({ metric, timeUs }));
}
