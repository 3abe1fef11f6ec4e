import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import type { Geometry } from 'geojson';
import { GeoJSONVT } from '@maplibre/geojson-vt';
import { fromGeojsonVt } from '@maplibre/vt-pbf';
import { merge, mesh } from 'topojson-client';
import type { GeometryCollection, MultiPolygon, Polygon, Topology } from 'topojson-specification';
import type { Plugin } from 'vite';
import { EXTENT, MOST_ZOOM, type WorldLayer } from '../map/world.ts';
import { unwrapLines, unwrapPolygons } from './antimeridian.ts';
import { simplifyArcs } from './simplify-arcs.ts';

/** Of Natural Earth, at 1:10,000,000. */
type World = Topology<{ countries: GeometryCollection }>;

/** In degrees: about a pixel where it is looked at most closely. */
const TOLERANCE = 0.002;
/** A quarter of a pixel, in the units of a tile. */
const TILE_TOLERANCE = 4;
/** Lines go on beyond the edge of a tile, or their ends would be seen. */
const BUFFER = 64;

/** The map that ships with the console, as vector tiles: a browser loads the few that it shows. */
export function worldFiles(): Plugin {
  return {
    name: 'world-files',
    async generateBundle() {
      const layers = Object.entries(await readLayers()).map(([name, geometry]) => {
        const options = { maxZoom: MOST_ZOOM, extent: EXTENT, tolerance: TILE_TOLERANCE, buffer: BUFFER };
        return { name, index: new GeoJSONVT({ type: 'Feature', properties: {}, geometry }, options) };
      });
      for (let z = 0; z <= MOST_ZOOM; z++) {
        for (let x = 0; x < 2 ** z; x++) {
          for (let y = 0; y < 2 ** z; y++) {
            const tile = Object.fromEntries(
              layers.flatMap(({ name, index }) => {
                const found = index.getTile(z, x, y);
                return found === null || found.features.length === 0 ? [] : [[name, found]];
              }),
            );
            // One of the open sea is empty.
            const source = fromGeojsonVt(tile, { version: 2, extent: EXTENT });
            this.emitFile({ type: 'asset', fileName: `map/${z}/${x}/${y}.pbf`, source });
          }
        }
      }
    },
  };
}

export async function readLayers() {
  const path = createRequire(import.meta.url).resolve('world-atlas/countries-10m.json');
  const world = simplifyArcs(JSON.parse(await readFile(path, 'utf8')) as World, TOLERANCE);
  const { countries } = world.objects;
  return {
    land: unwrapPolygons(merge(world, countries.geometries as (Polygon | MultiPolygon)[])),
    coast: unwrapLines(mesh(world, countries, (a, b) => a === b)),
    border: unwrapLines(mesh(world, countries, (a, b) => a !== b)),
  } satisfies Record<WorldLayer, Geometry>;
}
