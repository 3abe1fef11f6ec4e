import type { IngestDowntime } from '../../telemetry/downtime.ts';
import { programOf } from '../formula/program.ts';
import { absenceDueUs } from '../kinds/absence.ts';
import { newestOf } from '../kinds/formula.ts';
import type { DeviceRule } from '../rules/rule.ts';
import { heldInputsOf } from '../kinds/held-result.ts';
import { isKnownAt, wasDelayedByOutage } from '../evaluation/known-until.ts';
import { measuredUsOf, type SeriesStore, type HeldValue } from '../series/series-store.ts';
import { recordStatus } from './cancel-alerts.ts';
import { evaluatePendingResult } from './evaluate-formula.ts';
import { fireRecordTimer, recordTimerDueUs } from './evaluate-record.ts';
import { heldValueTimerOf } from '../evaluation/evaluate-timer.ts';
import { applyMaintenance } from './maintenance-hold.ts';
import type { RuleIndex, RuleTargetDevice } from './rule-index.ts';
import type { RuleStateRecord } from './rule-state-store.ts';
import type { RuleStateTracker } from './rule-state-tracker.ts';
import { isSameRuleState, type RuleState } from '../kinds/rule-state.ts';
import type { TimerCausedTransition } from './timer-caused-transition.ts';

/** A rule and device whose timer has fired. */
export interface ExpiredTimer {
  readonly rule: DeviceRule;
  readonly device: string;
}

/** How often a timer that waits for a backlog is looked at. A heartbeat that was read late ends the wait early. */
const RECHECK_US = 1e6;

interface TimerContext {
  readonly tracker: RuleStateTracker;
  readonly series: SeriesStore;
  readonly downtime: IngestDowntime;
}

/** Fires all timers of a rule and device that are due before `nowUs`, and sets the next one. */
export function fireTimers(
  context: TimerContext,
  { rule, device }: ExpiredTimer,
  target: RuleTargetDevice,
  rules: RuleIndex,
  nowUs: number,
): readonly TimerCausedTransition[] {
  const { tracker, downtime } = context;
  const fired: TimerCausedTransition[] = [];
  for (;;) {
    const record = tracker.store.find(rule.id, device);
    const before = record?.state;
    const due =
      record === undefined || before === undefined ? undefined : dueUsOf(downtime, record, rule, before, nowUs);
    if (record === undefined || before === undefined || due === undefined) return fired;
    if (due >= nowUs || awaitsBacklog(context, record, rule, before, nowUs)) {
      tracker.setTimer(record, due >= nowUs ? due : nowUs + RECHECK_US);
      return fired;
    }
    const evaluation =
      firePendingResult(context, rule, device, before) ??
      fireRecordTimer(rule, record, before, due, nowUs, { areaOf: (zone) => rules.areaOf(zone), past: tracker.past });
    const { state, transitions } = evaluation;
    tracker.save(record, rule, state);
    recordStatus(record, rule, target, transitions);
    if (
      transitions.length === 0 &&
      isSameRuleState(state, before) &&
      dueUsOf(downtime, record, rule, state, nowUs) === due
    ) {
      tracker.setTimer(record, undefined);
      return fired;
    }
    // Due times must not decrease, and transitions with the same due time need distinct ordinals.
    const dueUs = Math.max(evaluation.dueUs, fired.at(-1)?.dueUs ?? -Infinity);
    const first = fired.filter((each) => each.dueUs === dueUs).length;
    for (const { transition, place } of applyMaintenance(tracker, record, rule, rules, nowUs, transitions)) {
      fired.push({ rule, device, transition, place: first + place, dueUs });
    }
  }
}

/** Undefined unless the state is of a formula that has waited for further inputs. */
function firePendingResult({ series, downtime }: TimerContext, rule: DeviceRule, device: string, state: RuleState) {
  if (rule.kind !== 'formula' || state.kind !== 'formula' || state.pending === undefined) return undefined;
  const countsUsOf = (newest: HeldValue): number =>
    wasDelayedByOutage(newest, downtime.backlogSinceUs(newest.arrivedUs)) ? measuredUsOf(newest) : newest.arrivedUs;
  return {
    ...evaluatePendingResult(rule, device, state, series.valuesOf(device), countsUsOf),
    dueUs: state.pending.dueUs,
  };
}

/** Whether the state's next timer relies on a value that is not yet known to have held until then. */
function awaitsBacklog(
  { series, downtime }: TimerContext,
  { device, late }: RuleStateRecord,
  rule: DeviceRule,
  state: RuleState,
  nowUs: number,
): boolean {
  if (rule.kind === 'absence' || state.kind === 'absence') return false;
  // The next timer then ends the wait for an upload or for unordered readings.
  if (late?.catchUp !== undefined || state.waiting !== undefined) return false;
  if (state.kind === 'formula' && state.pending !== undefined) return false;
  const timer = heldValueTimerOf(rule, device, state);
  if (timer?.metric === undefined || timer.dueUs >= nowUs) return false;
  const held =
    rule.kind === 'formula'
      ? newestOf(heldInputsOf(programOf(rule), series.valuesOf(device)))
      : series.valueOf(device, timer.metric);
  return !isKnownAt(downtime, held, timer, nowUs);
}

/** Ingest downtime postpones an absence deadline. A timer that fires too early is set again. */
function dueUsOf(
  downtime: IngestDowntime,
  record: RuleStateRecord,
  rule: DeviceRule,
  state: RuleState,
  nowUs: number,
): number | undefined {
  return rule.kind === 'absence' && state.kind === 'absence'
    ? absenceDueUs(rule, record.device, state, (heardUs, dueUs) => downtime.extend(heardUs, dueUs, nowUs))
    : recordTimerDueUs(record, rule, state);
}
