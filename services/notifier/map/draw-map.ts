import { html, type SafeHtml } from '../../../platform/sending/mail/html.ts';
import { findTownsAround } from '../../../control/alerting/places/gazetteer.ts';
import { layOutMapLabels, type PixelBox, type MapLabel } from '../../../core/geo/place-labels.ts';
import { pointAtBearing, distanceM, wrapLongitude, type Position } from '../../../core/geo/position.ts';
import type { Place } from '../../../core/places/place.ts';
import { intensityToRomanNumeral, MIN_WARNING_INTENSITY } from '../../../core/seismology/intensity.ts';
import { landPolygonsWithin } from './land.ts';
import { intensityClassesWithRings, ringRadiusM, type MapRenderRequest, type TriggeredStation } from './map-request.ts';

/** Image size in pixels: twice the display size, for high-density screens. */
const MAP_SIZE = { width: 1040, height: 520 };
const INK = '#b02a05';
const LAND = '#f7f8f4';
const WATER = '#e2e9f0';
const COAST = '#9aabba';
/** Fill colours by intensity class, starting at III. */
const FILLS = ['#fdf0b4', '#fcdc7e', '#fbbc55', '#f68f3c', '#e85d2a', '#c9301c', '#9c1420', '#640c24'];
const FILL_OPACITY = 0.6;
/** Minimum radius shown around the centre. */
const MIN_AROUND_M = 60_000;
const RING_POINTS = 72;
const MAX_TOWNS = 5;
const EARTH_CIRCUMFERENCE_M = 40_075_017;
const EDGE_PX = 24;
const TOWN_SPACING_PX = 70;
const LEGEND = { left: 16, width: 108, row: 34 };
const STATION_RADIUS_PX = 19;
/** Average character width at font size 24. */
const LETTER_PX = 13;
/** The characters that the bundled fonts cover. */
const RENDERABLE = /^[\u0020-\u024f\u2010-\u2026]+$/;

interface Point {
  readonly x: number;
  readonly y: number;
}

/** The rings of expected intensity, the epicentre and the triggered stations, as SVG. */
export function drawMapSvg({ centre, isEpicentre, footprints, votes, named }: MapRenderRequest): string {
  const areas = intensityClassesWithRings(footprints).map((intensity) => ({
    intensity,
    rings: footprints.flatMap((footprint) => {
      const radiusM = ringRadiusM(footprint, intensity);
      return radiusM > 0 ? [{ centre: footprint, radiusM }] : [];
    }),
  }));
  const reachM = areas.flatMap(({ rings }) => rings.map((ring) => distanceM(centre, ring.centre) + ring.radiusM));
  const aroundM = Math.max(MIN_AROUND_M, ...reachM);
  const view = new Viewport(centre, [centre, ...votes.map(({ position }) => position)], aroundM);
  const towns = spreadOut(view, [...named, ...findTownsAround([centre], aroundM)]);
  const toPath = (corners: readonly Position[]): string =>
    `M${corners
      .map((corner) => view.project(corner))
      .map(({ x, y }) => `${x.toFixed(1)} ${y.toFixed(1)}`)
      .join('L')}Z`;
  const fills = areas.map(({ intensity, rings }) => {
    const path = rings.map((ring) => toPath(circleAround(ring.centre, ring.radiusM))).join('');
    // The fill covers the strokes inside it, which leaves one outline around overlapping rings.
    return html`<path
      d="${path}"
      fill="${fillOf(intensity)}"
      stroke="${INK}"
      stroke-opacity="0.5"
      stroke-width="4"
      paint-order="stroke"
    />`;
  });
  const land = landPolygonsWithin(view.bounds).map((ring) => toPath(ring.map(([lon, lat]) => ({ lat, lon }))));
  const at = isEpicentre ? view.project(centre) : undefined;
  const { width, height } = MAP_SIZE;
  return html`<svg
    xmlns="http://www.w3.org/2000/svg"
    width="${width}"
    height="${height}"
    font-family="Inter"
    font-size="24"
  >
    <rect width="${width}" height="${height}" fill="${WATER}" />
    <path d="${land.join('')}" fill="${LAND}" stroke="${COAST}" stroke-width="2" />
    <g opacity="${FILL_OPACITY}">${fills}</g>
    ${drawPoints(view, { at, towns, votes })} ${drawLegend(areas.map(({ intensity }) => intensity))}
  </svg>`.text;
}

const fillOf = (intensity: number): string => FILLS[intensity - MIN_WARNING_INTENSITY] ?? INK;

/** Points of a geodesic circle, which the projection distorts. */
const circleAround = (centre: Position, radiusM: number): Position[] =>
  Array.from({ length: RING_POINTS }, (_, index) => pointAtBearing(centre, (360 * index) / RING_POINTS, radiusM));

/** The first places that are in view and far enough apart to be labelled. */
function spreadOut(view: Viewport, places: readonly Place[]): readonly Place[] {
  const chosen: Place[] = [];
  for (const place of places) {
    if (chosen.length === MAX_TOWNS) break;
    const { x, y } = view.project(place.position);
    const isApart = ({ position }: Place): boolean => {
      const other = view.project(position);
      return Math.hypot(other.x - x, other.y - y) >= TOWN_SPACING_PX;
    };
    if (RENDERABLE.test(place.name) && view.shows(place.position) && chosen.every(isApart)) chosen.push(place);
  }
  return chosen;
}

/** Numerals only, so that all languages share a map. The email's caption names them. */
function drawLegend(classes: readonly number[]): readonly SafeHtml[] {
  if (classes.length === 0) return [];
  const { left, width, row } = LEGEND;
  const height = classes.length * row + 14;
  const top = MAP_SIZE.height - left - height;
  return [
    html`<rect x="${left}" y="${top}" width="${width}" height="${height}" rx="8" fill="#ffffff" />`,
    ...classes.toReversed().map((intensity, index) => {
      const y = top + 10 + index * row;
      return html`<rect
          x="${left + 10}"
          y="${y}"
          width="28"
          height="28"
          fill="${fillOf(intensity)}"
          opacity="${FILL_OPACITY}"
        />
        <text x="${left + 48}" y="${y + 23}" font-weight="600" fill="#12161a"
          >${intensityToRomanNumeral(intensity)}</text
        >`;
    }),
  ];
}

interface Points {
  /** Pixel position of the epicentre, if known. */
  readonly at: Point | undefined;
  readonly towns: readonly { readonly name: string; readonly position: Position }[];
  readonly votes: readonly TriggeredStation[];
}

function drawPoints(view: Viewport, { at, towns, votes }: Points): readonly SafeHtml[] {
  const taken: PixelBox[] = at ? [boxAround(at, 20)] : [];
  const labels: MapLabel[] = [];
  const marks: SafeHtml[] = [];
  // Draw in reverse, so that earlier stations are on top where markers overlap.
  for (const { name, position, order } of [...votes].reverse()) {
    const { x, y } = view.project(position);
    taken.push(boxAround({ x, y }, STATION_RADIUS_PX));
    if (RENDERABLE.test(name))
      labels.push({ id: `vote ${order}`, x: x / 2, y: y / 2, radius: STATION_RADIUS_PX / 2, lines: [name] });
    marks.push(
      html`<circle cx="${x}" cy="${y}" r="${STATION_RADIUS_PX}" fill="#bf310a" stroke="#ffffff" stroke-width="3" />
        <text x="${x}" y="${y + 8}" text-anchor="middle" font-weight="600" font-size="22" fill="#ffffff"
          >${order}</text
        >`,
    );
  }
  for (const { name, position } of towns) {
    const { x, y } = view.project(position);
    taken.push(boxAround({ x, y }, 6));
    labels.push({ id: name, x: x / 2, y: y / 2, radius: 2, lines: [name] });
    marks.push(html`<rect x="${x - 4}" y="${y - 4}" width="8" height="8" fill="#434d57" />`);
  }
  // Labels are laid out in display pixels, which are half the image size.
  const size = { width: MAP_SIZE.width / 2, height: MAP_SIZE.height / 2 };
  const placed = layOutMapLabels(labels, taken, size, (text) => (text.length * LETTER_PX) / 2);
  return [
    ...marks,
    ...(at
      ? [
          html`<path
            d="M${at.x - 13} ${at.y - 13}l26 26m0 -26l-26 26"
            stroke="#12161a"
            stroke-width="6"
            stroke-linecap="round"
          />`,
        ]
      : []),
    ...placed.map(({ label: { id }, lines: [text = ''], anchor, x, y }) => {
      const style = id.startsWith('vote ')
        ? html`font-weight="600" fill="#12161a"`
        : html`font-weight="500" fill="#434d57"`;
      return html`<text
        x="${2 * x}"
        y="${2 * y}"
        text-anchor="${anchor}"
        paint-order="stroke"
        stroke="${LAND}"
        stroke-width="6"
        stroke-linejoin="round"
        ${style}
        >${text}</text
      >`;
    }),
  ];
}

/** Bounding box of a marker, in display pixels. */
const boxAround = ({ x, y }: Point, radius: number): PixelBox => ({
  x: (x - radius) / 2,
  y: (y - radius) / 2,
  w: radius,
  h: radius,
});

const mercator = (lat: number): number => Math.log(Math.tan(Math.PI / 4 + (lat * Math.PI) / 360)) / (2 * Math.PI);
const latitudeOf = (y: number): number => (Math.atan(Math.exp(y * 2 * Math.PI)) * 360) / Math.PI - 90;

/** A Mercator viewport that fits the given positions, with a margin. */
class Viewport {
  readonly #scale: number;
  readonly #middle: Point;

  /** @param aroundM radius around the centre that must also be visible */
  constructor(centre: Position, positions: readonly Position[], aroundM: number) {
    const x = (lon: number): number => (centre.lon + wrapLongitude(lon - centre.lon)) / 360;
    const spread = aroundM / EARTH_CIRCUMFERENCE_M / Math.cos((centre.lat * Math.PI) / 180);
    const xs = [x(centre.lon) - spread, x(centre.lon) + spread, ...positions.map(({ lon }) => x(lon))];
    const ys = [
      mercator(centre.lat) - spread,
      mercator(centre.lat) + spread,
      ...positions.map(({ lat }) => mercator(lat)),
    ];
    const extent = (values: readonly number[]): number => Math.max(...values) - Math.min(...values);
    const middle = (values: readonly number[]): number => (Math.max(...values) + Math.min(...values)) / 2;
    this.#middle = { x: middle(xs), y: middle(ys) };
    this.#scale = Math.min((MAP_SIZE.width - 2 * EDGE_PX) / extent(xs), (MAP_SIZE.height - 2 * EDGE_PX) / extent(ys));
  }

  get bounds(): readonly [number, number, number, number] {
    const [width, height] = [MAP_SIZE.width / this.#scale / 2 + 1e-4, MAP_SIZE.height / this.#scale / 2 + 1e-4];
    const { x, y } = this.#middle;
    return [(x - width) * 360, latitudeOf(y - height), (x + width) * 360, latitudeOf(y + height)];
  }

  project({ lat, lon }: Position): Point {
    const from = this.#middle.x * 360;
    return {
      x: MAP_SIZE.width / 2 + (wrapLongitude(lon - from) / 360) * this.#scale,
      y: MAP_SIZE.height / 2 - (mercator(lat) - this.#middle.y) * this.#scale,
    };
  }

  shows(position: Position): boolean {
    const { x, y } = this.project(position);
    return x > 20 && y > 20 && x < MAP_SIZE.width - 20 && y < MAP_SIZE.height - 20;
  }
}
