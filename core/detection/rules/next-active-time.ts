import { MINUTE_MS } from '../../time/units.ts';
import {
  minutesUntilScheduleOpens,
  isRuleScheduledAndUnmuted,
  isScheduleOpen,
  mutesAt,
  type WeeklySchedule,
  type ScheduleAndMutes,
} from './active-hours.ts';
import { maintenanceAt } from './maintenance.ts';

/** Search limit: every window opens once a week, and a daylight-saving change may skip it once. */
const MAX_SEARCH_MS = 15 * 24 * 60 * MINUTE_MS;

/**
 * The first time from `fromUs` on at which `isRuleScheduledAndUnmuted` is true: `fromUs` itself, the start of a window, or the end
 * of a mute or of maintenance. Event time, Unix microseconds. Undefined if there is none.
 */
export function nextRuleActiveTimeUs(
  { schedule, mutes, maintenance }: ScheduleAndMutes,
  device: string,
  fromUs: number,
): number | undefined {
  let timeMs = fromUs / 1000;
  for (;;) {
    const window = maintenanceAt(maintenance, device, timeMs * 1000);
    if (window !== undefined) timeMs = window.untilUs / 1000;
    const muting = mutesAt(mutes, device, timeMs);
    if (muting.length > 0) {
      timeMs = Math.max(...muting.map(({ until }) => Date.parse(until)));
      continue;
    }
    const openMs = schedule === undefined ? timeMs : nextOpenMs(schedule, timeMs);
    if (openMs === undefined) return undefined;
    if (openMs === timeMs) return timeMs === fromUs / 1000 ? fromUs : Math.ceil(timeMs * 1000);
    timeMs = openMs;
  }
}

/**
 * Missed repeats are skipped, not made up for. Returns the last repeat up to `untilUs`; if the rule is inactive then, a
 * repeat just before an inactive period; and `firstUs` if there is none.
 */
export function latestDueRepeatUs(
  rule: ScheduleAndMutes,
  device: string,
  firstUs: number,
  { everyUs, untilUs }: { readonly everyUs: number; readonly untilUs: number },
): number {
  const timeOf = (repeat: number): number => firstUs + repeat * everyUs;
  const last = Math.floor((untilUs - firstUs) / everyUs);
  if (last <= 0) return firstUs;
  if (isRuleScheduledAndUnmuted(rule, device, timeOf(last))) return timeOf(last);
  let [active, inactive] = [0, last];
  while (inactive - active > 1) {
    const middle = (active + inactive) >> 1;
    if (isRuleScheduledAndUnmuted(rule, device, timeOf(middle))) active = middle;
    else inactive = middle;
  }
  return timeOf(active);
}

interface ClosedHours {
  readonly fromMs: number;
  readonly opensMs: number | undefined;
}

/**
 * Caches the current closed period of each schedule, so that it is searched once however many alerts wait for its end.
 */
const closedHours = new WeakMap<WeeklySchedule, ClosedHours>();

function nextOpenMs(schedule: WeeklySchedule, fromMs: number): number | undefined {
  const known = closedHours.get(schedule);
  if (known !== undefined && known.fromMs <= fromMs && fromMs < (known.opensMs ?? Infinity)) return known.opensMs;
  if (isScheduleOpen(schedule, fromMs)) return fromMs;
  let opensMs = Math.floor(fromMs / MINUTE_MS) * MINUTE_MS;
  do {
    opensMs += minutesUntilScheduleOpens(schedule, opensMs) * MINUTE_MS;
    if (opensMs > fromMs + MAX_SEARCH_MS) {
      closedHours.set(schedule, { fromMs, opensMs: undefined });
      return undefined;
    }
  } while (!isScheduleOpen(schedule, opensMs));
  closedHours.set(schedule, { fromMs, opensMs });
  return opensMs;
}
