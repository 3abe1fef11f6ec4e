import { boxContains, distanceToBoxM, type BoundingBox } from './box.ts';
import { distanceM, EARTH_RADIUS_M, type Position } from './position.ts';
import { areaContainsPoint, type ZoneArea } from './zone-area.ts';

const RADIANS = Math.PI / 180;
/** Edges are straight in longitude and latitude. Pieces this short are within about 50 m of a straight line in space. */
const MAX_EDGE_DEGREES = 0.25;
/** Detail below this does not change an intensity. */
const TOLERANCE_M = 500;

type Ring = ZoneArea['coordinates'][number][number];

interface Part {
  readonly box: BoundingBox;
  readonly area: ZoneArea;
  /** Each ring as x, y, z on the unit sphere, which has no antimeridian and no poles. */
  readonly rings: readonly Float64Array[];
}

/** A zone's shape, prepared for distance queries that are accurate to about 500 m. */
export class ZoneOutline {
  readonly #parts: readonly Part[];

  constructor({ type, coordinates }: ZoneArea) {
    this.#parts = coordinates.map((polygon) => {
      const rings = polygon.map(simplify);
      return { box: boundsOf(rings[0] ?? []), area: { type, coordinates: [rings] }, rings: rings.map(toVectors) };
    });
  }

  /** True for a site. */
  get isEmpty(): boolean {
    return this.#parts.length === 0;
  }

  /**
   * Distance to the nearest point of the zone; 0 inside it. May return Infinity instead of a distance above `limitM`.
   */
  distanceM(from: Position, limitM = Infinity): number {
    let nearestM = Infinity;
    for (const { box, area, rings } of this.#parts) {
      if (distanceToBoxM(box, from) > Math.min(limitM, nearestM)) continue;
      if (boxContains(box, from) && areaContainsPoint(area, from)) return 0;
      const point = toVector(from.lon, from.lat);
      for (const ring of rings) nearestM = Math.min(nearestM, distanceToRingM(ring, point));
    }
    return nearestM;
  }

  /** Distance to the farthest corner of the zone's bounding boxes. */
  reachM(from: Position): number {
    let farthestM = 0;
    for (const { box } of this.#parts) {
      for (const lat of [box.south, box.north]) {
        for (const lon of [box.west, box.east]) farthestM = Math.max(farthestM, distanceM(from, { lat, lon }));
      }
    }
    return farthestM;
  }
}

function simplify(ring: Ring): Ring {
  const simplified: Ring = [];
  let last: Position | undefined;
  for (const [index, [lon, lat]] of ring.entries()) {
    // Longitudes -180 and 180 are the same location, but must stay separate vertices.
    const isClose = last && Math.abs(lon - last.lon) < 1 && distanceM(last, { lat, lon }) < TOLERANCE_M;
    if (isClose === true && index < ring.length - 1) continue;
    simplified.push([lon, lat]);
    last = { lat, lon };
  }
  return simplified;
}

function boundsOf(ring: Ring): BoundingBox {
  let [west, south, east, north] = [180, 90, -180, -90];
  for (const [lon, lat] of ring) {
    [west, east] = [Math.min(west, lon), Math.max(east, lon)];
    [south, north] = [Math.min(south, lat), Math.max(north, lat)];
  }
  return { west, south, east, north };
}

function toVector(lon: number, lat: number): readonly [number, number, number] {
  const cosine = Math.cos(lat * RADIANS);
  return [cosine * Math.cos(lon * RADIANS), cosine * Math.sin(lon * RADIANS), Math.sin(lat * RADIANS)];
}

function toVectors(ring: Ring): Float64Array {
  const vectors: number[] = [];
  for (const [index, [lon, lat]] of ring.entries()) {
    const [fromLon, fromLat] = ring[index - 1] ?? [lon, lat];
    const steps = Math.max(1, Math.ceil(Math.hypot(lon - fromLon, lat - fromLat) / MAX_EDGE_DEGREES));
    for (let step = 1; step <= steps; step += 1) {
      vectors.push(...toVector(fromLon + ((lon - fromLon) * step) / steps, fromLat + ((lat - fromLat) * step) / steps));
    }
  }
  return Float64Array.from(vectors);
}

function distanceToRingM(ring: Float64Array, [x, y, z]: readonly [number, number, number]): number {
  let minSquared = Infinity;
  for (let at = 3; at < ring.length; at += 3) {
    const ax = (ring[at - 3] ?? 0) - x;
    const ay = (ring[at - 2] ?? 0) - y;
    const az = (ring[at - 1] ?? 0) - z;
    const dx = (ring[at] ?? 0) - x - ax;
    const dy = (ring[at + 1] ?? 0) - y - ay;
    const dz = (ring[at + 2] ?? 0) - z - az;
    const along = Math.min(1, Math.max(0, -(ax * dx + ay * dy + az * dz) / (dx * dx + dy * dy + dz * dz || 1)));
    minSquared = Math.min(minSquared, (ax + along * dx) ** 2 + (ay + along * dy) ** 2 + (az + along * dz) ** 2);
  }
  return 2 * EARTH_RADIUS_M * Math.asin(Math.min(1, Math.sqrt(minSquared) / 2));
}
