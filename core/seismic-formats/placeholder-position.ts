import type { Position } from '../geo/position.ts';

/** Catalogues and station inventories write 0° N, 0° E for an unknown position. */
export const isPlaceholderPosition = ({ lat, lon }: Position): boolean => lat === 0 && lon === 0;
