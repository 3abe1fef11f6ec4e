/** What a place is told about an earthquake at one moment. Routing, retries and wording are up to the caller. */
import { compareRanks, type Rank } from '../compare-ranks.ts';
import { intensityClass, MIN_WARNING_INTENSITY } from '../seismology/intensity.ts';
import type { ShakingEstimate } from '../seismology/shaking.ts';
import { remainingMs, type Exposure } from './assess.ts';
import { wasCutShort } from './cut-short.ts';
import type { Earthquake, WarningPurpose } from './earthquake.ts';

export interface Preferences {
  readonly minIntensity: number;
  readonly drills: boolean;
}

export const DEFAULT_PREFERENCES: Preferences = { minIntensity: MIN_WARNING_INTENSITY, drills: true };

/** What a recipient has had of one earthquake. It affects only announcements and loudness. */
export interface Told {
  /** The highest class that was announced, or one of `TOLD_LEVEL`. */
  readonly level: number;
  /** The class at which the recipient silenced the alarm. */
  readonly silencedLevel?: number | undefined;
  readonly end?: 'closed' | 'withdrawn' | undefined;
}

/** `maybe`: a warning got no response and may have arrived, so it is both repeated and closed. `unknown`: it had no class. */
export const TOLD_LEVEL = { nothing: 0, maybe: 1, unknown: 2 } as const;
export const NOT_TOLD: Told = { level: TOLD_LEVEL.nothing };

/** `unlocated` has no countdown, `coming` has one, `now` follows it for 10 s, and `shaking` lasts until the end. */
export type Phase = 'none' | 'unlocated' | 'coming' | 'now' | 'shaking' | 'over' | 'withdrawn';
/** `aware` is one gentle signal, and `act` a sustained alarm. */
export type Loudness = 'silent' | 'aware' | 'act';
/** `renewed`: the first announcement of an alert that replaces a cancelled one. */
export type Announcement = 'first' | 'renewed' | 'stronger' | 'closing' | 'withdrawal';

/** Times are Unix milliseconds. */
export interface PlaceWarning {
  readonly id: string;
  readonly purpose: WarningPurpose;
  readonly phase: Phase;
  /** The highest intensity class that was expected; undefined while that is unknown or below III. */
  readonly level: number | undefined;
  /** The class by the current estimate, which can be lower. */
  readonly estimatedLevel: number | undefined;
  /** The class to report afterwards: the highest so far until `isFinal`, so that it falls at most once. */
  readonly summaryLevel: number | undefined;
  /** The shaking is over, and no further estimate is expected. */
  readonly isFinal: boolean;
  /** The stations fell silent while the estimate was growing, so it may be too low, and never becomes final. */
  readonly isCutShort: boolean;
  /** Only if the estimate is final and narrow. Before that, it would appear, change and vanish. */
  readonly magnitude: number | undefined;
  /** Whole seconds, rounded down so that the time left is never overstated. Only while the phase is `coming`. */
  readonly seconds: number | undefined;
  /** When the countdown ends; undefined without one. It never moves later. */
  readonly deadlineMs: number | undefined;
  /** The S wave had arrived before the warning. */
  readonly isLate: boolean;
  /** Late and under V, so it is told without an order to take cover. Unless it is routed, it is also silent. */
  readonly isNews: boolean;
  /** When the warning ends or ended. */
  readonly endsMs: number;
  /** Set for a false alarm. Later than `endsMs` if the warning had already run its course. */
  readonly withdrawnMs: number | undefined;
  readonly loudness: Loudness;
  /** What the recipient has yet to hear. */
  readonly announce: Announcement | undefined;
  /** The announcement reopens a warning of V or more that the recipient was told is over. */
  readonly isResumed: boolean;
  /** Until when the announcement is worth delivering. */
  readonly expiresMs: number;
  /** To be stored once the announcement is delivered. */
  readonly told: Told;
}

export const NOW_MS = 10_000;
/** An alert normally ends within two minutes of its last estimate, but a failover can lose the end. */
const FINAL_MS = 3 * 60_000;
/** A closed warning that has this long to run was reopened by another shock, and not just extended by a late version. */
const RESUMED_MS = 15_000;
/** Ledgers take a warning for closed until its level rises, so one that resumes in its class rises by this fraction. */
const RESUMED_STEP = 1 / 64;
const CLOSING_MS = 10 * 60_000;
const MAX_CLOCK_LEAD_MS = 3 * 60_000;
/** The alarm sounds from IV, because many places that reach VI are told no more than IV in time. */
const ALARM_CLASS = 4;
/** From V, the alarm goes on throughout the shaking, and a rise overrides "silence". */
export const STRONG_CLASS = 5;
/** A drill gives its town VI. Weaker rings reach other towns, which did not plan one. */
export const DRILL_CLASS = 6;
/** About 0.25 of standard deviation, which is the scatter between magnitude scales. */
const NARROW_RANGE = 0.65;

const ONGOING: readonly Phase[] = ['unlocated', 'coming', 'now', 'shaking'];
export const isOngoing = ({ phase }: Pick<PlaceWarning, 'phase'>): boolean => ONGOING.includes(phase);
/** Whether the recipient is being told to take cover. */
export const isOrder = (warning: PlaceWarning): boolean => isOngoing(warning) && !warning.isNews;

/** @param preferences `routed` if a route or subscription has already selected the recipient */
export function decide(
  exposure: Exposure,
  told: Told,
  preferences: Preferences | 'routed',
  nowMs: number,
): PlaceWarning {
  const { earthquake, intensity, estimate, countdown, isLate } = exposure;
  const { id, purpose, end, publishedMs } = earthquake;
  // Real waves keep travelling after their alert has ended, but no longer matter where it has not warned.
  const isSpared = !exposure.isReached && preferences !== 'routed';
  const endsEarly = end !== undefined && (end === 'false-alarm' || purpose !== 'actual' || isSpared);
  const endsMs = endsEarly ? Math.min(exposure.endsMs, publishedMs) : exposure.endsMs;
  const withdrawnMs = end === 'false-alarm' && purpose !== 'drill' ? publishedMs : undefined;
  const seconds = countdown && Math.floor(remainingMs(countdown, nowMs) / 1000);
  const stageUnlessWithdrawn = endsEarly || nowMs >= endsMs ? 'over' : stageOf(exposure, nowMs);
  const stage = withdrawnMs === undefined ? stageUnlessWithdrawn : 'withdrawn';
  // The end of a drill would contradict the real warning that caused it.
  const isInterrupted = purpose === 'drill' && end === 'unwatched';
  const phase = isWarned(exposure, preferences) && !isInterrupted ? stage : 'none';
  const level = levelOf(intensity);
  const expiresMs = isOngoing({ phase: stage }) ? endsMs : (withdrawnMs ?? endsMs) + CLOSING_MS;

  const isResumed =
    told.end === 'closed' && isOngoing({ phase }) && intensity >= STRONG_CLASS && endsMs - nowMs >= RESUMED_MS;
  let announce: Announcement | undefined;
  if (isResumed) announce = 'stronger';
  else if (isOngoing({ phase })) announce = announceWarning(earthquake, level, told);
  else if (told.level > TOLD_LEVEL.nothing && !isInterrupted && nowMs < expiresMs) {
    if (stage === 'withdrawn' && told.end !== 'withdrawn') announce = 'withdrawal';
    if (stage === 'over' && told.end === undefined) announce = 'closing';
  }
  const isGentle =
    announce === 'first' || announce === 'renewed' || (announce === 'withdrawal' && publishedMs < exposure.endsMs);
  const isNews = exposure.isSurelyLate && intensity < STRONG_CLASS;
  const signal = isGentle && (!isNews || preferences === 'routed') ? 'aware' : 'silent';
  const estimatedLevel = estimate && intensityClass(estimate);
  const isCutShort = wasCutShort(earthquake.warning_history);
  const isFinal = stage === 'over' && !isCutShort && (end !== undefined || nowMs - publishedMs >= FINAL_MS);
  return {
    id,
    purpose,
    phase,
    level,
    estimatedLevel,
    summaryLevel: isFinal ? estimatedLevel : (level ?? estimatedLevel),
    isFinal,
    isCutShort,
    magnitude: isFinal && purpose !== 'drill' ? reliableMagnitude(earthquake.shaking) : undefined,
    seconds: phase === 'coming' ? seconds : undefined,
    deadlineMs: countdown?.deadlineMs,
    isLate,
    isNews,
    endsMs,
    withdrawnMs,
    loudness: isAlarm(phase, level, told) ? 'act' : signal,
    announce,
    isResumed,
    expiresMs,
    told: toldAfter(told, announce, level),
  };
}

/** The class that a warning announces for an intensity; undefined below III. */
export const levelOf = (intensity: number): number | undefined =>
  intensity >= MIN_WARNING_INTENSITY ? intensityClass(intensity) : undefined;

/** After the first warning, only a class above the highest one that was told is announced. */
export const isStrongerThanTold = (level: number | undefined, toldLevel: number = TOLD_LEVEL.unknown): boolean =>
  (level ?? 0) > toldLevel;

/**
 * Whether a delayed message may be sent quietly. A needless alarm costs less than a quiet warning, so this allows for a
 * sender whose clock is ahead.
 *
 * @param overMs from when the recipient's places cannot be shaking
 */
export const mayBeSentQuietly = (raisedMs: number, overMs: number, nowMs: number): boolean =>
  nowMs >= overMs && nowMs > raisedMs + MAX_CLOCK_LEAD_MS;

/** The magnitude, if its range is narrow enough to show it to residents. */
export function reliableMagnitude(shaking: ShakingEstimate | undefined): number | undefined {
  const { low = 0, high = Infinity } = shaking?.magnitude_range ?? {};
  return high - low <= NARROW_RANGE ? shaking?.magnitude : undefined;
}

/** What to store when the recipient silences a warning. */
export const silence = ({ told, level = TOLD_LEVEL.unknown }: PlaceWarning): Told => ({
  ...told,
  silencedLevel: level,
});

/** Ongoing warnings come first, then real ones, then the strongest, then the earliest. */
export const rankOfWarning = (warning: PlaceWarning): Rank => [
  Number(isOngoing(warning)),
  Number(warning.purpose === 'actual'),
  warning.level ?? 0,
  isOngoing(warning) ? -(warning.deadlineMs ?? 0) : 0,
];

/** Sorts the most important first. */
export const compareWarnings = (a: PlaceWarning, b: PlaceWarning): number =>
  compareRanks(rankOfWarning(a), rankOfWarning(b));

function isWarned({ earthquake, intensity, isReached }: Exposure, preferences: Preferences | 'routed'): boolean {
  if (preferences === 'routed') return true;
  if (earthquake.purpose === 'drill') return preferences.drills && intensity >= DRILL_CLASS;
  if (earthquake.purpose === 'exercise' && !preferences.drills) return false;
  return preferences.minIntensity <= MIN_WARNING_INTENSITY ? isReached : intensity >= preferences.minIntensity;
}

function stageOf({ countdown, isLate }: Exposure, nowMs: number): Phase {
  if (countdown === undefined) return 'unlocated';
  return remainingMs(countdown, nowMs) >= 1000 ? 'coming' : stageAfterArrival(countdown.deadlineMs, isLate, nowMs);
}

/** "Now" takes the place of "0 s", and is left out of a warning that came well after the shaking. */
export const stageAfterArrival = (deadlineMs: number, isLate: boolean | undefined, nowMs: number) =>
  isLate !== true && nowMs <= deadlineMs - 1000 + NOW_MS ? 'now' : 'shaking';

function announceWarning(earthquake: Earthquake, level: number | undefined, told: Told): Announcement | undefined {
  if (told.level < TOLD_LEVEL.unknown) return earthquake.warning_history?.replaces === undefined ? 'first' : 'renewed';
  return isStrongerThanTold(level, told.level) ? 'stronger' : undefined;
}

function isAlarm(phase: Phase, level: number | undefined, { silencedLevel }: Told): boolean {
  if (level === undefined || !isOngoing({ phase })) return false;
  if (silencedLevel !== undefined) return level >= STRONG_CLASS && level > silencedLevel;
  return level >= (phase === 'shaking' ? STRONG_CLASS : ALARM_CLASS);
}

function toldAfter(told: Told, announce: Announcement | undefined, level: number | undefined): Told {
  if (announce === undefined) return told;
  if (announce === 'closing' || announce === 'withdrawal')
    return { ...told, end: announce === 'closing' ? 'closed' : 'withdrawn' };
  // A main shock can reopen its foreshock's warning, which then needs another closing.
  return { ...told, level: Math.max(level ?? TOLD_LEVEL.unknown, told.level + RESUMED_STEP), end: undefined };
}
