import type { GeoJsonPoint } from '../../../contracts/api/common.ts';
import type { Position } from '../../../core/geo/position.ts';

/** Conversions to the API's JSON formats. */

export const toPoint = ({ lat, lon }: Position): GeoJsonPoint => ({ type: 'Point', coordinates: [lon, lat] });

export const toTimestamp = (ms: number): string => new Date(ms).toISOString();
export const timestampOrNull = (ms: number | null): string | null => (ms === null ? null : toTimestamp(ms));

export const optionalTokenName = (name: string | null | undefined) => (name ? { token_name: name } : {});
