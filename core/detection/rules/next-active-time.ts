import { closedMinutes, isInForce, isOpen, mutesAt, type Schedule, type NotificationTimes } from './active-hours.ts';

const MINUTE_MS = 60_000;
/** Every window opens once a week, and a clock change may skip it once. */
const LONGEST_MS = 15 * 24 * 60 * MINUTE_MS;

/**
 * When a rule may tell people next: `fromUs` itself, or else the first minute for which `isInForce` is true, or the end of a mute
 * that comes in one. Event time, Unix microseconds. Undefined when that is never.
 */
export function nextInForceUs(
  { schedule, mutes }: NotificationTimes,
  device: string,
  fromUs: number,
): number | undefined {
  let timeMs = fromUs / 1000;
  for (;;) {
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
 * What nobody was there to tell again is not made up for: the last time until then at which people may be told, or where that is in
 * closed hours, the last one before some of them. `firstUs` when there is none.
 */
export function lastRepeatUs(
  rule: NotificationTimes,
  device: string,
  firstUs: number,
  { everyUs, untilUs }: { readonly everyUs: number; readonly untilUs: number },
): number {
  const timeOf = (repeat: number): number => firstUs + repeat * everyUs;
  const last = Math.floor((untilUs - firstUs) / everyUs);
  if (last <= 0) return firstUs;
  if (isInForce(rule, device, timeOf(last))) return timeOf(last);
  let [told, closed] = [0, last];
  while (closed - told > 1) {
    const middle = (told + closed) >> 1;
    if (isInForce(rule, device, timeOf(middle))) told = middle;
    else closed = middle;
  }
  return timeOf(told);
}

interface ClosedHours {
  readonly fromMs: number;
  readonly opensMs: number | undefined;
}

/** Each closed time is looked through once, however many alerts wait for its end. */
const closedHours = new WeakMap<Schedule, ClosedHours>();

function nextOpenMs(schedule: Schedule, fromMs: number): number | undefined {
  const known = closedHours.get(schedule);
  if (known !== undefined && known.fromMs <= fromMs && fromMs < (known.opensMs ?? Infinity)) return known.opensMs;
  if (isOpen(schedule, fromMs)) return fromMs;
  let opensMs = Math.floor(fromMs / MINUTE_MS) * MINUTE_MS;
  do {
    opensMs += closedMinutes(schedule, opensMs) * MINUTE_MS;
    if (opensMs > fromMs + LONGEST_MS) {
      closedHours.set(schedule, { fromMs, opensMs: undefined });
      return undefined;
    }
  } while (!isOpen(schedule, opensMs));
  closedHours.set(schedule, { fromMs, opensMs });
  return opensMs;
}
