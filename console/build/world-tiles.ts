import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { GeoJSONVT } from '@maplibre/geojson-vt';
import { fromGeojsonVt } from '@maplibre/vt-pbf';
import type { Geometry } from 'geojson';
import { merge, mesh } from 'topojson-client';
import type { GeometryCollection, MultiPolygon, Polygon, Topology } from 'topojson-specification';
import type { Plugin } from 'vite';
import { TILE_EXTENT, MAX_TILE_ZOOM, type WorldLayer } from '../map/world.ts';
import { unwrapLines, unwrapPolygons } from './antimeridian.ts';

/** Natural Earth countries at 1:10,000,000. */
type World = Topology<{ countries: GeometryCollection }>;

/** Simplification tolerance in degrees: about one pixel at the closest typical zoom. */
const TOLERANCE = 0.002;
/** Tile simplification tolerance: a quarter of a pixel, in tile units. */
const TILE_TOLERANCE = 4;
/** Tile buffer: lines extend past the tile edge so that their ends are not visible. */
const BUFFER = 64;

/** Emits the base map as vector tiles, so that a browser loads only the visible area. */
export function worldTilesPlugin(): Plugin {
  return {
    name: 'world-files',
    async generateBundle() {
      const layers = Object.entries(await readWorldLayers()).map(([name, geometry]) => {
        const options = { maxZoom: MAX_TILE_ZOOM, extent: TILE_EXTENT, tolerance: TILE_TOLERANCE, buffer: BUFFER };
        return { name, index: new GeoJSONVT({ type: 'Feature', properties: {}, geometry }, options) };
      });
      for (let z = 0; z <= MAX_TILE_ZOOM; z++) {
        for (let x = 0; x < 2 ** z; x++) {
          for (let y = 0; y < 2 ** z; y++) {
            const tile = Object.fromEntries(
              layers.flatMap(({ name, index }) => {
                const found = index.getTile(z, x, y);
                return found === null || found.features.length === 0 ? [] : [[name, found]];
              }),
            );
            // Open-sea tiles are emitted too, with no features.
            const source = fromGeojsonVt(tile, { version: 2, extent: TILE_EXTENT });
            this.emitFile({ type: 'asset', fileName: `map/${z}/${x}/${y}.pbf`, source });
          }
        }
      }
    },
  };
}

export async function readWorldLayers() {
  const path = createRequire(import.meta.url).resolve('world-atlas/countries-10m.json');
  const world = simplifyArcs(JSON.parse(await readFile(path, 'utf8')) as World, TOLERANCE);
  const { countries } = world.objects;
  return {
    land: unwrapPolygons(merge(world, countries.geometries as (Polygon | MultiPolygon)[])),
    coast: unwrapLines(mesh(world, countries, (a, b) => a === b)),
    border: unwrapLines(mesh(world, countries, (a, b) => a !== b)),
  } satisfies Record<WorldLayer, Geometry>;
}

type Position = readonly [number, number];

/**
 * Simplifies a topology's arcs. Countries share arcs, so each border remains a single line.
 * @param tolerance maximum deviation in degrees
 */
function simplifyArcs<Objects extends Topology['objects']>(
  { transform, ...topology }: Topology<Objects>,
  tolerance: number,
): Topology<Objects> {
  const { scale, translate } = transform ?? { scale: [1, 1], translate: [0, 0] };
  const arcs = topology.arcs.map((arc) => {
    let x = 0;
    let y = 0;
    const line = arc.map(([dx = 0, dy = 0]): Position => {
      x = transform === undefined ? dx : x + dx;
      y = transform === undefined ? dy : y + dy;
      return [x * scale[0] + translate[0], y * scale[1] + translate[1]];
    });
    return simplify(line, tolerance).map(([lon, lat]) => [round(lon), round(lat)]);
  });
  return { ...topology, arcs };
}

/** Rounds to about 100 m. */
function round(degrees: number): number {
  return Math.round(degrees * 1000) / 1000;
}

/** Douglas-Peucker simplification. A ring keeps at least four points so that it has an area. */
function simplify(line: readonly Position[], tolerance: number): readonly Position[] {
  const [first] = line;
  const last = line.at(-1);
  if (first === undefined || last === undefined || line.length < 4) return line;
  const kept = new Set([0, line.length - 1]);
  const isRing = first[0] === last[0] && first[1] === last[1];
  if (isRing) for (const share of [1, 2]) kept.add(Math.floor((share * line.length) / 3));
  const anchors = [...kept].sort((a, b) => a - b);
  const segments = anchors.slice(1).map((end, index) => [anchors[index] ?? 0, end] as const);
  for (let segment = segments.pop(); segment !== undefined; segment = segments.pop()) {
    const [from, to] = segment;
    let farthest = 0;
    let at = 0;
    for (let index = from + 1; index < to; index++) {
      const off = distance(line[index] ?? first, line[from] ?? first, line[to] ?? last);
      if (off > farthest) [farthest, at] = [off, index];
    }
    if (farthest <= tolerance) continue;
    kept.add(at);
    segments.push([from, at], [at, to]);
  }
  return line.filter((_, index) => kept.has(index));
}

function distance([x, y]: Position, [ax, ay]: Position, [bx, by]: Position): number {
  const [dx, dy] = [bx - ax, by - ay];
  const length = dx * dx + dy * dy;
  const share = length === 0 ? 0 : Math.max(0, Math.min(1, ((x - ax) * dx + (y - ay) * dy) / length));
  return Math.hypot(x - ax - share * dx, y - ay - share * dy);
}
