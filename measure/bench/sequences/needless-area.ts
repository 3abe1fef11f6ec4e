import type { Position } from '../../../core/geo/position.ts';
import { assess, atPoint } from '../../../core/place-warning/assess.ts';
import type { Earthquake } from '../../../core/place-warning/earthquake.ts';
import { apartKm, offsetFrom } from './flat-earth.ts';
import type { Hypocentre } from './shock.ts';

/** A polar grid around the first epicentre. */
const GRID = { fromKm: 10, untilKm: 1500, growth: 1.2, directions: 16 };
const TOLD_FROM = 4;
const NEEDLESS_BELOW = 3;

/**
 * The area that is told IV where an independent model gives under III for every shock.
 *
 * @param alerts the last version of each
 */
export function needlessAreaKm2(shocks: readonly Hypocentre[], alerts: readonly Earthquake[]): number {
  const [centre] = shocks;
  if (centre === undefined) return 0;
  const isNeedless = (place: Position): boolean =>
    shocks.every((shock) => modelledIntensity(shock, place) < NEEDLESS_BELOW) &&
    alerts.some((alert) => assess(alert, atPoint(place)).intensity >= TOLD_FROM);
  let areaKm2 = 0;
  for (let radiusKm = GRID.fromKm; radiusKm < GRID.untilKm; radiusKm *= GRID.growth) {
    const cellKm2 = (Math.PI * radiusKm ** 2 * (GRID.growth - 1 / GRID.growth)) / GRID.directions;
    for (let direction = 0; direction < GRID.directions; direction += 1) {
      const azimuth = (2 * Math.PI * direction) / GRID.directions;
      const place = offsetFrom(centre, [radiusKm * Math.sin(azimuth), radiusKm * Math.cos(azimuth)]);
      if (isNeedless(place)) areaKm2 += cellKm2;
    }
  }
  return Math.round(areaKm2);
}

/** Allen, Wald and Worden (2012), by hypocentral distance. */
function modelledIntensity(shock: Hypocentre, place: Position): number {
  const slantKm = Math.hypot(apartKm(shock, place), shock.depthKm);
  const nearFieldKm = -0.209 + 2.042 * Math.exp(shock.magnitude - 5);
  const farField = 0.078 * Math.log(Math.max(1, slantKm / 50));
  return 2.085 + 1.428 * shock.magnitude - 1.402 * Math.log(Math.hypot(slantKm, nearFieldKm)) + farField;
}
