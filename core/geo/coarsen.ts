import type { Position } from './position.ts';

/**
 * Snaps a device's position to a 0.1° grid (about 11 km). A fixed grid, unlike random noise, cannot be averaged out over
 * many alerts.
 */
export const coarsenDevicePosition = (position: Position): Position => snap(position, 10);

/** Snaps an epicentre, which is estimated from several devices, to 0.01°. Arrival times move by at most 0.3 s. */
export const coarsenEpicentre = (position: Position): Position => snap(position, 100);

/** Snaps a resident's position to 0.05° (about 5.5 km). Arrival times move by about a second at most. */
export const coarsenResidentPosition = (position: Position): Position => snap(position, 20);

/** Snaps a station's position to the centre of its area on the public page: 0.5° (about 55 km). */
export const coarsenToArea = (position: Position): Position => snap(position, 2);

function snap({ lat, lon }: Position, cellsPerDegree: number): Position {
  const round = (degrees: number): number => Math.round(degrees * cellsPerDegree) / cellsPerDegree;
  return { lat: round(lat), lon: round(lon) };
}
