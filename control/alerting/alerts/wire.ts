import type { GeoJsonPoint } from '../../../contracts/api/common.ts';
import type { Position } from '../../../core/geo/position.ts';

/** Conversions to the API's JSON formats. */

export const toPoint = ({ lat, lon }: Position): GeoJsonPoint => ({ type: 'Point', coordinates: [lon, lat] });

export const toIsoTimestamp = (ms: number): string => new Date(ms).toISOString();
export const toIsoTimestampOrNull = (ms: number | null): string | null => (ms === null ? null : toIsoTimestamp(ms));

export const optionalTokenName = (name: string | null | undefined) => (name ? { token_name: name } : {});
