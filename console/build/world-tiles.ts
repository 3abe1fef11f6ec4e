import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import type { Geometry } from 'geojson';
import { GeoJSONVT } from '@maplibre/geojson-vt';
import { fromGeojsonVt } from '@maplibre/vt-pbf';
import { merge, mesh } from 'topojson-client';
import type { GeometryCollection, MultiPolygon, Polygon, Topology } from 'topojson-specification';
import type { Plugin } from 'vite';
import { TILE_EXTENT, MAX_TILE_ZOOM, type WorldLayer } from '../map/world.ts';
import { unwrapLines, unwrapPolygons } from './antimeridian.ts';
import { simplifyArcs } from './simplify-arcs.ts';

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
