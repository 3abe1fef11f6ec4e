import { coarsenEpicentre } from '../../../core/geo/coarsen.ts';
import type { Position } from '../../../core/geo/position.ts';
import type { Place } from '../../../core/places/place.ts';
import { MAX_INTENSITY, MIN_WARNING_INTENSITY } from '../../../core/seismology/intensity.ts';
import {
  intensityClassRadiusM,
  type ShakingFootprint,
  type ShakingEvidence,
} from '../../../core/seismology/shaking.ts';

export interface TriggeredStation {
  readonly name: string;
  readonly position: Position;
  /** Trigger order: 1 for the first station. */
  readonly order: number;
}

/** The input for one map. Holds only what is drawn, so that alert versions that look the same share a map. */
export interface MapRenderRequest {
  readonly centre: Position;
  /** If false, the centre is a site that shakes, and is not marked. */
  readonly isEpicentre: boolean;
  readonly footprints: readonly ShakingFootprint[];
  /** Triggered stations; empty on a public map. */
  readonly votes: readonly TriggeredStation[];
  readonly named: readonly Place[];
}

/** Undefined if there is nothing to draw. */
export function toMapRenderRequest(
  { origin, shaking }: ShakingEvidence,
  votes: readonly TriggeredStation[],
  named: readonly Place[],
): MapRenderRequest | undefined {
  // The text gives each place the highest intensity that any version expected.
  const footprints = shaking?.warned ?? [];
  const centre = origin ?? footprints[0];
  return centre && { centre: coarsenEpicentre(centre), isEpicentre: origin !== undefined, footprints, votes, named };
}

/** The intensity classes from III up that have a ring of their own, lowest first. */
export function intensityClassesWithRings(footprints: readonly ShakingFootprint[]): readonly number[] {
  const classes = Array.from(
    { length: MAX_INTENSITY - MIN_WARNING_INTENSITY + 1 },
    (_, index) => MIN_WARNING_INTENSITY + index,
  );
  return classes.filter((each) => footprints.some((footprint) => ringRadiusM(footprint, each) > 0));
}

/** Radius of the ring for an intensity class; zero if no area has exactly this class. */
export function ringRadiusM(footprint: ShakingFootprint, intensityClass: number): number {
  const radiusM = intensityClassRadiusM(footprint, intensityClass) ?? 0;
  return radiusM > (intensityClassRadiusM(footprint, intensityClass + 1) ?? 0) ? radiusM : 0;
}
