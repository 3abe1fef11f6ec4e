import type { Feature, FeatureCollection } from 'geojson';
import type { CoverageReport, CoverageGrid } from '../../../contracts/api/coverage.ts';

type Cell = CoverageGrid['cells'][number];

/** Fill opacities; keep in sync with the legend in coverage.css. */
const SHADES = { soon: 0.3, late: 0.12, never: 0.3 } as const;

export const isCellCovered = ({ s }: Cell): boolean => s !== null;

/** GeoJSON for the covered cells, their outline, and the uncovered cells within zones. */
export function coverageFeatures({
  coverage,
  cells,
  cell,
  in_zones: inZones,
  soon_s: soonS,
}: CoverageReport): FeatureCollection {
  const covered = coverage.cells.filter(isCellCovered);
  const missed = inZones ? cells.filter((each) => !isCellCovered(each)) : [];
  return {
    type: 'FeatureCollection',
    features: [
      ...covered.map((each) =>
        square(each, coverage.cell, { shade: SHADES[(each.s ?? 0) <= soonS ? 'soon' : 'late'], isAccent: true }),
      ),
      ...missed.map((each) => square(each, cell, { shade: SHADES.never })),
      {
        type: 'Feature',
        properties: {},
        geometry: { type: 'MultiLineString', coordinates: coverageOutline(coverage) },
      },
    ],
  };
}

function square({ lon, lat }: Cell, [width, height]: CoverageGrid['cell'], properties: object): Feature {
  const [west, east, south, north] = [lon - width / 2, lon + width / 2, lat - height / 2, lat + height / 2];
  const ring = [west, east, east, west, west].map((x, index) => [x, index < 2 || index === 4 ? south : north]);
  return { type: 'Feature', properties, geometry: { type: 'Polygon', coordinates: [ring] } };
}

/**
 * The line segments between covered and uncovered cells. No outline is drawn at the grid's boundary, where coverage may
 * continue.
 */
export function coverageOutline({ cells, cell: [width, height] }: Pick<CoverageGrid, 'cells' | 'cell'>): number[][][] {
  const [first] = cells;
  if (first === undefined) return [];
  const keyOf = (lon: number, lat: number): string =>
    `${Math.round((lon - first.lon) / width)} ${Math.round((lat - first.lat) / height)}`;
  const uncovered = new Set(cells.filter((cell) => !isCellCovered(cell)).map(({ lon, lat }) => keyOf(lon, lat)));
  return cells
    .filter(isCellCovered)
    .flatMap(({ lon, lat }) =>
      NEIGHBOURS.filter(([dx, dy]) => uncovered.has(keyOf(lon + dx * width, lat + dy * height))).map(([dx, dy]) =>
        [-1, 1].map((end) => [lon + ((dx + end * dy) * width) / 2, lat + ((dy + end * dx) * height) / 2]),
      ),
    );
}

const NEIGHBOURS = [
  [1, 0],
  [-1, 0],
  [0, 1],
  [0, -1],
] as const;
