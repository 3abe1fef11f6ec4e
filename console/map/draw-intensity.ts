import type { PixelBox } from '../../core/geo/place-labels.ts';
import { intensityToRomanNumeral } from '../../core/seismology/intensity.ts';
import { INTENSITY_CLASS_OPACITY, intensityContours, type GeoCircle, type IntensityArea } from './intensity-rings.ts';
import { polylinePath, type ScreenPoint, type ViewportSize } from './clipped-ring-path.ts';
import { destinationPoint, geodesicCircle } from './ring.ts';
import { appendSvg } from './svg.ts';

type Project = (lonLat: readonly [number, number]) => ScreenPoint;

/** Candidate bearings for a ring's numeral, in radians from north, in order of preference. */
const BEARINGS = [180, 135, 225, 90, 270, 45, 315, 0].map((degrees) => (degrees / 180) * Math.PI);
const NUMERAL = { w: 24, h: 14 };

export function drawIntensityAreas(svg: SVGElement, areas: readonly IntensityArea[], project: Project): void {
  const outlineOf = ({ centre, radiusM }: GeoCircle): string =>
    `${polylinePath(geodesicCircle(centre, radiusM).map(project))}Z`;
  for (const { intensityClass, discs } of areas) {
    const outlines = discs.map(outlineOf);
    // One path fills overlapping discs once.
    appendSvg(svg, 'path', {
      class: 'mmi',
      'data-class': intensityClass,
      d: outlines.join(''),
      opacity: INTENSITY_CLASS_OPACITY,
    });
  }
  for (const ring of intensityContours(areas)) appendSvg(svg, 'path', { class: 'mmi-line', d: outlineOf(ring) });
}

/** Labels each ring with its intensity numeral at the first position that overlaps no box in `taken`. */
export function drawIntensityNumerals(
  svg: SVGElement,
  areas: readonly IntensityArea[],
  project: Project,
  { width, height }: ViewportSize,
  taken: PixelBox[],
): void {
  const isFree = ({ x, y, w, h }: PixelBox): boolean =>
    x > 0 &&
    y > 0 &&
    x + w < width &&
    y + h < height &&
    !taken.some((other) => x < other.x + other.w && other.x < x + w && y < other.y + other.h && other.y < y + h);
  for (const { intensityClass, centre, radiusM } of intensityContours(areas)) {
    const box = BEARINGS.map((bearing) => project(destinationPoint(centre, bearing, radiusM)))
      .map(({ x, y }) => ({ x: x - NUMERAL.w / 2, y: y - NUMERAL.h / 2, ...NUMERAL }))
      .find(isFree);
    if (box === undefined) continue;
    const at = { x: box.x + box.w / 2, y: box.y + 11 };
    appendSvg(
      svg,
      'text',
      { class: 'mmi-numeral', ...at, 'text-anchor': 'middle' },
      intensityToRomanNumeral(intensityClass),
    );
    taken.push(box);
  }
}
