/** The layers in the base map's tiles; see build/world-tiles.ts. */
export type WorldLayer = 'land' | 'coast' | 'border';

/** The highest zoom level with its own tiles; closer views scale these up. */
export const MAX_TILE_ZOOM = 4;
/** Coordinate units along one edge of a vector tile. */
export const TILE_EXTENT = 8192;
