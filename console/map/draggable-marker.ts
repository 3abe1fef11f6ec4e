import { Marker, type Map as MapLibre } from 'maplibre-gl';
import { wrapLongitude, type Position } from '../../core/geo/position.ts';

/** Degrees that one arrow key press moves the marker. */
const STEP = 0.1;
const STEPS: Readonly<Record<string, readonly [lon: number, lat: number]>> = {
  ArrowLeft: [-STEP, 0],
  ArrowRight: [STEP, 0],
  ArrowUp: [0, STEP],
  ArrowDown: [0, -STEP],
};

export class DraggableMarker {
  readonly #marker: Marker;

  /** @param onMove called with the new position continuously during a drag */
  constructor(map: MapLibre, at: Position, onMove: (to: Position) => void) {
    const button = document.createElement('button');
    button.type = 'button';
    button.className = 'drag-marker';
    this.#marker = new Marker({ element: button, draggable: true }).setLngLat([at.lon, at.lat]).addTo(map);
    const reportPosition = (): void => {
      const { lng, lat } = this.#marker.getLngLat();
      onMove({ lat: round(lat), lon: round(wrapLongitude(lng)) });
    };
    this.#marker.on('drag', reportPosition);
    button.addEventListener('keydown', (event) => {
      const step = STEPS[event.key];
      if (step === undefined) return;
      event.preventDefault();
      // Otherwise the key would also pan the map.
      event.stopPropagation();
      const { lng, lat } = this.#marker.getLngLat();
      this.#marker.setLngLat([lng + step[0], lat + step[1]]);
      reportPosition();
    });
  }

  show({ lat, lon }: Position, label: string): void {
    const now = this.#marker.getLngLat();
    // Move the marker only if the position differs, so as not to disturb a drag in progress.
    if (round(now.lat) !== lat || round(wrapLongitude(now.lng)) !== lon) this.#marker.setLngLat([lon, lat]);
    this.#marker.getElement().setAttribute('aria-label', label);
  }
}

/** Rounds to about 100 m. */
const round = (degrees: number): number => Math.round(degrees * 1000) / 1000;
