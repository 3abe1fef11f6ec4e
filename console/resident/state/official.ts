import type { PublicAlert, PublicStatusPage } from '../../../contracts/api/public.ts';
import { distanceM, type Position } from '../../../core/geo/position.ts';
import { hasPassed, type LocalEarthquake } from '../../../core/place-warning/briefing.ts';
import type { OfficialEarthquake } from '../../../core/track-record/entry.ts';
import { summarisePlace } from '../../../core/track-record/place-summary.ts';
import { toPosition } from './earthquakes.ts';

export const isFeltAt = (official: OfficialEarthquake, at: Position): boolean =>
  distanceM(official, at) <= official.felt_km * 1000;

/** Whether an earlier alert was for the same earthquake, as during a long rupture. */
export const isSecondAlert = (
  { official, raised_at: raisedAt = '' }: PublicAlert,
  all: readonly PublicAlert[],
): boolean =>
  official !== undefined && all.some((each) => each.official?.id === official.id && (each.raised_at ?? '') < raisedAt);

/** Adds each summary's level. Of the alerts for one official earthquake, it keeps the first with the highest warning. */
export function withFindings(
  earthquakes: readonly LocalEarthquake[],
  alerts: readonly PublicAlert[],
  place: Position | undefined,
  nowMs: number,
): LocalEarthquake[] {
  const detailsOf = ({ id }: LocalEarthquake) => alerts.find((alert) => alert.id === id);
  const raisedAt = (each: LocalEarthquake): string => detailsOf(each)?.raised_at ?? '';
  const sorted = [...earthquakes].sort(
    (a, b) => (b.level ?? 0) - (a.level ?? 0) || raisedAt(a).localeCompare(raisedAt(b)),
  );
  const kept = new Map<string, LocalEarthquake>();
  for (const each of sorted) {
    const details = detailsOf(each);
    const key = each.withdrawnMs === undefined ? (details?.official?.id ?? each.id) : each.id;
    const reportedLevel = place && hasPassed(each, nowMs) ? summarisePlace(each, place, details).level : undefined;
    if (!kept.has(key)) kept.set(key, { ...each, reportedLevel });
  }
  return [...kept.values()];
}

/** The earthquakes without an alert that were probably felt at the place, or else in a listed town. Newest first. */
export function selectUnwarned(page: PublicStatusPage | undefined, place: Position | undefined): OfficialEarthquake[] {
  const places = place ? [place] : (page?.places.map(({ position }) => toPosition(position)) ?? []);
  return (page?.unwarned ?? [])
    .filter((official) => places.some((at) => isFeltAt(official, at)))
    .sort((a, b) => b.time.localeCompare(a.time));
}
