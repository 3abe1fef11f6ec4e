/** Earthquake descriptions. This module must not use the DOM. */
import { earthquakeOfAlert, type EarthquakeAlert as AssessedAlert } from '../../contracts/api/alert-earthquake.ts';
import type { Alert, WarnedPlace } from '../../contracts/api/alerts.ts';
import { severitySchema } from '../../core/alerts/alert.ts';
import { assess, atPoint, type Exposure } from '../../core/place-warning/assess.ts';
import { wasCutShort } from '../../core/place-warning/cut-short.ts';
import { compareWarnings, decide, isOngoing, NOT_TOLD, type PlaceWarning } from '../../core/place-warning/decide.ts';
import { purposeOf } from '../../core/place-warning/earthquake.ts';
import { MIN_WARNING_INTENSITY } from '../../core/seismology/intensity.ts';
import type { ShakingEstimate } from '../../core/seismology/shaking.ts';
import { formatNumber } from '../format/measures.ts';
import type { Texts } from '../i18n/en.ts';
import { isRaiseTimeUnknown } from '../live/raise-time.ts';
import { pointToPosition } from './arrivals.ts';

export type EarthquakeAlert = AssessedAlert & Pick<Alert, 'places' | 'rule' | 'status'>;

export const formatMagnitude = (magnitude: number, locale: string): string => `M${formatNumber(magnitude, locale, 1)}`;

/** `M6.8 (estimated, likely 6.5 to 7.1)`; undefined without a magnitude. */
export function formatEstimate(
  { magnitude, magnitude_range: range }: Pick<ShakingEstimate, 'magnitude' | 'magnitude_range'>,
  { earthquake: words }: Texts,
  locale: string,
): string | undefined {
  if (magnitude === undefined) return undefined;
  const likely = range && words.likely(formatNumber(range.low, locale, 1), formatNumber(range.high, locale, 1));
  return words.estimated(formatMagnitude(magnitude, locale), likely ?? '');
}

export function assessPlace(alert: EarthquakeAlert, { position }: WarnedPlace): Exposure {
  const earthquake = earthquakeOfAlert(alert, purposeOf({ rule: alert.rule.id, status: alert.status }));
  const known = isRaiseTimeUnknown(alert) ? { ...earthquake, raisedMs: undefined } : earthquake;
  return assess(known, atPoint(pointToPosition(position)));
}

/** An alert lists only places that it has warned, so no threshold applies. */
export const warningAt = (exposure: Exposure, nowMs: number): PlaceWarning =>
  decide(exposure, NOT_TOLD, 'routed', nowMs);

/** `in 40 s`, `now`, `shaking`, `passed` or `before warning`; undefined without an origin. */
export function formatCountdown({ phase, seconds, deadlineMs, isLate }: PlaceWarning, t: Texts): string | undefined {
  if (deadlineMs === undefined) return undefined;
  if (seconds !== undefined) return t.alert.inSeconds(seconds);
  if (isLate) return t.earthquake.beforeWarning;
  return t.earthquake[phase === 'now' || phase === 'shaking' ? phase : 'passed'];
}

/** The class of the current estimate, if it has fallen below that of the warning. */
export const lowerEstimateOf = ({ level = 0, estimatedLevel = level }: PlaceWarning): number | undefined =>
  estimatedLevel < level ? estimatedLevel : undefined;

/** Describes the magnitude: undefined for an alert without an estimate, and for a false alarm. */
export function describeMagnitude(
  { state, wave, shaking, warning_history: history }: Pick<Alert, 'state' | 'wave' | 'shaking' | 'warning_history'>,
  t: Texts,
  locale: string,
): string | undefined {
  if (shaking === undefined || state === 'cancelled') return undefined;
  const estimate = formatEstimate(shaking, t, locale) ?? t.earthquake[wave === null ? 'noOrigin' : 'noMagnitude'];
  return wasCutShort(history) ? `${estimate}. ${t.earthquake.cutShort}` : `${estimate}.`;
}

/** Describes the shaking at one place: `Light shaking expected in Puebla in 40 s.` */
export function describeExpectedShaking(alert: EarthquakeAlert, place: WarnedPlace, nowMs: number, t: Texts): string {
  const words = t.earthquake;
  const warning = warningAt(assessPlace(alert, place), nowMs);
  const { phase, seconds, level = MIN_WARNING_INTENSITY } = warning;
  const lower = lowerEstimateOf(warning);
  const locatedTense = isOngoing(warning) ? 'expectedNow' : 'wasExpected';
  const tense = phase === 'unlocated' ? 'expected' : locatedTense;
  const text =
    seconds === undefined
      ? words[warning.isLate && alert.state === 'active' ? 'warnedLate' : tense](level, place.name)
      : words.expectedIn(level, place.name, seconds);
  return lower === undefined ? text : `${text} ${words.loweredTo(lower)}`;
}

/** The place that a one-line summary is about: the first where shaking is not over, preferring named places. */
export function selectSummaryPlace(alert: EarthquakeAlert, nowMs: number): WarnedPlace | undefined {
  if (alert.state === 'cancelled') return undefined;
  const places = alert.places ?? [];
  return places.find((place) => isOngoing(warningAt(assessPlace(alert, place), nowMs))) ?? places[0];
}

/**
 * Sorts by the most important ongoing warning: at named places, then at any.
 * An aftershock therefore leads once the main shock has passed those places.
 */
export function byPendingShaking(nowMs: number): (a: EarthquakeAlert, b: EarthquakeAlert) => number {
  const leadingOf = (alert: EarthquakeAlert, isNamed: boolean): PlaceWarning | undefined =>
    (alert.places ?? [])
      .filter(({ named }) => named === isNamed)
      .map((place) => warningAt(assessPlace(alert, place), nowMs))
      .filter(isOngoing)
      .sort(compareWarnings)[0];
  const compare = (a: PlaceWarning | undefined, b: PlaceWarning | undefined): number =>
    a && b ? compareWarnings(a, b) : Number(a === undefined) - Number(b === undefined);
  return (a, b) => compare(leadingOf(a, true), leadingOf(b, true)) || compare(leadingOf(a, false), leadingOf(b, false));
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
