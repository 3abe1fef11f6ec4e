/** Around a recent earthquake, single stations often trigger on small aftershocks. That must not quarantine them. */
import { distanceM, type Position } from '../../../geo/position.ts';
import { eventCentreOf } from '../quorum-event.ts';
import type { DetectedEarthquake } from './detected-earthquake.ts';
import { magnitudeOf } from './posterior-mean.ts';

export interface AftershockArea {
  readonly position: Position;
  readonly untilUs: number;
}

/** Beyond this distance, an aftershock large enough to trigger one station also triggers a quorum. */
const RADIUS_M = 150_000;
/** Frequent aftershocks last about ten times as long for each unit of magnitude: an hour after M4, 30 days at most. */
const DURATION_AT_M4_US = 3600e6;
const MAX_DURATION_US = 30 * 86_400e6;
/** Areas within this distance are merged, so that a long sequence needs only a few records. */
const SAME_AREA_M = 30_000;

export function addAftershockArea(
  areas: readonly AftershockArea[],
  event: DetectedEarthquake,
): readonly AftershockArea[] {
  const position = eventCentreOf(event);
  const durationUs = Math.min(MAX_DURATION_US, DURATION_AT_M4_US * 10 ** (magnitudeOf(event) - 4));
  const same = areas.filter((area) => distanceM(area.position, position) <= SAME_AREA_M);
  const untilUs = Math.round(event.raisedUs + durationUs);
  if (same.some((area) => area.untilUs >= untilUs)) return areas;
  return [...areas.filter((area) => !same.includes(area)), { position, untilUs }];
}

export function expectsAftershocks(
  {
    events,
    aftershockAreas = [],
  }: { events: readonly DetectedEarthquake[]; aftershockAreas?: readonly AftershockArea[] | undefined },
  place: Position,
): boolean {
  const centres = [...events.map(eventCentreOf), ...aftershockAreas.map(({ position }) => position)];
  return centres.some((centre) => distanceM(centre, place) <= RADIUS_M);
}
