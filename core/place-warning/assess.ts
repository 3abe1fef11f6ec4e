/** How one version of an earthquake's alert concerns one place. The result does not depend on the time or the recipient. */
import { coarsenResidentPosition } from '../geo/coarsen.ts';
import { distanceM, type Position } from '../geo/position.ts';
import { waveArrivalMs } from '../seismology/arrival.ts';
import { MIN_WARNING_INTENSITY } from '../seismology/intensity.ts';
import { MIN_SHAKING_S, shakingEndsMs } from '../seismology/shaking-duration.ts';
import { expectedFootprints, maxIntensityInArea, type WarningHistory } from '../seismology/shaking.ts';
import type { Earthquake } from './earthquake.ts';
import { EMPTY_HISTORY, extendHistory, MAGNITUDE_JUMP, MAX_REACHED, SETTLING_MS } from './history.ts';

/** A point, a cell or a zone. It gets the highest intensity, earliest arrival and latest end of any of its points. */
export interface WarnedArea {
  nearestM(from: Position): number;
  farthestM(from: Position): number;
  /** The distance for the countdown, if it is known more exactly than the area. */
  exactM?(from: Position): number;
}

export function atPoint(position: Position): WarnedArea {
  const awayM = (from: Position): number => distanceM(from, position);
  return { nearestM: awayM, farthestM: awayM };
}

/** Pushes are decided from a rounded position. The page uses it for all but the seconds, so that a phone has one level. */
export const atResident = (position: Position): WarnedArea => ({
  ...atPoint(coarsenResidentPosition(position)),
  exactM: (from) => distanceM(from, position),
});

/** Runs at double speed for `catchUpMs` from `fromMs`, then in real time until `deadlineMs`. */
export interface Countdown {
  readonly fromMs: number;
  readonly catchUpMs: number;
  readonly deadlineMs: number;
}

/** Times are Unix milliseconds. */
export interface Exposure {
  readonly earthquake: Earthquake;
  /** The highest intensity that any version expected; 1 if that is below III. */
  readonly intensity: number;
  /** The intensity by the current estimate, which can fall; undefined if it is unknown. */
  readonly estimate: number | undefined;
  /** Whether any version expected intensity III, or lay within 100 km while it had no magnitude. */
  readonly isReached: boolean;
  /** When that version was published; undefined if the alert does not say, or if the shaking was over by then. */
  readonly warnedMs: number | undefined;
  /** From `warnedMs` to the S wave by the current estimate; negative if the wave came first. */
  readonly leadMs: number | undefined;
  /** The S wave had reached all of the place well before its warning. */
  readonly isLate: boolean;
  /** It was known to be late from the start, with a magnitude, and no estimate since has had the S wave still to come. */
  readonly isSurelyLate: boolean;
  /** The shaking was over before any version reached the place. */
  readonly isMissed: boolean;
  /** Undefined without an origin or a place. */
  readonly countdown: Countdown | undefined;
  /** When the main shaking should be over, and the estimate has stopped growing. Once it has passed, it never moves. */
  readonly fadesMs: number;
  /** Until when the place may be shaking. */
  readonly endsMs: number;
}

type RecordedOrigin = WarningHistory['origins'][number];

/** The warning of an earthquake without an origin lasts this long from its onset. */
const UNLOCATED_MS = 120_000;
/** The shortest warning of shaking whose time is unknown. */
const MIN_WARNING_MS = 30_000;
/** Arrival times are estimates, so a warning that follows one more closely still says "now". */
const ARRIVAL_MARGIN_MS = 5000;
/** The first estimates can take a distant earthquake for a near one. */
const FIRST_ESTIMATES_MS = 10_000;
const ANYWHERE: WarnedArea = { nearestM: () => 0, farthestM: () => Infinity };

const isWarningLate = (arrivalMs: number, publishedMs: number): boolean => publishedMs - arrivalMs > ARRIVAL_MARGIN_MS;

/** @param place undefined for the whole warned area, which has no countdown */
export function assess(earthquake: Earthquake, place: WarnedArea | undefined): Exposure {
  const { origin, shaking, warning_history: recorded, position, beganMs, raisedMs } = earthquake;
  const area = place ?? ANYWHERE;
  const nearestM = (from: Position): number => area.nearestM(from);
  const history = recorded ?? extendHistory(EMPTY_HISTORY, earthquake, position, (raisedMs ?? beganMs) * 1000);
  const { origins, reached } = history;
  const intensity = maxIntensityInArea(shaking?.warned ?? [], nearestM);
  const current = maxIntensityInArea(shaking === undefined ? [] : expectedFootprints(shaking), nearestM);
  const disc = reached.find((each) => nearestM(each) <= each.radius_m);
  const isReached = disc !== undefined || intensity >= MIN_WARNING_INTENSITY;
  // A place that was reached after the list had filled up starts with its last entry, which never changes.
  const startUs = (disc ?? (reached.length === MAX_REACHED ? reached.at(-1) : undefined))?.at_us;
  const startMs = (startUs ?? Infinity) / 1000;
  const unlocated = {
    earthquake,
    intensity,
    // Without a magnitude, the intensity is known only near the sites that measured it.
    estimate: shaking?.source !== undefined || current >= MIN_WARNING_INTENSITY ? current : undefined,
    isReached,
    warnedMs: recorded && disc && startMs,
    leadMs: undefined,
    isLate: false,
    isSurelyLate: false,
    isMissed: false,
    countdown: undefined,
    fadesMs: startMs + MIN_WARNING_MS,
    endsMs: Math.max(beganMs + UNLOCATED_MS, disc === undefined ? 0 : startMs + MIN_WARNING_MS),
  };
  const speedMS = shaking?.s_wave_m_s ?? earthquake.sWaveMS;
  const first = Math.max(
    0,
    origins.findLastIndex(({ at_us: atUs }) => atUs / 1000 <= startMs),
  );
  const [start, latest = start] = [origins[first], origin];
  if (speedMS === undefined || start === undefined || latest === undefined) return unlocated;

  const firstArrivalMs = (from: typeof latest): number =>
    waveArrivalMs(from, area.exactM?.(from) ?? nearestM(from), speedMS);
  const lastArrivalMs = (from: RecordedOrigin): number => {
    const [nearM, farM] = [nearestM(from), area.farthestM(from)];
    return waveArrivalMs(from, farM > nearM ? Math.max(nearM, Math.min(farM, reachM(history, from))) : nearM, speedMS);
  };
  const { fadesMs, endsMs } = followEnds(origins, startUs === undefined ? 0 : first, lastArrivalMs);
  const warnedMs = startMs < endsMs ? unlocated.warnedMs : undefined;
  if (place === undefined) return { ...unlocated, warnedMs, endsMs };
  const isLate = disc !== undefined && isWarningLate(lastArrivalMs(start), startMs);
  const wasEstimated = start.magnitude !== undefined && start.at_us / 1000 <= startMs;
  return {
    ...unlocated,
    warnedMs,
    leadMs: warnedMs && firstArrivalMs(latest) - warnedMs,
    isLate,
    isSurelyLate:
      isLate && wasEstimated && origins.slice(first).every((each) => lastArrivalMs(each) < each.at_us / 1000),
    isMissed: unlocated.warnedMs !== warnedMs,
    countdown: followArrivals(origins, first, startMs, firstArrivalMs),
    fadesMs,
    endsMs,
  };
}

/**
 * Until when a place may be shaking even if the stations' clocks are behind: the end of its warning, had the earthquake
 * begun only when the platform raised the alert.
 */
export function latestPossibleEndMs(earthquake: Earthquake, place: WarnedArea | undefined): number {
  const { origin, warning_history: history, raisedMs = earthquake.publishedMs } = earthquake;
  const postpone = <T extends { readonly time_us: number }>(each: T): T => ({
    ...each,
    time_us: Math.max(each.time_us, raisedMs * 1000),
  });
  const postponed = {
    ...earthquake,
    beganMs: Math.max(earthquake.beganMs, raisedMs),
    origin: origin && postpone(origin),
    warning_history: history && { ...history, origins: history.origins.map(postpone) },
  };
  return Math.max(assess(earthquake, place).endsMs, assess(postponed, place).endsMs);
}

/** The `intensity` for machines: the highest that was expected or, below III, the current estimate. */
export const intensityOf = ({ intensity, estimate }: Exposure): number | undefined =>
  intensity >= MIN_WARNING_INTENSITY ? intensity : estimate;

/** Cached, because one version is assessed for thousands of cells. */
const reaches = new WeakMap<WarningHistory, Map<RecordedOrigin, number>>();

/** Distance from an epicentre to the farthest warned point. */
function reachM(history: WarningHistory, from: RecordedOrigin): number {
  const known = reaches.get(history) ?? new Map<RecordedOrigin, number>();
  const awayM = known.get(from) ?? Math.max(0, ...history.reached.map((disc) => distanceM(from, disc) + disc.radius_m));
  reaches.set(history, known.set(from, awayM));
  return awayM;
}

/**
 * The latest end by any estimate since the warning. Once that has passed, only a much larger magnitude extends it: a main
 * shock can update its foreshock's alert, whose origin time is then too early.
 */
function followEnds(
  origins: readonly RecordedOrigin[],
  first: number,
  arrivalMs: (origin: RecordedOrigin) => number,
): Pick<Exposure, 'fadesMs' | 'endsMs'> {
  let [endsMs, highest] = [-Infinity, 0];
  let fadesMs = (origins[first]?.at_us ?? 0) / 1000 + FIRST_ESTIMATES_MS;
  for (const [index, origin] of origins.entries()) {
    const { at_us: atUs, time_us: timeUs, magnitude } = origin;
    const isJump = highest > 0 && (magnitude ?? 0) >= highest + MAGNITUDE_JUMP;
    if (index > first && !isJump && atUs / 1000 >= endsMs) continue;
    const settlesMs = (magnitude ?? 0) > highest ? atUs / 1000 + SETTLING_MS : 0;
    highest = Math.max(highest, magnitude ?? 0);
    if (index < first) continue;
    const shakingMs = shakingEndsMs(timeUs / 1000, arrivalMs(origin), magnitude);
    endsMs = Math.max(endsMs, shakingMs, isJump ? atUs / 1000 + MIN_WARNING_MS : 0);
    if (atUs / 1000 < fadesMs) fadesMs = Math.max(fadesMs, shakingMs - MIN_SHAKING_S * 1000, settlesMs);
  }
  return { fadesMs, endsMs };
}

/**
 * Follows the median of the last three estimates, which ignores a single stray one. It follows only downwards, and at
 * no more than twice real time, so that people on their way to cover never lose seconds at a stroke.
 */
function followArrivals(
  origins: readonly RecordedOrigin[],
  first: number,
  startMs: number,
  arrivalMs: (origin: RecordedOrigin) => number,
): Countdown {
  let countdown: Countdown = { fromMs: startMs, catchUpMs: 0, deadlineMs: Infinity };
  // Hot path: this runs for thousands of cells, so the last three arrivals are not kept in a sorted array.
  let [previous, current] = [Infinity, -Infinity];
  for (const origin of origins.slice(Math.max(0, first - 2))) {
    const fromMs = origin.at_us / 1000;
    if (fromMs >= countdown.deadlineMs) break;
    const older = previous;
    [previous, current] = [current, arrivalMs(origin)];
    // With the initial values, this is the first arrival, and then the earlier of two.
    const medianMs = Math.max(Math.min(older, previous), Math.min(Math.max(older, previous), current));
    if (origin === origins[first]) countdown = { fromMs: startMs, catchUpMs: 0, deadlineMs: medianMs };
    if (countdown.deadlineMs === Infinity || medianMs >= countdown.deadlineMs) continue;
    const leftMs = remainingMs(countdown, fromMs);
    const deadlineMs = Math.max(medianMs, fromMs + leftMs / 2);
    countdown = { fromMs, catchUpMs: fromMs + leftMs - deadlineMs, deadlineMs };
  }
  return countdown;
}

/** Negative after the deadline. */
export const remainingMs = ({ fromMs, catchUpMs, deadlineMs }: Countdown, nowMs: number): number =>
  deadlineMs - nowMs + Math.max(0, catchUpMs - Math.max(0, nowMs - fromMs));
