import { MAX_INTENSITY, MIN_WARNING_INTENSITY } from '../../core/seismology/intensity.ts';
import { expectedFootprints, intensityClassRadiusM, type ShakingEstimate } from '../../core/seismology/shaking.ts';
import { covers, outlineUnion, type GeoCircle, type OutlinePoint } from './union-outline.ts';

/** The area in which at least this intensity class is expected: the union of the discs. */
export interface IntensityArea {
  readonly intensityClass: number;
  readonly discs: readonly GeoCircle[];
}

export interface IntensityContour {
  readonly intensityClass: number;
  readonly loops: readonly (readonly OutlinePoint[])[];
  /** For each loop, where its numeral may go, southernmost first. An edge that classes share has that of the highest. */
  readonly labelPoints: readonly (readonly OutlinePoint[])[];
}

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
    if (discs.length > 0) areas.push({ intensityClass, discs });
  }
  return areas;
}

/** Cached, because a map redraws the same areas whenever it moves. */
const contours = new WeakMap<readonly IntensityArea[], readonly IntensityContour[]>();

export function intensityContours(areas: readonly IntensityArea[]): readonly IntensityContour[] {
  const known =
    contours.get(areas) ??
    areas.map(({ intensityClass, discs }, index) => {
      const loops = outlineUnion(discs);
      const own = new Set(discs.filter((disc) => !areas[index + 1]?.discs.some((higher) => covers(higher, disc))));
      const labelPoints = loops.map((loop) => loop.filter(({ disc }) => own.has(disc)).sort((a, b) => a.lat - b.lat));
      return { intensityClass, loops, labelPoints };
    });
  contours.set(areas, known);
  return known;
}
