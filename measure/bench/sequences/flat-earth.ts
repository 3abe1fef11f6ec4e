/** The benchmarks' own geometry, so that their samples do not change with the product's. */
import type { Position } from '../../../core/geo/position.ts';

export type OffsetKm = readonly [east: number, north: number];

const KM_PER_DEGREE = 111.2;
/** No P wave in the crust or upper mantle is faster. */
const FASTEST_WAVE_KM_S = 8.2;

const cosineOf = (degrees: number): number => Math.cos((degrees * Math.PI) / 180);

export const apartKm = (a: Position, b: Position): number =>
  KM_PER_DEGREE * Math.hypot(a.lat - b.lat, (a.lon - b.lon) * cosineOf((a.lat + b.lat) / 2));

export const earliestArrivalS = (epicentre: Position, place: Position): number =>
  apartKm(epicentre, place) / FASTEST_WAVE_KM_S;

export function offsetFrom({ lat, lon }: Position, [east, north]: OffsetKm): Position {
  return { lat: lat + north / KM_PER_DEGREE, lon: lon + east / (KM_PER_DEGREE * cosineOf(lat)) };
}
