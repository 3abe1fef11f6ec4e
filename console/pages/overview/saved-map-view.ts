import type { MapBounds } from '../../map/map-view.tsx';

/** Storage key of the fleet's last map bounds, so that the map can open before all devices have loaded. */
const STORAGE_KEY = 'telltale-view';

export function readSavedMapView(): MapBounds | undefined {
  const [west, south, east, north] = (localStorage.getItem(STORAGE_KEY) ?? '').split(' ').map(Number);
  if (west === undefined || south === undefined || east === undefined || north === undefined) return undefined;
  return [west, south, east, north].every(Number.isFinite) ? [west, south, east, north] : undefined;
}

export function saveMapView(view: MapBounds | undefined): void {
  if (view !== undefined) localStorage.setItem(STORAGE_KEY, view.join(' '));
}
