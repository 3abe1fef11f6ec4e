import type { SensorSite } from '../../../firmware-sim/ground-motion/shaking.ts';
import { uniformBetweenAt } from '../../../firmware-sim/random.ts';

const SOUTH_WEST = { lat: 47, lon: 19 };
const KM_PER_LAT = 111.2;
const KM_PER_LON = KM_PER_LAT * Math.cos((SOUTH_WEST.lat * Math.PI) / 180);

export type OffsetKm = readonly [east: number, north: number];

export function offsetToPosition([east, north]: OffsetKm): SensorSite['position'] {
  return { lat: SOUTH_WEST.lat + north / KM_PER_LAT, lon: SOUTH_WEST.lon + east / KM_PER_LON };
}

export function offsetsToSites(offsets: readonly OffsetKm[]): readonly SensorSite[] {
  return offsets.map((offset, index) => ({ index, position: offsetToPosition(offset) }));
}

/** A grid whose points are displaced by up to `jitter` steps. */
export function jitteredGrid(columns: number, rows: number, stepKm: number, jitter: number): readonly OffsetKm[] {
  return Array.from({ length: columns * rows }, (_, index) => [
    ((index % columns) + uniformBetweenAt(-jitter, jitter, index, 1)) * stepKm,
    (Math.floor(index / columns) + uniformBetweenAt(-jitter, jitter, index, 2)) * stepKm,
  ]);
}

/** The undisturbed sensors of each network: 7 km apart over an area, 40 km apart along a coast, or none. */
const BACKGROUNDS = {
  dense: jitteredGrid(11, 4, 7, 0.3),
  sparse: jitteredGrid(8, 1, 40, 0.2).map(([east, north]): OffsetKm => [east - 100, north]),
  'two-sensor': [],
} satisfies Record<string, readonly OffsetKm[]>;

export type SensorLayout = keyof typeof BACKGROUNDS;
export const SENSOR_LAYOUTS: readonly SensorLayout[] = ['dense', 'sparse', 'two-sensor'];

/** Sites 0 and 1, which are the ones to disturb, are `apartKm` from each other. */
export function createSitesWithPair(kind: SensorLayout, apartKm: number): readonly SensorSite[] {
  return offsetsToSites([[4, 10], [4 + apartKm, 10], ...BACKGROUNDS[kind]]);
}
