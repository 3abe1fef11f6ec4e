import type { LayerSpecification, Map as MapLibre, VectorSourceSpecification } from 'maplibre-gl';
import { resolveColour } from '../app/theme.ts';
import { MAX_TILE_ZOOM, type WorldLayer } from './world.ts';

/** The base map: land, coasts and borders from tiles bundled with the console. */

type Paint = readonly [layer: string, property: 'fill-color' | 'line-color' | 'background-color', token: string];
const COLOURS: readonly Paint[] = [
  ['sea', 'background-color', 'sea'],
  ['land', 'fill-color', 'land'],
  ['border', 'line-color', 'border'],
  ['coast', 'line-color', 'coast'],
];

export const worldSource = (): VectorSourceSpecification => ({
  type: 'vector',
  tiles: [`${location.origin}/map/{z}/{x}/{y}.pbf`],
  maxzoom: MAX_TILE_ZOOM,
});

/** The base map's layers in drawing order. */
export function baseLayers(): LayerSpecification[] {
  const of = (layer: WorldLayer) => ({ id: layer, source: 'world', 'source-layer': layer });
  return [
    { id: 'sea', type: 'background', paint: { 'background-color': resolveColour('sea') } },
    // Antialiasing would show seams between adjacent tiles.
    { ...of('land'), type: 'fill', paint: { 'fill-color': resolveColour('land'), 'fill-antialias': false } },
    {
      ...of('border'),
      type: 'line',
      paint: { 'line-color': resolveColour('border'), 'line-width': 1, 'line-dasharray': [4, 3] },
    },
    { ...of('coast'), type: 'line', paint: { 'line-color': resolveColour('coast'), 'line-width': 1 } },
  ];
}

export function applyBaseMapColours(map: MapLibre): void {
  for (const [layer, property, token] of COLOURS) map.setPaintProperty(layer, property, resolveColour(token));
}
