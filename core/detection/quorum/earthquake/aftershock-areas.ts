/** Around a recent earthquake, stations trigger often and alone on small aftershocks. That is no sign of a fault. */
import { distanceM, type Position } from '../../../geo/position.ts';
import { centreOf, type QuorumEvent } from '../quorum-event.ts';
import { magnitudeOf } from './wavefield.ts';

export interface AftershockArea {
  readonly position: Position;
  readonly untilUs: number;
}

/** Farther off, an aftershock that triggers one station triggers a quorum. */
const RADIUS_M = 150_000;
/** Frequent aftershocks last about ten times as long for each unit of magnitude: an hour after M4, 30 days at most. */
const DURATION_AT_M4_US = 3600e6;
const MAX_DURATION_US = 30 * 86_400e6;
/** Areas this near are merged, so that a long sequence stays a few records. */
const SAME_AREA_M = 30_000;

export function withAftershocksOf(areas: readonly AftershockArea[], event: QuorumEvent): readonly AftershockArea[] {
  const position = centreOf(event);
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
  }: { events: readonly QuorumEvent[]; aftershockAreas?: readonly AftershockArea[] | undefined },
  place: Position,
): boolean {
  const centres = [...events.map(centreOf), ...aftershockAreas.map(({ position }) => position)];
  return centres.some((centre) => distanceM(centre, place) <= RADIUS_M);
}
