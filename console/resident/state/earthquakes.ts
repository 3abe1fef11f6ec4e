import type { PublicAlert, PublicStatusPage } from '../../../contracts/api/public.ts';
import { distanceM, type Position } from '../../../core/geo/position.ts';
import type { WarningPurpose } from '../../../core/place-warning/earthquake.ts';
import { intensityClass, MIN_WARNING_INTENSITY } from '../../../core/seismology/intensity.ts';
import { shakingEndsMs } from '../../../core/seismology/shaking-duration.ts';
import { maxIntensityInArea, shakingAt } from '../../../core/seismology/shaking.ts';
import type { LiveWarning, ResidentPlace } from '../seams.ts';

const HEADLINE_MS = 6 * 3_600_000;
/** For this long, a drill or a cancellation is news, and an aftershock outranks a larger earthquake. */
const NEWS_MS = 15 * 60_000;

/** An earthquake of `/v1/public`, seen from the resident's place. */
export interface Earthquake extends LiveWarning {
  readonly alert: PublicAlert;
  readonly beganMs: number;
  /** Whether any version of the alert expected shaking at the place or, without one, anywhere. */
  readonly isWarned: boolean;
  /** From detection to the S wave at the place; negative if the wave came first. The place may be warned later. */
  readonly leadMs: number | undefined;
}

export const toPosition = ({ coordinates: [lon, lat] }: { coordinates: readonly [number, number] }): Position => ({
  lat,
  lon,
});

export function toEarthquake(alert: PublicAlert & { drill?: boolean }, place: ResidentPlace | undefined): Earthquake {
  const { wave, shaking } = alert;
  const beganMs = Date.parse(alert.began_at);
  const origin = wave
    ? { ...toPosition(wave.origin), depth_m: wave.depth_m, time_us: Date.parse(wave.at) * 1000 }
    : undefined;
  const local = place && shakingAt({ origin, shaking }, place);
  const arrivalMs = local?.arrivalUs === undefined ? undefined : local.arrivalUs / 1000;
  const rehearsal: WarningPurpose = alert.drill === true ? 'drill' : 'exercise';
  // Without an arrival time, allow a minute of travel.
  const endsMs = shakingEndsMs(beganMs, arrivalMs ?? beganMs + 60_000, shaking?.magnitude);
  // A drill stays active for distant places, so it can be cancelled after it has run its course here.
  const isFinishedDrill = alert.drill === true && Date.parse(alert.ended_at ?? '') >= endsMs;
  return {
    alert,
    id: alert.id,
    purpose: alert.status === 'Actual' ? 'actual' : rehearsal,
    isCancelled: alert.state === 'cancelled' && !isFinishedDrill,
    place: place?.name,
    intensity: local && intensityClass(local.intensity),
    isWarned: local ? local.warnedIntensity >= MIN_WARNING_INTENSITY : shaking?.warned.length !== 0,
    magnitude: shaking?.magnitude,
    distanceKm: origin && place && distanceM(origin, place) / 1000,
    beganMs,
    arrivalMs,
    endsMs,
    leadMs:
      arrivalMs === undefined || alert.raised_at === undefined ? undefined : arrivalMs - Date.parse(alert.raised_at),
  };
}

/** Earthquakes, drills and exercises, newest first. */
export const listEarthquakes = (page: PublicStatusPage | undefined, place: ResidentPlace | undefined): Earthquake[] =>
  [...(page?.alerts ?? []), ...(page?.exercises ?? [])]
    .map((alert) => toEarthquake(alert, place))
    .sort((a, b) => b.beganMs - a.beganMs);

export const isOngoing = ({ alert, endsMs }: Earthquake, nowMs: number): boolean =>
  alert.state === 'active' && nowMs <= endsMs;

/** The earthquake that matters most at the place: a real one before a rehearsal, then by urgency, then by strength. */
export function findHeadline(earthquakes: readonly Earthquake[], nowMs: number): Earthquake | undefined {
  const rank = (each: Earthquake): number[] => [
    Number(each.purpose === 'actual' && each.isWarned && isOngoing(each, nowMs)),
    Number(each.isWarned && isOngoing(each, nowMs)),
    Number(each.purpose === 'actual'),
    Number(each.isWarned && !isOngoing(each, nowMs) && nowMs - each.beganMs < NEWS_MS) * each.beganMs,
    each.intensity ?? 0,
    each.magnitude ?? 0,
  ];
  return earthquakes
    .filter(({ isCancelled }) => !isCancelled)
    .filter(({ purpose, beganMs }) => nowMs - beganMs < (purpose === 'drill' ? NEWS_MS : HEADLINE_MS))
    .map((each) => ({ each, keys: rank(each) }))
    .sort((a, b) => b.keys.map((key, index) => key - (a.keys[index] ?? 0)).find(Boolean) ?? 0)[0]?.each;
}

/** The stream's warning, unless the polled data knows better, as it does where the socket is blocked or down. */
export function selectWarning(
  streamed: LiveWarning | undefined,
  isLive: boolean,
  earthquakes: readonly Earthquake[],
  nowMs: number,
): LiveWarning | undefined {
  const headline = findHeadline(earthquakes, nowMs);
  const polled = headline?.isWarned && isOngoing(headline, nowMs) ? headline : undefined;
  const wasCancelled = !isLive && earthquakes.some(({ id, isCancelled }) => id === streamed?.id && isCancelled);
  const current = wasCancelled ? undefined : streamed;
  if (polled?.purpose === 'actual' && (current?.purpose !== 'actual' || (!isLive && outranks(polled, current))))
    return polled;
  return current ?? (isLive ? undefined : polled);
}

/** Once the stream is down, either source may be the older one, so the stronger warning wins. */
const outranks = (polled: LiveWarning, streamed: LiveWarning): boolean =>
  streamed.isCancelled ? polled.id !== streamed.id : (polled.intensity ?? 0) > (streamed.intensity ?? 0);

/** The real alert that ended last, if it was cancelled recently and none is active. */
export function findRecentCancellation(alerts: readonly PublicAlert[], nowMs: number): PublicAlert | undefined {
  const endOf = ({ ended_at: endedAt }: PublicAlert): number => (endedAt === null ? Infinity : Date.parse(endedAt));
  const last = [...alerts].sort((a, b) => endOf(a) - endOf(b)).at(-1);
  if (last?.state !== 'cancelled' || nowMs - endOf(last) > NEWS_MS) return undefined;
  // Calling it a false alarm could be read as denying a real earthquake that was warned of at the same time.
  return alerts.some((alert) => alert.state === 'cleared' && endOf(alert) > Date.parse(last.began_at))
    ? undefined
    : last;
}

/** Counts the alerts, other than false alarms, that expected this intensity within the radius. */
export function countAlerts(alerts: readonly PublicAlert[], at: Position, intensity: number, radiusKm: number): number {
  const awayM = (centre: Position): number => Math.max(0, distanceM(centre, at) - radiusKm * 1000);
  return alerts.filter(
    ({ state, shaking }) => state !== 'cancelled' && maxIntensityInArea(shaking?.warned ?? [], awayM) >= intensity,
  ).length;
}

/** The listed places lie around the sensors, and few earthquakes are detected from this far beyond them. */
const NETWORK_REACH_M = 300_000;

export const isFarFromNetwork = (own: Position | undefined, places: PublicStatusPage['places']): boolean =>
  own !== undefined &&
  places.length > 0 &&
  places.every(({ position }) => distanceM(own, toPosition(position)) > NETWORK_REACH_M);
