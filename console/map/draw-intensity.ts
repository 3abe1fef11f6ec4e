import type { PixelBox } from '../../core/geo/place-labels.ts';
import { intensityToRomanNumeral } from '../../core/seismology/intensity.ts';
import { INTENSITY_CLASS_OPACITY, intensityContours, type IntensityArea } from './intensity-rings.ts';
import { polylinePath, type ScreenPoint, type ViewportSize } from './clipped-ring-path.ts';
import { appendSvg } from './svg.ts';

type Project = (lonLat: readonly [number, number]) => ScreenPoint;

const NUMERAL = { w: 24, h: 14 };

export function drawIntensityAreas(svg: SVGElement, areas: readonly IntensityArea[], project: Project): void {
  for (const { intensityClass, loops } of intensityContours(areas)) {
    const d = loops.map((loop) => `${polylinePath(loop.map(({ lon, lat }) => project([lon, lat])))}Z`).join('');
    appendSvg(svg, 'path', { class: 'mmi', 'data-class': intensityClass, d, opacity: INTENSITY_CLASS_OPACITY });
    appendSvg(svg, 'path', { class: 'mmi-line', d });
  }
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
  const rings = intensityContours(areas).flatMap(({ intensityClass, labelPoints }) =>
    labelPoints.map((points) => ({ intensityClass, points })),
  );
  for (const { intensityClass, points } of rings) {
    const box = points
      .map(({ lon, lat }) => project([lon, lat]))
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
