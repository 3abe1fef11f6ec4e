/** Earthquake descriptions. This module must not use the DOM. */
import type { Alert, WarnedPlace } from '../../contracts/api/alerts.ts';
import { severitySchema } from '../../core/alerts/alert.ts';
import { isWarningLate } from '../../core/place-warning/assess.ts';
import { intensityClass, MIN_WARNING_INTENSITY } from '../../core/seismology/intensity.ts';
import { shakingEndsMs } from '../../core/seismology/shaking-duration.ts';
import { formatNumber } from '../format/measures.ts';
import type { Texts } from '../i18n/en.ts';
import { isRaiseTimeUnknown } from '../live/raise-time.ts';
import { countdownSeconds } from './arrivals.ts';

export type EarthquakeAlert = Pick<Alert, 'state' | 'wave' | 'shaking' | 'places'> & {
  readonly raised_at?: string | undefined;
};

export const formatMagnitude = (magnitude: number, locale: string): string => `M${formatNumber(magnitude, locale, 1)}`;

/** The interval in which a place may be shaking, in Unix milliseconds. */
export interface ShakingPeriod {
  readonly fromMs: number;
  readonly untilMs: number;
  /** The shaking began before the alert was published. */
  readonly isWarnedLate?: boolean;
}

/** When a place may be shaking; undefined without an origin. */
export function shakingPeriod(alert: EarthquakeAlert, place: WarnedPlace): ShakingPeriod | undefined {
  const { wave, shaking, raised_at: raisedAt } = alert;
  if (wave === null || place.arrives_at === null) return undefined;
  const fromMs = Date.parse(place.arrives_at);
  const isWarnedLate =
    raisedAt !== undefined && !isRaiseTimeUnknown(alert) && isWarningLate(fromMs, Date.parse(raisedAt));
  return { fromMs, untilMs: shakingEndsMs(Date.parse(wave.at), fromMs, shaking?.magnitude), isWarnedLate };
}

export function shakingStatusAt({ fromMs, untilMs }: ShakingPeriod, nowMs: number): 'ahead' | 'now' | 'passed' {
  return countdownSeconds(fromMs, nowMs) > 0 ? 'ahead' : nowMs <= untilMs ? 'now' : 'passed';
}

/** Countdown label: `in 40 s`, `now`, `passed` or `before warning`. */
export function formatCountdown(period: ShakingPeriod, nowMs: number, t: Texts): string {
  if (period.isWarnedLate === true) return t.earthquake.beforeWarning;
  const phase = shakingStatusAt(period, nowMs);
  return phase === 'ahead' ? t.alert.inSeconds(countdownSeconds(period.fromMs, nowMs)) : t.earthquake[phase];
}

/** Describes the magnitude: `M6.8 (estimated).` Undefined for an alert without an estimate, and for a false alarm. */
export function describeMagnitude(
  { state, wave, shaking }: EarthquakeAlert,
  t: Texts,
  locale: string,
): string | undefined {
  if (shaking === undefined || state === 'cancelled') return undefined;
  const { estimated, noOrigin, noMagnitude } = t.earthquake;
  if (shaking.magnitude !== undefined) return `${estimated(formatMagnitude(shaking.magnitude, locale))}.`;
  return `${wave === null ? noOrigin : noMagnitude}.`;
}

/** Describes the shaking at one place: `Light shaking expected in Puebla in 40 s.` */
export function describeExpectedShaking(alert: EarthquakeAlert, place: WarnedPlace, nowMs: number, t: Texts): string {
  const words = t.earthquake;
  if (place.intensity < MIN_WARNING_INTENSITY) return words.littleExpected(place.name);
  const level = intensityClass(place.intensity);
  const period = shakingPeriod(alert, place);
  if (period === undefined) return words[alert.state === 'active' ? 'expected' : 'wasExpected'](level, place.name);
  if (period.isWarnedLate === true && alert.state === 'active') return words.warnedLate(level, place.name);
  const phase = shakingStatusAt(period, nowMs);
  if (phase === 'ahead') return words.expectedIn(level, place.name, countdownSeconds(period.fromMs, nowMs));
  return words[phase === 'now' ? 'expectedNow' : 'wasExpected'](level, place.name);
}

/** The place that a one-line summary is about: the first where shaking is not over, preferring named places. */
export function selectSummaryPlace(alert: EarthquakeAlert, nowMs: number): WarnedPlace | undefined {
  if (alert.state === 'cancelled') return undefined;
  const places = alert.places ?? [];
  return places.find((place) => isShakingPending(alert, place, nowMs)) ?? places[0];
}

const isShakingPending = (alert: EarthquakeAlert, place: WarnedPlace, nowMs: number): boolean =>
  place.intensity >= MIN_WARNING_INTENSITY && nowMs <= (shakingPeriod(alert, place)?.untilMs ?? Infinity);

/**
 * Sorts by the strongest shaking that has not passed: at named places, then at any.
 * An aftershock therefore leads once the main shock has passed those places.
 */
export function byPendingShaking(nowMs: number): (a: EarthquakeAlert, b: EarthquakeAlert) => number {
  const strongest = (alert: EarthquakeAlert, places: readonly WarnedPlace[] = []): number =>
    Math.max(
      0,
      ...places
        .filter((place) => isShakingPending(alert, place, nowMs))
        .map((place) => intensityClass(place.intensity)),
    );
  const namedPlacesOf = ({ places }: EarthquakeAlert) => places?.filter(({ named }) => named);
  return (a, b) =>
    strongest(b, namedPlacesOf(b)) - strongest(a, namedPlacesOf(a)) || strongest(b, b.places) - strongest(a, a.places);
}

/** One-line summary: `M6.8 (estimated). Light shaking expected in Puebla in 40 s.` Empty without an estimate. */
export function summariseEarthquake(
  alert: EarthquakeAlert,
  nowMs: number,
  t: Texts,
  locale: string,
  place = selectSummaryPlace(alert, nowMs),
): string {
  return [describeMagnitude(alert, t, locale), place && describeExpectedShaking(alert, place, nowMs, t)]
    .filter(Boolean)
    .join(' ');
}

type Ranked = Pick<Alert, 'severity' | 'began_at' | 'shaking'>;

/** Most severe first, then the largest, then the newest. */
export function compareAlertsByPriority(a: Ranked, b: Ranked): number {
  const rank = ({ severity }: Ranked): number => SEVERITIES.indexOf(severity);
  const size = ({ shaking }: Ranked): number => shaking?.magnitude ?? 0;
  return rank(a) - rank(b) || size(b) - size(a) || b.began_at.localeCompare(a.began_at);
}

const SEVERITIES = severitySchema.options;
