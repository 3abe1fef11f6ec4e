import { Supercluster, type ClusterFeature } from '@maplibre/geojson-vt';
import type { Feature, Point } from 'geojson';
import type { Map as MapLibre } from 'maplibre-gl';
import type { DeviceState, MapDevice } from '../../contracts/api/devices.ts';
import { resolveColour } from '../app/theme.ts';

type Device = Feature<Point, { readonly state: DeviceState }>;
type Marker = Device | ClusterFeature;

/** Devices within this many pixels are merged into a cluster. */
const CLUSTER_RADIUS_PX = 36;
/** Drawing order: offline and late devices on top of healthy ones, and clusters on top of all. */
const ORDER: readonly DeviceState[] = ['disabled', 'online', 'late', 'silent'];
const TOKENS = [...ORDER, 'land', 'surface'] as const;

/** Draws a large fleet as clusters. It uses its own canvas because MapLibre repaints the whole map on any change. */
export class ClusterLayer {
  readonly #map: MapLibre;
  readonly #canvas = document.createElement('canvas');
  readonly #context = this.#canvas.getContext('2d');
  #colours = readColours();
  #devices: readonly Device[] = [];
  /** Cluster index per zoom level, built on demand: building all levels at once would drop frames. */
  readonly #indexes = new Map<number, Supercluster>();
  #shown: readonly unknown[] = [];

  constructor(map: MapLibre) {
    this.#map = map;
    this.#canvas.className = 'clusters';
    this.#canvas.setAttribute('aria-hidden', 'true');
    map.getCanvas().after(this.#canvas);
  }

  /** @param hidden ids of devices that the overlay draws, such as triggered stations */
  show(devices: readonly MapDevice[], hidden: ReadonlySet<string>): void {
    // Skip re-indexing if the input is unchanged: alerts change more often than the fleet.
    const now = [devices, [...hidden].join()];
    if (now.every((each, index) => each === this.#shown[index])) return;
    this.#shown = now;
    this.#indexes.clear();
    this.#devices = devices.flatMap(({ id, state, position }): Device[] =>
      position === null || hidden.has(id) ? [] : [{ type: 'Feature', properties: { state }, geometry: position }],
    );
  }

  paint(): void {
    this.#colours = readColours();
  }

  draw(): void {
    const context = this.#context;
    if (context === null) return;
    const { clientWidth: width, clientHeight: height } = this.#map.getContainer();
    const ratio = devicePixelRatio;
    // Setting the size also clears the canvas.
    [this.#canvas.width, this.#canvas.height] = [width * ratio, height * ratio];
    if (this.#devices.length === 0) return;
    context.scale(ratio, ratio);
    context.font = `600 11px ${getComputedStyle(document.body).fontFamily}`;
    context.textAlign = 'center';
    context.textBaseline = 'middle';
    const [[west, south], [east, north]] = this.#map.getBounds().toArray();
    const markers = this.#find([west, south, east, north], Math.floor(this.#map.getZoom()));
    for (const marker of markers.sort((a, b) => rankOf(a) - rankOf(b))) {
      const [lon = 0, lat = 0] = marker.geometry.coordinates;
      // The viewport may extend past the antimeridian.
      const { x, y } = this.#map.project([lon < west ? lon + 360 : lon, lat]);
      if ('cluster' in marker.properties) this.#drawCount(context, x, y, marker.properties.point_count);
      else this.#drawDevice(context, x, y, marker.properties.state);
    }
  }

  #find(box: [west: number, south: number, east: number, north: number], zoom: number): Marker[] {
    let index = this.#indexes.get(zoom);
    if (index === undefined) {
      index = new Supercluster({ radius: CLUSTER_RADIUS_PX, minZoom: zoom, maxZoom: zoom });
      index.load([...this.#devices]);
      this.#indexes.set(zoom, index);
    }
    return index.getClusters(box, zoom) as Marker[];
  }

  #drawCount(context: CanvasRenderingContext2D, x: number, y: number, count: number): void {
    this.#drawCircle(context, x, y, 8 + 4 * Math.log10(count), 'online', 'land', 1.5);
    context.fillStyle = this.#colours.surface;
    context.fillText(count < 1000 ? String(count) : `${(count / 1000).toFixed(count < 10_000 ? 1 : 0)}k`, x, y + 0.5);
  }

  /** Canvas equivalent of `drawDevice` in overlay.ts. */
  #drawDevice(context: CanvasRenderingContext2D, x: number, y: number, state: DeviceState): void {
    switch (state) {
      case 'online':
        this.#drawCircle(context, x, y, 4, 'online', 'land', 1.5);
        break;
      case 'late':
        this.#drawCircle(context, x, y, 4.5, 'land', 'late', 2);
        context.beginPath();
        context.arc(x, y, 4.5, -Math.PI / 2, Math.PI / 2);
        context.fillStyle = this.#colours.late;
        context.fill();
        break;
      case 'silent':
        this.#drawCircle(context, x, y, 5, 'land', 'silent', 2);
        break;
      case 'disabled':
        this.#drawCircle(context, x, y, 4.5, 'land', 'disabled', 1.5);
        context.beginPath();
        context.moveTo(x - 3, y + 3);
        context.lineTo(x + 3, y - 3);
        context.stroke();
    }
  }

  #drawCircle(
    context: CanvasRenderingContext2D,
    x: number,
    y: number,
    radius: number,
    fill: Token,
    stroke: Token,
    width: number,
  ): void {
    context.beginPath();
    context.arc(x, y, radius, 0, 2 * Math.PI);
    context.fillStyle = this.#colours[fill];
    context.fill();
    context.lineWidth = width;
    context.strokeStyle = this.#colours[stroke];
    context.stroke();
  }
}

type Token = (typeof TOKENS)[number];

const readColours = (): Readonly<Record<Token, string>> =>
  Object.fromEntries(TOKENS.map((token) => [token, resolveColour(token)])) as Record<Token, string>;

const rankOf = ({ properties }: Marker): number =>
  'cluster' in properties ? ORDER.length : ORDER.indexOf(properties.state);
