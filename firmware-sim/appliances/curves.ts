/** Building blocks for a simulated value. Each depends only on the time, so history and live readings join up. */
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../core/time/units.ts';

export type Curve = (timeMs: number) => number;

const TURN = 2 * Math.PI;

const localHour = (timeMs: number): number =>
  ((timeMs - new Date(timeMs).getTimezoneOffset() * MINUTE_MS) % DAY_MS) / HOUR_MS;

export const cycle =
  (low: number, high: number, periodMinutes: number): Curve =>
  (timeMs) =>
    low + ((high - low) * (1 + Math.sin((TURN * timeMs) / (periodMinutes * MINUTE_MS)))) / 2;

/** Follows the day in local time, with a ripple that keeps the value moving. */
export function daily(low: number, high: number, peakHour: number): Curve {
  const ripple = cycle(0, 0.06, 97);
  return (timeMs) => {
    const ofDay = (1 + Math.cos((TURN * (localHour(timeMs) - peakHour)) / 24)) / 2;
    return low + (high - low) * (0.94 * ofDay + ripple(timeMs));
  };
}

/** Falls steadily, and starts again from the top, as a battery that is replaced. */
export const draining =
  (full: number, empty: number, periodHours: number): Curve =>
  (timeMs) =>
    full - (full - empty) * ((timeMs / (periodHours * HOUR_MS)) % 1);

/** `value` for the first minutes of each period, and otherwise 0. */
export const pulse =
  (value: number, onMinutes: number, periodMinutes: number): Curve =>
  (timeMs) =>
    (timeMs / MINUTE_MS) % periodMinutes < onMinutes ? value : 0;

export const ALWAYS_ZERO: Curve = () => 0;

/** The demo's meters were installed then. */
const METERS_SINCE_MS = Date.UTC(2026, 0);

/**
 * The total of a meter whose rate follows the day in UTC, so that a change of the clocks cannot make it fall.
 * @param swing how far the rate strays from its mean, from 0 to 1
 */
export const counting =
  (meanPerHour: number, swing: number, peakHourUtc: number): Curve =>
  (timeMs) => {
    const hours = (timeMs - METERS_SINCE_MS) / HOUR_MS;
    return meanPerHour * (hours + ((swing * 24) / TURN) * Math.sin((TURN * (hours - peakHourUtc)) / 24));
  };
