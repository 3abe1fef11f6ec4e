import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { feature } from 'topojson-client';
import type { GeometryCollection, Topology } from 'topojson-specification';

/** West, south, east, north, in degrees. */
type Bounds = readonly [west: number, south: number, east: number, north: number];
type Ring = readonly (readonly [lon: number, lat: number])[];
interface Land {
  readonly ring: Ring;
  readonly bounds: Bounds;
}

let cached: readonly Land[] | undefined;

/** Land polygons from Natural Earth at 1:50,000,000, loaded on first use. */
function loadLand(): readonly Land[] {
  if (cached !== undefined) return cached;
  const file = createRequire(import.meta.url).resolve('world-atlas/land-50m.json');
  const world = JSON.parse(readFileSync(file, 'utf8')) as Topology<{ land: GeometryCollection }>;
  const shapes = feature(world, world.objects.land).features;
  const rings = shapes.flatMap(({ geometry }) =>
    geometry.type === 'MultiPolygon' ? (geometry.coordinates.flat() as unknown as Ring[]) : [],
  );
  cached = rings.map((ring) => ({ ring, bounds: boundsOf(ring) }));
  return cached;
}

function boundsOf(ring: Ring): Bounds {
  const bounds: [number, number, number, number] = [Infinity, Infinity, -Infinity, -Infinity];
  for (const [lon, lat] of ring) {
    bounds[0] = Math.min(bounds[0], lon);
    bounds[1] = Math.min(bounds[1], lat);
    bounds[2] = Math.max(bounds[2], lon);
    bounds[3] = Math.max(bounds[3], lat);
  }
  return bounds;
}

/** Land polygons clipped to `bounds`, which may extend past the antimeridian. */
export function landPolygonsWithin(bounds: Bounds): readonly Ring[] {
  const [west, south, east, north] = bounds;
  const offsets = [-360, 0, 360].filter((offset) => west < 180 + offset && east > -180 + offset);
  return offsets.flatMap((offset) =>
    loadLand().flatMap(({ ring, bounds: [left, bottom, right, top] }) => {
      if (left + offset > east || right + offset < west || bottom > north || top < south) return [];
      const moved = offset === 0 ? ring : ring.map(([lon, lat]) => [lon + offset, lat] as const);
      const clipped = clip(moved, bounds);
      return clipped.length < 3 ? [] : [clipped];
    }),
  );
}

/** Sutherland-Hodgman polygon clipping. */
function clip(ring: Ring, bounds: Bounds): Ring {
  return bounds.reduce<Ring>((left, edge, side) => {
    const axis = side % 2;
    const sign = side < 2 ? 1 : -1;
    const inside = (point: Ring[number]): number => sign * ((point[axis] ?? 0) - edge);
    return left.flatMap((point, index) => {
      const before = left.at(index - 1) ?? point;
      const [from, to] = [inside(before), inside(point)];
      if (from < 0 === to < 0) return to < 0 ? [] : [point];
      const share = from / (from - to);
      const crossing = [
        before[0] + share * (point[0] - before[0]),
        before[1] + share * (point[1] - before[1]),
      ] as const;
      return to < 0 ? [crossing] : [crossing, point];
    });
  }, ring);
}
