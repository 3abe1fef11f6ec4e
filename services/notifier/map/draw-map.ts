import { html, type Html } from '../../../platform/sending/mail/html.ts';
import type { Alert } from '../../../contracts/api/alerts.ts';
import { findTownsAround } from '../../../control/places/gazetteer.ts';
import { placeLabels, type Box, type Label } from '../../../core/geo/place-labels.ts';
import { wrapLongitude, type Position } from '../../../core/geo/position.ts';
import { landWithin } from './land.ts';

/** A triggered station. */
export interface Vote {
  readonly name: string;
  readonly position: Position;
  /** 1 for the first to trigger. */
  readonly order: number;
}

/** Twice as large as it is shown. */
const MAP_SIZE = { width: 1040, height: 520 };
const INK = '#b02a05';
const LAND = '#f7f8f4';
const WATER = '#e2e9f0';
const COAST = '#9aabba';
/** Strong shaking as the mail is sent, and half a minute and a minute later, seconds from the beginning. */
const RINGS_S = [30, 60, 90];
const AROUND_M = 400_000;
const MOST_TOWNS = 5;
const EARTH_M = 40_075_017;
const EDGE_PX = 70;
const VOTE_PX = 19;
/** At a size of 24. */
const LETTER_PX = 13;
/** The fonts have these alone. */
const READABLE = /^[\u0020-\u024f\u2010-\u2026]+$/;

type Wave = NonNullable<Alert['wave']>;
interface Point {
  readonly x: number;
  readonly y: number;
}

/** Where it began, who felt it first and how far strong shaking has come, as SVG. */
export function drawMap(wave: Wave, votes: readonly Vote[]): string {
  const [lon, lat] = wave.origin.coordinates;
  const origin = { lat, lon };
  const view = new View(origin, [origin, ...votes.map(({ position }) => position)], wave.slow_m_s * (RINGS_S[1] ?? 0));
  const towns = findTownsAround([origin], AROUND_M)
    .filter(({ position, name }) => READABLE.test(name) && view.shows(position))
    .slice(0, MOST_TOWNS);
  const at = view.place(origin);
  const rings = RINGS_S.map((seconds, index) => {
    const radius = view.lengthOf(Math.sqrt(Math.max(0, (wave.slow_m_s * seconds) ** 2 - wave.depth_m ** 2)), lat);
    const look =
      index === 0 ? html`fill="url(#wave)" stroke-width="4"` : html`fill="none" stroke-width="2" stroke-opacity="0.5"`;
    return html`<circle cx="${at.x}" cy="${at.y}" r="${radius.toFixed(1)}" stroke="${INK}" ${look} />`;
  });
  const land = landWithin(view.bounds).map(
    (ring) =>
      `M${ring
        .map(([east, north]) => {
          const { x, y } = view.place({ lat: north, lon: east });
          return `${x.toFixed(1)} ${y.toFixed(1)}`;
        })
        .join('L')}Z`,
  );
  const { width, height } = MAP_SIZE;
  return html`<svg
    xmlns="http://www.w3.org/2000/svg"
    width="${width}"
    height="${height}"
    font-family="Inter"
    font-size="24"
  >
    <defs>
      <radialGradient id="wave">
        <stop offset="0.3" stop-color="${INK}" stop-opacity="0.03" />
        <stop offset="1" stop-color="${INK}" stop-opacity="0.22" />
      </radialGradient>
    </defs>
    <rect width="${width}" height="${height}" fill="${WATER}" />
    <path d="${land.join('')}" fill="${LAND}" stroke="${COAST}" stroke-width="2" />
    ${rings} ${drawPoints(view, { at, towns, votes })}
  </svg>`.text;
}

interface Points {
  /** The origin. */
  readonly at: Point;
  readonly towns: readonly { readonly name: string; readonly position: Position }[];
  readonly votes: readonly Vote[];
}

function drawPoints(view: View, { at, towns, votes }: Points): readonly Html[] {
  const taken: Box[] = [boxAround(at, 20)];
  const labels: Label[] = [];
  const marks: Html[] = [];
  // Where two are next to each other the earlier one lies above.
  for (const { name, position, order } of [...votes].reverse()) {
    const { x, y } = view.place(position);
    taken.push(boxAround({ x, y }, VOTE_PX));
    if (READABLE.test(name))
      labels.push({ id: `vote ${order}`, x: x / 2, y: y / 2, radius: VOTE_PX / 2, lines: [name] });
    marks.push(
      html`<circle cx="${x}" cy="${y}" r="${VOTE_PX}" fill="#bf310a" stroke="#ffffff" stroke-width="3" />
        <text x="${x}" y="${y + 8}" text-anchor="middle" font-weight="600" font-size="22" fill="#ffffff"
          >${order}</text
        >`,
    );
  }
  for (const { name, position } of towns) {
    const { x, y } = view.place(position);
    taken.push(boxAround({ x, y }, 6));
    labels.push({ id: name, x: x / 2, y: y / 2, radius: 2, lines: [name] });
    marks.push(html`<rect x="${x - 4}" y="${y - 4}" width="8" height="8" fill="#434d57" />`);
  }
  // Labels are placed as on a screen, where everything is half as large.
  const size = { width: MAP_SIZE.width / 2, height: MAP_SIZE.height / 2 };
  const placed = placeLabels(labels, taken, size, (text) => (text.length * LETTER_PX) / 2);
  return [
    html`<path
      d="M${at.x - 15} ${at.y - 15}l30 30m0 -30l-30 30"
      stroke="${INK}"
      stroke-width="7"
      stroke-linecap="round"
    />`,
    ...marks,
    ...placed.map(({ label: { id }, lines: [text = ''], anchor, x, y }) => {
      const look = id.startsWith('vote ')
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
        ${look}
        >${text}</text
      >`;
    }),
  ];
}

/** In the pixels of a screen. */
const boxAround = ({ x, y }: Point, radius: number): Box => ({
  ...{ x: (x - radius) / 2, y: (y - radius) / 2 },
  ...{ w: radius, h: radius },
});

const mercator = (lat: number): number => Math.log(Math.tan(Math.PI / 4 + (lat * Math.PI) / 360)) / (2 * Math.PI);
const latitudeOf = (y: number): number => (Math.atan(Math.exp(y * 2 * Math.PI)) * 360) / Math.PI - 90;

/** A part of the world by Mercator's projection, with room around what has to be seen. */
class View {
  readonly #scale: number;
  readonly #middle: Point;

  /** @param aroundM of the centre, which is seen too */
  constructor(centre: Position, seen: readonly Position[], aroundM: number) {
    const x = (lon: number): number => (centre.lon + wrapLongitude(lon - centre.lon)) / 360;
    const spread = aroundM / EARTH_M / Math.cos((centre.lat * Math.PI) / 180);
    const xs = [x(centre.lon) - spread, x(centre.lon) + spread, ...seen.map(({ lon }) => x(lon))];
    const ys = [mercator(centre.lat) - spread, mercator(centre.lat) + spread, ...seen.map(({ lat }) => mercator(lat))];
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

  place({ lat, lon }: Position): Point {
    const from = this.#middle.x * 360;
    return {
      x: MAP_SIZE.width / 2 + (wrapLongitude(lon - from) / 360) * this.#scale,
      y: MAP_SIZE.height / 2 - (mercator(lat) - this.#middle.y) * this.#scale,
    };
  }

  shows(position: Position): boolean {
    const { x, y } = this.place(position);
    return x > 20 && y > 20 && x < MAP_SIZE.width - 20 && y < MAP_SIZE.height - 20;
  }

  lengthOf(metres: number, lat: number): number {
    return (metres / EARTH_M / Math.cos((lat * Math.PI) / 180)) * this.#scale;
  }
}
