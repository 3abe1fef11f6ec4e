/** Feeds a message, whatever it contains, to the offline switches of its device: see kinds/offline-switch.ts. */
import type { SensorHealthMonitor } from '../../sensor-health/sensor-monitor.ts';
import { isRemovedProbe, type ProbeState } from '../kinds/absence-state.ts';
import { buildAbsenceTransition, type AbsenceEvaluation } from '../kinds/absence.ts';
import { deviceStaleAfterUs, hasStopped, isOffline, stoppedProbesOf } from '../kinds/offline-switch.ts';
import { trackReadingDelay } from '../kinds/reading-delay.ts';
import { NO_TRANSITIONS, toTransitionList, type AbsenceRuleState } from '../kinds/rule-state.ts';
import { isRuleScheduledAndUnmuted } from '../rules/active-hours.ts';
import type { AbsenceRule } from '../rules/rule.ts';
import type { SeriesStore } from '../series/series-store.ts';
import type { ReadingColumns } from '../state/reading-columns.ts';
import { commit, type CommitContext } from './commit.ts';
import { withTransitions, type TransitionWithReadingIndex } from './rule-evaluator.ts';
import type { RuleStateRecord } from './rule-state-store.ts';

export interface OfflineMessage {
  readonly readings: ReadingColumns;
  readonly arrivedUs: number;
  /** Time of the newest reading, if the message has texts, which are not among `readings`. */
  readonly newestUs?: number | undefined;
}

/** `nowUs` is the message's arrival. `sensor` and `series` have already seen it. */
export interface OfflineMessageContext extends CommitContext {
  readonly readings: ReadingColumns;
  readonly newestUs: number;
  readonly sensor: SensorHealthMonitor;
  readonly series: SeriesStore;
}

export function evaluateOfflineSwitches(context: OfflineMessageContext): readonly TransitionWithReadingIndex[] {
  const { tracker, target, rules } = context;
  let caused: readonly TransitionWithReadingIndex[] = NO_TRANSITIONS;
  for (const rule of rules.offlineSwitchesFor(target)) {
    const record = tracker.store.getOrCreate(rule.id, target.device);
    const { state, transition } = evaluateOfflineSwitch(rule, absenceStateOf(record), context);
    const transitions = commit(context, record, rule, { state, transitions: toTransitionList(transition) });
    caused = withTransitions(caused, rule, { transitions }, 0);
  }
  return caused;
}

/** Of another kind's state, only the alert is retained. */
export function absenceStateOf({ state, isRaisedWithoutState }: RuleStateRecord): AbsenceRuleState {
  if (state?.kind === 'absence') return state;
  return { kind: 'absence', raised: state?.raised ?? isRaisedWithoutState, held: state?.held };
}

function evaluateOfflineSwitch(
  rule: AbsenceRule,
  before: AbsenceRuleState,
  context: OfflineMessageContext,
): AbsenceEvaluation {
  const { target, rules, sensor, readings, newestUs, nowUs } = context;
  const { device } = target;
  const heardUs = Math.max(nowUs, before.heardUs ?? nowUs);
  const staleAfterUs = deviceStaleAfterUs(sensor, rules.reportIntervalUsOf(device));
  // 1.5 intervals, as learned before this message: the gaps in a backlog may have lengthened the interval.
  const overdueUs = (before.staleAfterUs ?? staleAfterUs) / 2;
  const delay = trackReadingDelay(before.delay, { newestUs, arrivedUs: nowUs }, overdueUs);
  if (delay.backlog !== undefined) {
    if (isOffline(before)) return { state: { ...before, delay } };
    // The rule waits again, so that a long upload of a live device raises no alert.
    const lastSeenUs = Math.max(before.lastSeenUs ?? before.heardUs ?? 0, Math.round(newestUs + delay.usualUs));
    return { state: { ...before, heardUs, lastSeenUs, delay } };
  }
  const silentUs = nowUs - (before.lastSeenUs ?? before.heardUs ?? nowUs);
  const resumedUs = silentUs > (before.staleAfterUs ?? Infinity) ? nowUs : before.resumedUs;
  const online: AbsenceRuleState = { kind: 'absence', raised: false, heardUs, staleAfterUs, resumedUs, delay };
  const stopped = findStopped(rule, resumedUs, context);
  if (!before.raised && stopped.length === 0) return { state: online };

  const isPublished = before.raised && before.held !== true;
  const mayPublish = isRuleScheduledAndUnmuted(rule, device, nowUs);
  const stoppedBefore = stoppedProbesOf(before);
  const reported = readings.presentMetrics();
  const stillStopped = stoppedBefore.filter(({ metric }) => !reported.includes(metric));
  // An alert that people know of cannot name another value during a mute. A later message finds it again.
  const mayAddProbes = mayPublish || !isPublished;
  const newlyStopped = mayAddProbes
    ? stopped.filter(({ metric }) => !stoppedBefore.some((probe) => probe.metric === metric))
    : [];
  const probes = [...stillStopped, ...newlyStopped].sort((a, b) => a.heardUs - b.heardUs);
  if (probes.length === 0) {
    const hasAlertToClear = isPublished || before.pausedUs !== undefined;
    return {
      state: online,
      transition: hasAlertToClear ? buildAbsenceTransition(rule, device, 'cleared', before, nowUs) : undefined,
    };
  }

  const { held, pausedUs, toldUs = nowUs } = before.raised ? before : online;
  const state = { ...online, raised: true, probes, held, pausedUs, toldUs };
  if (!before.raised && !mayPublish) return { state: { ...state, held: true } };
  if (held === true || !mayPublish) return { state };
  const hasNews = newlyStopped.length > 0 || stillStopped.length < stoppedBefore.length || isOffline(before);
  if (!hasNews) return { state };
  const transition = buildAbsenceTransition(rule, device, isPublished ? 'updated' : 'raised', state, nowUs);
  return { state: { ...state, toldUs: nowUs }, transition };
}

function findStopped(
  rule: AbsenceRule,
  resumedUs: number | undefined,
  { target: { device }, sensor, series, nowUs }: OfflineMessageContext,
): readonly ProbeState[] {
  return sensor.findOverdue().flatMap((overdue) => {
    const { metric, silentUs } = overdue;
    const heardUs = series.valueOf(device, metric)?.arrivedUs ?? Math.round(nowUs - silentUs);
    const isStopped = hasStopped(rule, overdue, { heardUs, resumedUs }, nowUs);
    return isStopped && !isRemovedProbe(rule, device, metric) ? { metric, heardUs, isSilent: true } : [];
  });
}
