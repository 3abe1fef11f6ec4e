import { minutesUntilScheduleOpens, isScheduleOpen, mutesAt } from '../detection/rules/active-hours.ts';
import { MINUTE_MS } from '../time/units.ts';
import type { RoutingConfig, RoutePolicy } from './routing.ts';
import type { TrackedAlert } from './tracked-alert.ts';

export function quietUntilMs(
  { mutes }: RoutingConfig,
  { schedule }: RoutePolicy,
  alert: TrackedAlert,
  atMs: number,
): number {
  const device = alert.ruleKind === 'quorum' ? undefined : alert.subject;
  const ends = mutesAt(mutes.get(alert.rule) ?? [], device, atMs).map(({ until }) => Date.parse(until));
  if (schedule === undefined || isScheduleOpen(schedule, atMs)) return Math.max(atMs, ...ends);
  const minuteMs = Math.floor(atMs / MINUTE_MS) * MINUTE_MS;
  return Math.max(minuteMs + minutesUntilScheduleOpens(schedule, minuteMs) * MINUTE_MS, ...ends);
}

/** The next time at which a mute may begin or a schedule may close. */
export function nextQuietStartMs({ mutes, routes }: RoutingConfig, alert: TrackedAlert, nowMs: number): number {
  const starts = (mutes.get(alert.rule) ?? []).map(({ from }) => (from === undefined ? 0 : Date.parse(from)));
  const hasSchedule = routes.some(({ route }) => route.schedule !== undefined);
  const minuteMs = hasSchedule ? (Math.floor(nowMs / MINUTE_MS) + 1) * MINUTE_MS : Infinity;
  return Math.min(minuteMs, ...starts.filter((startMs) => startMs > nowMs));
}
