/**
 * Dates a message that a broker kept by its sensor's clock. Such a clock may be local, count from boot or be stuck, so
 * it is trusted only while it agrees with the arrival of prompt messages. Times are in seconds.
 */
import { parseTime } from './json-fields.ts';

/** Covers a time in whole seconds, and the way through the broker. */
const TOLERANCE_S = 5;
/** Every time zone is a multiple of this from UTC. */
const ZONE_STEP_S = 15 * 60;
const MAX_ZONE_OFFSET_S = 14 * 3600;
const SUMMER_TIME_S = 3600;
/** The platform keeps one value per time. */
const STEP_S = 0.001;

const YEAR_S = 365 * 86_400;
/** How far an uptime may drift from the time between two arrivals, besides `TOLERANCE_S`. */
const UPTIME_DRIFT = 0.1;

export interface SensorTime {
  /** Unix time. A local time is read as if it were UTC. */
  readonly seconds: number;
  readonly isLocal: boolean;
}

export function parseSensorTime(value: unknown): SensorTime | undefined {
  const absolute = parseTime(value);
  if (absolute !== undefined) return { seconds: absolute, isLocal: false };
  const local = typeof value === 'string' ? parseTime(`${value}Z`) : undefined;
  return local === undefined ? undefined : { seconds: local, isLocal: true };
}

/** Returns the clock's offset from UTC by a prompt message, or undefined if no time zone explains its time. */
export function findClockOffset({ seconds, isLocal }: SensorTime, arrival: number): number | undefined {
  const aheadS = seconds - arrival;
  const offsetS = isLocal ? Math.round(aheadS / ZONE_STEP_S) * ZONE_STEP_S : 0;
  return Math.abs(offsetS) <= MAX_ZONE_OFFSET_S && Math.abs(aheadS - offsetS) <= TOLERANCE_S ? offsetS : undefined;
}

/**
 * Returns the time of a kept value, or undefined if its arrival time applies: it is prompt, or the clock has jumped.
 * @param after a time that the value is known to follow. A broker keeps the order, and the newest value must stay so.
 */
export function dateKeptValue(
  { seconds, isLocal }: SensorTime,
  offsetS: number,
  { after, arrival }: { readonly after: number; readonly arrival: number },
): number | undefined {
  // Summer time may have begun or ended since the offset was learned.
  const offsets = isLocal ? [offsetS, offsetS + SUMMER_TIME_S, offsetS - SUMMER_TIME_S] : [0];
  const possible = offsets
    .map((each) => seconds - each)
    .find((time) => time >= after - TOLERANCE_S && time <= arrival + TOLERANCE_S);
  if (possible === undefined) return undefined;
  const time = Math.max(possible, after + STEP_S);
  return arrival - time > TOLERANCE_S ? time : undefined;
}

/** The last value of a sender's time field. */
export interface TimeFieldState {
  readonly seconds: number;
  readonly arrival: number;
  readonly isClock: boolean;
}

/**
 * A time that is over a year off is an uptime, or comes from a clock that was never set. After three weeks, an uptime in
 * milliseconds passes through today's Unix seconds, so a field that goes on counting milliseconds stays an uptime.
 */
export function followTimeField(last: TimeFieldState | undefined, seconds: number, arrival: number): TimeFieldState {
  const isOff = Math.abs(seconds - arrival) > YEAR_S;
  if (isOff || last === undefined || last.isClock) return { seconds, arrival, isClock: !isOff };
  const elapsedS = arrival - last.arrival;
  const countedS = (seconds - last.seconds) / 1000;
  const isCounting = Math.abs(countedS - elapsedS) <= TOLERANCE_S + UPTIME_DRIFT * elapsedS;
  return { seconds, arrival, isClock: !isCounting };
}
