import type { CoverageCell } from '../../../core/detection/quorum/coverage-map.ts';
import type { Position } from '../../../core/geo/position.ts';
import type { DatabaseStore } from '../../stores.ts';

export interface CellGrid {
  /** Cell width and height in degrees. */
  readonly size: readonly [number, number];
  readonly cells: readonly CoverageCell[];
  readonly inZones?: true;
}

interface Extent {
  readonly west: number | null;
  readonly south: number;
  readonly east: number;
  readonly north: number;
}

const GRID_COLUMNS = 40;
const REACH_GRID_COLUMNS = 64;
const KM_PER_DEGREE = 111.195;
const RADIANS = Math.PI / 180;

/** Builds the grid of the area to protect: the caller's zones or, if no zones exist, the area around the devices. */
export async function loadCoverageGrid(
  { database }: DatabaseStore,
  zones: readonly string[] | null,
  aroundM: number,
): Promise<CellGrid> {
  const zoneExtent = await database.query<Extent>(
    `SELECT ST_XMin(e) AS west, ST_YMin(e) AS south, ST_XMax(e) AS east, ST_YMax(e) AS north
     FROM (SELECT ST_Extent(area) AS e FROM zones WHERE $1::text[] IS NULL OR id = ANY($1)) extent`,
    [zones],
  );
  const [zoned] = zoneExtent.rows;
  if (zoned !== undefined && zoned.west !== null) {
    const grid = divide({ ...zoned, west: zoned.west });
    const { rows } = await database.query<{ index: number }>(
      `SELECT index::int - 1 AS index FROM unnest($1::float8[], $2::float8[]) WITH ORDINALITY AS cell (lon, lat, index)
       WHERE EXISTS (SELECT 1 FROM zones z WHERE ($3::text[] IS NULL OR z.id = ANY($3))
                       AND ST_Covers(z.area, ST_SetSRID(ST_MakePoint(lon, lat), 4326)))`,
      [grid.cells.map(({ position }) => position.lon), grid.cells.map(({ position }) => position.lat), zones],
    );
    return { ...grid, inZones: true, cells: rows.flatMap(({ index }) => grid.cells[index] ?? []) };
  }
  if (zones !== null) return { size: [0, 0], cells: [] };
  const deviceExtent = await database.query<Extent>(
    `SELECT ST_XMin(e) AS west, ST_YMin(e) AS south, ST_XMax(e) AS east, ST_YMax(e) AS north
     FROM (SELECT ST_Extent(position::geometry) AS e FROM devices WHERE retired_at IS NULL) extent`,
  );
  const [all] = deviceExtent.rows;
  if (all === undefined || all.west === null) return { size: [0, 0], cells: [] };
  const padding = aroundM / 2000 / KM_PER_DEGREE;
  return divide({
    west: Math.max(-180, all.west - padding),
    south: Math.max(-85, all.south - padding),
    east: Math.min(180, all.east + padding),
    north: Math.min(85, all.north + padding),
  });
}

/**
 * Builds a grid of the area within the radius of any station, plus a margin so that the coverage edge lies inside the
 * grid.
 */
export function gridAroundStations(stations: readonly Position[], withinM: number): CellGrid {
  if (stations.length === 0) return { size: [0, 0], cells: [] };
  const span = (values: readonly number[], padding: number) =>
    [values.reduce((a, b) => Math.min(a, b)) - padding, values.reduce((a, b) => Math.max(a, b)) + padding] as const;
  const reach = withinM / 1000 / KM_PER_DEGREE;
  const [south, north] = span(
    stations.map(({ lat }) => lat),
    reach,
  );
  const widest = Math.cos(Math.min(85, Math.max(-south, north)) * RADIANS);
  const [west, east] = span(
    stations.map(({ lon }) => lon),
    reach / widest,
  );
  const margin = Math.max(east - west, north - south) / REACH_GRID_COLUMNS;
  const extent = {
    west: Math.max(-180, west - margin),
    south: Math.max(-85, south - margin),
    east: Math.min(180, east + margin),
    north: Math.min(85, north + margin),
  };
  return divide(extent, REACH_GRID_COLUMNS);
}

function divide({ west, south, east, north }: Extent & { readonly west: number }, across = GRID_COLUMNS): CellGrid {
  const step = Math.max(east - west, north - south, 0.01) / across;
  const [columns, rows] = [Math.ceil((east - west) / step) || 1, Math.ceil((north - south) / step) || 1];
  const cells = Array.from({ length: columns * rows }, (_, index): CoverageCell => {
    const lon = west + ((index % columns) + 0.5) * step;
    const lat = south + (Math.floor(index / columns) + 0.5) * step;
    return { position: { lat, lon }, km2: (step * KM_PER_DEGREE) ** 2 * Math.cos(lat * RADIANS) };
  });
  return { size: [step, step], cells };
}
