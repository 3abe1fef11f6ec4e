export const MIN_SHAKING_S = 30;
/** Assumed while the magnitude is unknown. */
const DEFAULT_MAGNITUDE = 7;

/**
 * Until when a place may be shaking, for notifications, the console and the public page. Errs on the long side, because
 * "passed" tells people that they can leave cover: twice the rupture duration, plus half the travel time for scattering
 * and surface waves. Times are Unix milliseconds.
 */
export function shakingEndsMs(originMs: number, arrivalMs: number, magnitude = DEFAULT_MAGNITUDE): number {
  const ruptureS = 10 ** (0.5 * magnitude - 2.3);
  return arrivalMs + (MIN_SHAKING_S + 2 * ruptureS) * 1000 + (arrivalMs - originMs) / 2;
}
