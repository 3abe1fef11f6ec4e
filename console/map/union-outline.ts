import { distanceM, EARTH_RADIUS_M, wrapLongitude, type Position } from '../../core/geo/position.ts';
import { destinationPoint, POINTS } from './ring.ts';

export interface GeoCircle {
  readonly centre: Position;
  readonly radiusM: number;
}

export interface OutlinePoint extends Position {
  /** The disc on whose edge the point lies. */
  readonly disc: GeoCircle;
}

const TURN = 2 * Math.PI;
const RADIANS = Math.PI / 180;

export const covers = (outer: GeoCircle, inner: GeoCircle): boolean =>
  distanceM(outer.centre, inner.centre) + inner.radiusM <= outer.radiusM;

/**
 * The boundary of a union of discs, as closed loops: clockwise around an area, anticlockwise around a hole. Longitudes
 * are continuous across 180°.
 */
export function outlineUnion(all: readonly GeoCircle[]): OutlinePoint[][] {
  const discs: GeoCircle[] = [];
  for (const disc of all.toSorted((a, b) => b.radiusM - a.radiusM))
    if (!discs.some((larger) => covers(larger, disc))) discs.push(disc);
  const arcs = discs.flatMap((disc) => exposedArcs(disc, discs, all[0]?.centre.lon ?? 0));
  const loops: OutlinePoint[][] = [];
  for (let loop = arcs.pop(); loop !== undefined; loop = arcs.pop()) {
    // Each arc ends where another begins.
    for (;;) {
      const end = loop.at(-1);
      const gapsM = [loop, ...arcs].map(([start]) => (start && end ? distanceM(start, end) : 0));
      const next = gapsM.indexOf(Math.min(...gapsM));
      if (next <= 0) break;
      loop.push(...arcs.splice(next - 1, 1).flat());
    }
    loops.push(loop);
  }
  return loops;
}

/** The parts of a disc's edge that lie in no other disc. */
function exposedArcs(disc: GeoCircle, discs: readonly GeoCircle[], nearLon: number): OutlinePoint[][] {
  const centre = { lat: disc.centre.lat, lon: nearLon + wrapLongitude(disc.centre.lon - nearLon) };
  const at = (bearing: number): OutlinePoint => {
    const [lon, lat] = destinationPoint(centre, bearing, disc.radiusM);
    return { lat, lon, disc };
  };
  const others = discs.filter((other) => other !== disc);
  const cuts = others.flatMap((other) => crossings(disc, other)).sort((a, b) => a - b);
  return (cuts.length === 0 ? [0] : cuts).flatMap((from, index, [first = 0]) => {
    const span = (cuts[index + 1] ?? first + TURN) - from;
    if (others.some((other) => distanceM(other.centre, at(from + span / 2)) < other.radiusM)) return [];
    const steps = Math.max(1, Math.ceil((span / TURN) * POINTS));
    return [Array.from({ length: steps + 1 }, (_, step) => at(from + (span * step) / steps))];
  });
}

/** The bearings from a disc's centre, 0 to 2π, at which its edge crosses that of another. */
function crossings({ centre, radiusM }: GeoCircle, other: GeoCircle): number[] {
  const { sin, cos } = Math;
  const [own, apart] = [radiusM / EARTH_RADIUS_M, distanceM(centre, other.centre) / EARTH_RADIUS_M];
  // The spherical law of cosines, which has no solution if the edges do not cross.
  const half = Math.acos((cos(other.radiusM / EARTH_RADIUS_M) - cos(own) * cos(apart)) / (sin(own) * sin(apart)));
  if (Number.isNaN(half)) return [];
  const [from, to, east] = [
    centre.lat * RADIANS,
    other.centre.lat * RADIANS,
    (other.centre.lon - centre.lon) * RADIANS,
  ];
  const bearing = Math.atan2(sin(east) * cos(to), cos(from) * sin(to) - sin(from) * cos(to) * cos(east));
  return [bearing - half, bearing + half].map((angle) => (angle + TURN) % TURN);
}
