import type { GeoJsonPoint } from '../../contracts/api/common.ts';
import { distanceM } from '../../core/geo/position.ts';
import { pointToPosition } from '../components/arrivals.ts';
import type { EarthquakeAlert } from '../components/earthquake.ts';
import { intensityAreas } from './intensity-rings.ts';
import { destinationPoint } from './ring.ts';

type Bounds = readonly [west: number, south: number, east: number, north: number];

const MARGIN = 0.15;
const SINGLE_POINT_MARGIN_DEGREES = 0.05;
/** About 200 m, so that the sensors of one street are shown apart. */
const MIN_MARGIN_DEGREES = 0.002;
const MIN_RADIUS_M = 50_000;
/** The view grows in steps of this factor, so that it does not move with every revision of the magnitude. */
const RADIUS_STEP = 1.3;

/** The area of intensity III around an earthquake; undefined for an alert without a position. */
export function earthquakeBounds(
  alert: EarthquakeAlert & { readonly position?: GeoJsonPoint | null },
): Bounds | undefined {
  const discs = intensityAreas(alert.shaking)[0]?.discs ?? [];
  const point = alert.wave?.origin ?? alert.position;
  const centre = alert.shaking?.anchor ?? (point ? pointToPosition(point) : discs[0]?.centre);
  if (centre === undefined) return undefined;
  const reachM = Math.max(MIN_RADIUS_M, ...discs.map((disc) => distanceM(centre, disc.centre) + disc.radiusM));
  const radiusM = MIN_RADIUS_M * RADIUS_STEP ** Math.ceil(Math.log(reachM / MIN_RADIUS_M) / Math.log(RADIUS_STEP));
  const edge = (quarter: number) => destinationPoint(centre, (quarter * Math.PI) / 2, radiusM);
  return [edge(3)[0], Math.max(-85, edge(2)[1]), edge(1)[0], Math.min(85, edge(0)[1])];
}

/** The smallest bounding box around the points, with a margin. It may cross the antimeridian. */
export function boundingBox(points: readonly GeoJsonPoint[]): Bounds | undefined {
  if (points.length === 0) return undefined;
  const lats = points.map(({ coordinates: [, lat] }) => lat);
  const lons = points.map(({ coordinates: [lon] }) => lon).sort((a, b) => a - b);
  // The box excludes the widest longitude gap between neighbouring points.
  let west = lons[0] ?? 0;
  let east = lons.at(-1) ?? 0;
  let widest = west + 360 - east;
  lons.forEach((lon, index) => {
    const next = lons[index + 1];
    if (next === undefined || next - lon <= widest) return;
    widest = next - lon;
    west = next;
    east = lon + 360;
  });
  const south = Math.min(...lats);
  const north = Math.max(...lats);
  const span = Math.max(east - west, north - south);
  const margin = span === 0 ? SINGLE_POINT_MARGIN_DEGREES : Math.max(MIN_MARGIN_DEGREES, span * MARGIN);
  return [west - margin, Math.max(-85, south - margin), east + margin, Math.min(85, north + margin)];
}
