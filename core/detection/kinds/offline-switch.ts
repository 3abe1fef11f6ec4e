/**
 * An offline switch is an absence rule for `*`. A device has one alert, for either of two reasons:
 *
 * - It is offline: it has sent no message for three of its intervals, and for `absent_s`. A timer finds that.
 *   A backlog does not end it: see reading-delay.ts.
 * - A watched value has stopped. A value is stale only once its device has gone on without it, so a message finds that.
 *   A device that dies therefore never has an alert that names a value.
 *
 * The state's `probes` are only the values that have stopped. Sensor health keeps the rhythms of all that are watched.
 */
import type { Evidence } from '../../alerts/alert.ts';
import type { OverdueMetric } from '../../sensor-health/metric-reports.ts';
import type { SensorHealthMonitor } from '../../sensor-health/sensor-monitor.ts';
import { UNSEEN_HEARTBEAT_US } from '../../telemetry/expected-interval.ts';
import { staleAfterS } from '../../telemetry/stale.ts';
import type { AbsenceRule } from '../rules/rule.ts';
import type { AbsenceState, PostponeDeadline, ProbeState } from './absence-state.ts';
import type { AlertLifecycleState } from '../state/alert-lifecycle-state.ts';

const NO_PROBES: readonly ProbeState[] = [];

const staleAfterUs = (intervalUs: number): number => Math.round(staleAfterS(intervalUs) * 1e6);

/**
 * The silence after which a device is stale. One that has not shown its interval may be hourly.
 *
 * @param setUs the interval that an operator has set
 */
export function deviceStaleAfterUs(sensor: SensorHealthMonitor | undefined, setUs: number | undefined): number {
  if (setUs !== undefined) return staleAfterUs(setUs);
  const learnedUs = sensor?.intervalUs ?? 0;
  return staleAfterUs(sensor?.hasShownInterval === true ? learnedUs : Math.max(learnedUs, UNSEEN_HEARTBEAT_US));
}

/** When the device counts as offline, by the server's clock. Undefined if it already does, or has never been heard. */
export function offlineDeadlineUs(
  rule: AbsenceRule,
  state: AbsenceState & AlertLifecycleState,
  postpone: PostponeDeadline,
): number | undefined {
  const { heardUs, lastSeenUs = heardUs, resumedUs = -Infinity, staleAfterUs: staleUs = 0 } = state;
  if (heardUs === undefined || lastSeenUs === undefined || isOffline(state)) return undefined;
  const silentFromUs = Math.max(lastSeenUs, resumedUs);
  return Math.max(
    postpone(heardUs, heardUs + Math.round(rule.absent_s * 1e6)),
    postpone(silentFromUs, silentFromUs + staleUs),
    // The alert log would take a raise that is due before a cancellation for a replay.
    state.raised ? -Infinity : (state.toldUs ?? -Infinity),
  );
}

export const isOffline = (state: AbsenceState): boolean => state.raised && state.isOffline === true;

/** The values that the alert names, longest silent first. */
export const stoppedProbesOf = ({ raised, probes = NO_PROBES }: AbsenceState): readonly ProbeState[] =>
  raised ? probes : NO_PROBES;

/**
 * Whether a stale value has been missing for long enough. After an outage of its device, it gets its full time again:
 * it may only be the last one to return.
 *
 * @param heardUs arrival of its last reading
 */
export function hasStopped(
  rule: AbsenceRule,
  { intervalUs }: OverdueMetric,
  { heardUs, resumedUs = -Infinity }: { readonly heardUs: number; readonly resumedUs: number | undefined },
  nowUs: number,
): boolean {
  const isLongEnough = nowUs - Math.max(heardUs, resumedUs) >= rule.absent_s * 1e6;
  return isLongEnough && nowUs - resumedUs > staleAfterUs(intervalUs);
}

export function offlineEvidenceOf(rule: AbsenceRule, state: AbsenceState, atUs: number): Evidence {
  const stopped = isOffline(state) ? NO_PROBES : stoppedProbesOf(state);
  const sinceUs = stopped[0]?.heardUs ?? state.lastSeenUs ?? state.heardUs ?? atUs;
  const measure = (atUs - sinceUs) / 1e6;
  const common = { rule_version: rule.version, limit: rule.absent_s, measure, since_us: sinceUs, readings: [] };
  if (stopped.length === 0) return { ...common, offline_since_us: sinceUs };
  const silent = stopped.map(({ metric, heardUs }) => ({ metric, since_us: heardUs }));
  return { ...common, silent_metrics: silent, still_reporting: true };
}
