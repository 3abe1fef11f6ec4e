import type { Map as MapLibre, StyleSpecification } from 'maplibre-gl';
import { streetMapOrigins, type StreetMap } from '../../contracts/api/street-map.ts';
import { baseLayers } from './base-map.ts';
import { StreetRequests, type StreetFailure } from './street-requests.ts';

const PREFIX = 'street-';
const SOURCE_TYPES: ReadonlySet<string> = new Set(['vector', 'raster', 'raster-dem', 'geojson']);

/**
 * Draws a street map between the offline map and the console's own layers, and removes it again if it fails.
 * The map's style must have loaded. Returns a function that stops loading.
 */
export function showStreetMap(
  map: MapLibre,
  setting: StreetMap,
  onFailure: (failure: StreetFailure) => void,
): () => void {
  let isStopped = false;
  const stop = (): void => {
    isStopped = true;
    requests.close();
  };
  const fail = (failure: StreetFailure): void => {
    if (isStopped) return;
    stop();
    removeStreetLayers(map);
    onFailure(failure);
  };
  const requests = new StreetRequests(streetMapOrigins(setting), fail);
  map.setTransformRequest((url) => ({
    url: url.startsWith(`${location.origin}/map/`) ? url : requests.toProtocolUrl(url),
  }));
  // Without a listener, MapLibre logs every failed tile. `requests` decides when the map has failed.
  map.on('error', () => undefined);
  loadStyle(setting, requests)
    .then((style) => (isStopped ? undefined : addStyle(map, style, setting.url)))
    .catch(() => fail({}));
  return stop;
}

async function loadStyle(setting: StreetMap, requests: StreetRequests): Promise<StyleSpecification> {
  if (setting.kind === 'style') return (await requests.load(setting.url, 'json')) as StyleSpecification;
  return {
    version: 8,
    sources: { tiles: { type: 'raster', tiles: [setting.url], tileSize: 256, maxzoom: setting.max_zoom } },
    layers: [{ id: 'tiles', type: 'raster', source: 'tiles', paint: { 'raster-fade-duration': 0 } }],
  };
}

/** Merges the style into the map's own, which keeps the layers that pages have added. Throws if it is no style. */
function addStyle(map: MapLibre, { sources, layers, glyphs, sprite }: StyleSpecification, base: string): void {
  const resolve = (url: string): string => new URL(url, base).href.replaceAll('%7B', '{').replaceAll('%7D', '}');
  const offline = new Set(baseLayers().map(({ id }) => id));
  const above = map.getLayersOrder().find((id) => !offline.has(id));
  if (glyphs !== undefined) map.setGlyphs(resolve(glyphs));
  if (typeof sprite === 'string') map.setSprite(resolve(sprite));
  else for (const { id, url } of sprite ?? []) map.addSprite(id, resolve(url));
  for (const [id, source] of Object.entries(sources)) {
    if (!SOURCE_TYPES.has(source.type)) continue;
    const resolved = {
      ...source,
      ...('url' in source && { url: resolve(source.url) }),
      ...('tiles' in source && { tiles: source.tiles.map(resolve) }),
      ...('data' in source && typeof source.data === 'string' && { data: resolve(source.data) }),
    };
    map.addSource(PREFIX + id, resolved);
  }
  for (const layer of layers) {
    const renamed = { ...layer, id: PREFIX + layer.id, ...('source' in layer && { source: PREFIX + layer.source }) };
    map.addLayer(renamed, above);
  }
  if (!map.getLayersOrder().some((id) => id.startsWith(PREFIX))) throw new Error('the style has no usable layer');
}

function removeStreetLayers(map: MapLibre): void {
  for (const id of map.getLayersOrder()) if (id.startsWith(PREFIX)) map.removeLayer(id);
  for (const id of Object.keys(map.getStyle().sources)) if (id.startsWith(PREFIX)) map.removeSource(id);
}
