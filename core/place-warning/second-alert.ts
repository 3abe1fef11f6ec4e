/**
 * A long rupture can raise a second alert when its shaking returns. That alert cannot be told from an aftershock's, so it
 * never loses an order or a siren. It only joins the first one's siren run and closing.
 */
import type { Exposure } from './assess.ts';

/** Whether `later` has no source of its own, and reached the place during the warning of `earlier`. */
export function isSecondAlertOf(later: Exposure, earlier: Exposure): boolean {
  if (later.earthquake.origin !== undefined || later.earthquake.purpose !== earlier.earthquake.purpose) return false;
  if (later.warnedMs === undefined || earlier.warnedMs === undefined) return false;
  return later.warnedMs > earlier.warnedMs && later.warnedMs < earlier.endsMs;
}

/**
 * Prolongs a siren's warning while a second alert may yet reach the siren's threshold, because its stations measure the
 * returning shaking one after the other. A siren that stopped in between would tell people to leave cover.
 */
export function holdForSecondAlerts(first: Exposure, others: readonly Exposure[]): Exposure {
  const growing = others.filter((each) => each.earthquake.end === undefined && isSecondAlertOf(each, first));
  return { ...first, endsMs: Math.max(first.endsMs, ...growing.map(({ fadesMs }) => fadesMs)) };
}
