import type { Point } from '../../../contracts/api/common.ts';
import type { Position } from '../../../core/geo/position.ts';

/** How the API writes what alerts are made of. */

export const toPoint = ({ lat, lon }: Position): Point => ({ type: 'Point', coordinates: [lon, lat] });

export const toMoment = (ms: number): string => new Date(ms).toISOString();
export const momentOrNull = (ms: number | null): string | null => (ms === null ? null : toMoment(ms));
