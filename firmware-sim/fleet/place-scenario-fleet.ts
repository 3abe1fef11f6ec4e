import { uniformBetweenAt } from '../random.ts';
import type { DevicePlacement } from './create-device.ts';

/** Acapulco, on the coast where the recordings come from. */
const CENTRE = { lat: 16.85, lon: -99.88 } as const;
const HALF_SIDE_KM = 25;
const KM_PER_DEGREE = 111.2;
/** Hash salt that separates this random stream from others with the same seed. */
const LOCATION_SALT = 3;

/**
 * Places devices in a 50 km square, deterministically from the seed and device index.
 * @param sybils indexes of the devices that share one malicious owner; they get separate device ids
 */
export function placeScenarioFleet(
  deviceCount: number,
  seed: number,
  sybils: ReadonlySet<number> = new Set(),
): readonly DevicePlacement[] {
  const kmPerDegreeLon = KM_PER_DEGREE * Math.cos((CENTRE.lat * Math.PI) / 180);
  return Array.from({ length: deviceCount }, (_, index) => {
    const number = String(index + 1).padStart(4, '0');
    const offsetKm = (axis: number) => uniformBetweenAt(-HALF_SIDE_KM, HALF_SIDE_KM, seed, LOCATION_SALT, index, axis);
    return {
      id: sybils.has(index) ? `sim-liar-${number}` : `sim-${number}`,
      site: `sim-site-${number}`,
      owner: sybils.has(index) ? 'sim-liar' : `sim-owner-${number}`,
      lat: roundDegrees(CENTRE.lat + offsetKm(0) / KM_PER_DEGREE),
      lon: roundDegrees(CENTRE.lon + offsetKm(1) / kmPerDegreeLon),
    };
  });
}

/** Rounds to six decimals, about 0.1 m. */
function roundDegrees(degrees: number): number {
  return Math.round(degrees * 1e6) / 1e6;
}
