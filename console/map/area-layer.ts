import type { FeatureCollection } from 'geojson';
import type { ExpressionSpecification, FilterSpecification, GeoJSONSource, Map as MapLibre } from 'maplibre-gl';
import { resolveColour } from '../app/theme.ts';

/**
 * Draws polygons above the land and below all labels. Each has a `shade` (opacity, 0 to 1) and uses the accent colour
 * if `isAccent`. Lines are always drawn.
 */
export class PolygonLayer {
  readonly #map: MapLibre;
  readonly #outlined: boolean;
  #data: FeatureCollection = { type: 'FeatureCollection', features: [] };

  constructor(map: MapLibre, { outlined }: { readonly outlined: boolean }) {
    this.#map = map;
    this.#outlined = outlined;
    map.once('style.load', () => this.#add());
  }

  show(data: FeatureCollection): void {
    this.#data = data;
    void this.#map.getSource<GeoJSONSource>('areas')?.setData(data);
  }

  paint(): void {
    if (this.#map.getLayer('areas') === undefined) return;
    this.#map.setPaintProperty('areas', 'fill-color', fillColour());
    this.#map.setPaintProperty('area-lines', 'line-color', resolveColour('accent'));
  }

  #add(): void {
    this.#map.addSource('areas', { type: 'geojson', data: this.#data });
    this.#map.addLayer({
      id: 'areas',
      source: 'areas',
      type: 'fill',
      filter: ['has', 'shade'],
      paint: { 'fill-color': fillColour(), 'fill-opacity': ['get', 'shade'], 'fill-antialias': false },
    });
    const filter: FilterSpecification = this.#outlined || ['!', ['has', 'shade']];
    const paint = { 'line-color': resolveColour('accent'), 'line-width': 2 };
    this.#map.addLayer({ id: 'area-lines', source: 'areas', type: 'line', filter, paint });
  }
}

const fillColour = (): ExpressionSpecification => [
  'case',
  ['has', 'isAccent'],
  resolveColour('accent'),
  resolveColour('text'),
];
