import type { Position } from '../../core/geo/position.ts';
import { MAX_INTENSITY, MIN_WARNING_INTENSITY } from '../../core/seismology/intensity.ts';
import { expectedFootprints, intensityClassRadiusM, type ShakingEstimate } from '../../core/seismology/shaking.ts';

export interface GeoCircle {
  readonly centre: Position;
  readonly radiusM: number;
}

/** The area in which at least this intensity class is expected: the union of the discs. */
export interface IntensityArea {
  readonly intensityClass: number;
  readonly discs: readonly GeoCircle[];
  readonly hasEpicentre: boolean;
}

const MAX_LABELLED_SITES = 8;

/** Opacity of one class. Areas are stacked, so higher classes are darker. */
export const INTENSITY_CLASS_OPACITY = 0.085;

/** One area per intensity class from III upwards. Without a magnitude, the areas surround the triggered sites. */
export function intensityAreas(shaking: ShakingEstimate | undefined): readonly IntensityArea[] {
  if (shaking === undefined) return [];
  const footprints = shaking.source === undefined ? shaking.warned : expectedFootprints(shaking);
  const areas: IntensityArea[] = [];
  for (let intensityClass = MIN_WARNING_INTENSITY; intensityClass <= MAX_INTENSITY; intensityClass += 1) {
    const discs = footprints
      .map((centre) => ({ centre, radiusM: intensityClassRadiusM(centre, intensityClass) ?? 0 }))
      .filter(({ radiusM }) => radiusM > 0);
    if (discs.length > 0) areas.push({ intensityClass, discs, hasEpicentre: shaking.source !== undefined });
  }
  return areas;
}

/**
 * The circles that get an outline and a numeral, each once with its highest class. If there is an epicentre, site discs
 * are omitted: they would draw arcs inside the area.
 */
export function intensityContours(
  areas: readonly IntensityArea[],
): readonly (GeoCircle & { readonly intensityClass: number })[] {
  const rings = new Map<string, GeoCircle & { readonly intensityClass: number }>();
  for (const { intensityClass, discs, hasEpicentre } of areas) {
    for (const disc of discs.slice(0, hasEpicentre ? 1 : MAX_LABELLED_SITES)) {
      rings.set(`${disc.centre.lat} ${disc.centre.lon} ${disc.radiusM}`, { ...disc, intensityClass });
    }
  }
  return [...rings.values()];
}
