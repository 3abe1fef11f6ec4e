import type { SensorSite } from '../../../firmware-sim/ground-motion/shaking.ts';
import { uniformBetweenAt } from '../../../firmware-sim/random.ts';
import { offsetFrom, type OffsetKm } from '../sequences/flat-earth.ts';

const SOUTH_WEST = { lat: 47, lon: 19 };

export const offsetToPosition = (offset: OffsetKm): SensorSite['position'] => offsetFrom(SOUTH_WEST, offset);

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
