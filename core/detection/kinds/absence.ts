/**
 * An absence rule measures how long a device has sent no reading of its metrics, by the server's clock.
 *
 *                  absent_s without a reading
 *        online ───────────────────────────────▶ raised
 *          ▲                                       │
 *          └───────────────────────────────────────┘
 *                      the next reading
 *
 * A reading that arrives exactly at the deadline is in time. A device that has never sent a reading raises no alert.
 * If it last reported before the rule applied to it, the time counts from when it began to apply:
 * see services/worker/detect/reconcile-sweep.ts. The rule for `*` differs: see offline-switch.ts.
 */
import type { Evidence } from '../../alerts/alert.ts';
import { pausedUsOf, type AlertLifecycleState } from '../state/alert-lifecycle-state.ts';
import type { NumericReading, RuleTransition } from '../state/reading-evaluation.ts';
import { isRuleScheduledAndUnmuted } from '../rules/active-hours.ts';
import { latestDueRepeatUs, nextRuleActiveTimeUs } from '../rules/next-active-time.ts';
import { isOfflineSwitch } from '../rules/rule-metrics.ts';
import type { AbsenceRule } from '../rules/rule.ts';
import { watchedProbes, type AbsenceState, type PostponeDeadline } from './absence-state.ts';
import { isOffline, offlineDeadlineUs, offlineEvidenceOf, stoppedProbesOf } from './offline-switch.ts';

const NOT_POSTPONED: PostponeDeadline = (_heardUs, deadlineUs) => deadlineUs;

export interface AbsenceEvaluation {
  readonly state: AbsenceState & AlertLifecycleState;
  readonly transition?: RuleTransition | undefined;
}

/** Records the arrival of a reading. Clears the alert if it is raised, unless another probe is silent. */
export function evaluateAbsence(
  rule: AbsenceRule,
  before: AbsenceState & AlertLifecycleState,
  { device, metric, timeUs, value }: NumericReading,
  arrivedUs: number,
): AbsenceEvaluation {
  const probe = before.probes?.find((each) => each.metric === metric);
  const known = rule.per_metric ? probe : before;
  const isKnown = arrivedUs <= (known?.heardUs ?? -Infinity) && timeUs <= (known?.last?.timeUs ?? -Infinity);
  if (isKnown) return { state: before };
  const heardUs = Math.max(arrivedUs, before.heardUs ?? -Infinity);
  // Stored even if its time is earlier than the previous one's: the device's clock may have been set back.
  const last = { metric, timeUs, value };
  let state: AbsenceState = { kind: 'absence', raised: false, heardUs, last };
  if (rule.per_metric) {
    const others = before.probes?.filter((each) => each !== probe && rule.scope.metrics.includes(each.metric)) ?? [];
    state = { ...state, probes: [...others, { metric, heardUs, last }] };
    if (before.raised && watchedProbes(rule, device, state)?.some(({ isSilent }) => isSilent)) {
      state = { ...before, ...state, raised: true };
      const isChanged = !before.held && probe?.isSilent && isRuleScheduledAndUnmuted(rule, device, arrivedUs);
      return {
        state,
        transition: isChanged ? buildAbsenceTransition(rule, device, 'updated', state, arrivedUs) : undefined,
      };
    }
  }
  if (!before.raised || (before.held === true && before.pausedUs === undefined)) return { state };
  const ended = { ...before, last, probes: probe && [{ ...probe, last, isSilent: true }] };
  return { state, transition: buildAbsenceTransition(rule, device, 'cleared', ended, arrivedUs) };
}

/** When the rule's next timer is due, Unix microseconds. */
export function absenceDueUs(
  rule: AbsenceRule,
  device: string,
  state: AbsenceState & AlertLifecycleState,
  postpone = NOT_POSTPONED,
): number | undefined {
  const { raised, held, heardUs, toldUs = heardUs } = state;
  if (toldUs === undefined) return undefined;
  const deadlineUs = isOfflineSwitch(rule)
    ? offlineDeadlineUs(rule, state, postpone)
    : readingDeadlineUs(rule, device, state, postpone);
  if (!raised) return deadlineUs;
  if (held === true) return nextRuleActiveTimeUs(rule, device, toldUs);
  const repeatUs = toldUs + Math.round((rule.repeat_every_s ?? Infinity) * 1e6);
  const dueUs = Math.min(repeatUs, Math.max(toldUs, deadlineUs ?? Infinity));
  return dueUs === Infinity ? undefined : nextRuleActiveTimeUs(rule, device, dueUs);
}

function readingDeadlineUs(rule: AbsenceRule, device: string, state: AbsenceState, postpone: PostponeDeadline) {
  const { raised, heardUs } = state;
  const probes = watchedProbes(rule, device, state);
  const ofDevice = raised ? undefined : heardUs;
  const nextUs = probes ? probes.find(({ isSilent }) => !raised || !isSilent)?.heardUs : ofDevice;
  return nextUs === undefined ? undefined : postpone(nextUs, nextUs + Math.round(rule.absent_s * 1e6));
}

/** Fires the timer that was due at `dueUs`. No reading has arrived up to `nowUs`. */
export function fireAbsenceTimer(
  rule: AbsenceRule,
  device: string,
  before: AbsenceState & AlertLifecycleState,
  dueUs: number,
  nowUs: number,
  postpone = NOT_POSTPONED,
): AbsenceEvaluation {
  const isPublished = before.raised && before.held !== true;
  const everyUs = Math.round((rule.repeat_every_s ?? Infinity) * 1e6);
  const atUs = isPublished ? latestDueRepeatUs(rule, device, dueUs, { everyUs, untilUs: nowUs - 1 }) : dueUs;
  const state = { ...before, ...findSilent(rule, before, atUs, postpone), raised: true, toldUs: atUs };
  if (!isRuleScheduledAndUnmuted(rule, device, atUs)) return { state: { ...state, held: true } };
  const kind = isPublished ? 'updated' : 'raised';
  return {
    state: { ...state, held: undefined, pausedUs: undefined },
    transition: buildAbsenceTransition(rule, device, kind, state, atUs),
  };
}

function findSilent(rule: AbsenceRule, state: AbsenceState, atUs: number, postpone: PostponeDeadline) {
  if (isOfflineSwitch(rule)) {
    const isDue = (offlineDeadlineUs(rule, state, postpone) ?? Infinity) <= atUs;
    return { isOffline: isDue || isOffline(state), probes: stoppedProbesOf(state) };
  }
  // Includes probes that are almost due, so that a device that dies causes one notification.
  const probes = state.probes?.map((probe) => ({ ...probe, isSilent: probe.heardUs <= atUs - 0.9e6 * rule.absent_s }));
  return probes && { probes };
}

export function buildAbsenceTransition(
  rule: AbsenceRule,
  device: string,
  kind: 'raised' | 'updated' | 'cleared',
  state: AbsenceState & AlertLifecycleState,
  atUs: number,
): RuleTransition {
  const evidence = isOfflineSwitch(rule) ? offlineEvidenceOf(rule, state, atUs) : evidenceOf(rule, device, state, atUs);
  const pausedUs = pausedUsOf(state);
  const transition = { kind, atUs, severity: rule.severity, evidence, ...(pausedUs !== undefined && { pausedUs }) };
  return kind === 'cleared' ? { ...transition, endReason: 'recovered' } : transition;
}

function evidenceOf(rule: AbsenceRule, device: string, state: AbsenceState, atUs: number): Evidence {
  const silent = watchedProbes(rule, device, state)?.filter(({ isSilent }) => isSilent);
  const { last, heardUs, lastSeenUs: silentSinceUs = heardUs } = silent?.[0] ?? state;
  const evidence: Evidence = {
    rule_version: rule.version,
    limit: rule.absent_s,
    ...(silentSinceUs !== undefined && { measure: (atUs - silentSinceUs) / 1e6 }),
    readings: last === undefined ? [] : [{ device, metric: last.metric, time_us: last.timeUs, value: last.value }],
  };
  if (silent?.length)
    evidence.silent_metrics = silent.map((each) => ({
      metric: each.metric,
      since_us: each.lastSeenUs ?? each.heardUs,
    }));
  return evidence;
}
