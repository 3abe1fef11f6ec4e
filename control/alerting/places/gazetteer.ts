import { readFileSync } from 'node:fs';
import { distanceM, type Position } from '../../../core/geo/position.ts';
import { SpatialIndex } from '../../../core/geo/spatial-index.ts';

/** A town from the bundled GeoNames extract (CC BY 4.0): population of 15,000 or more, or a regional capital. */
export interface Town {
  readonly id: string;
  readonly name: string;
  readonly position: Position;
  readonly people: number;
}

/** A town farther away than this is no useful reference for an offshore position. */
const MAX_DISTANCE_M = 200_000;
const CELL_M = 50_000;
/** Search radii, widened only if the smaller one finds no town. */
const RADII_M = [25_000, 75_000, MAX_DISTANCE_M];

let index: SpatialIndex<Town> | undefined;

/** Loads the gazetteer on first use; its 25,000 lines take about 30 ms. */
function openIndex(): SpatialIndex<Town> {
  if (index !== undefined) return index;
  const lines = readFileSync(new URL('gazetteer.tsv', import.meta.url), 'utf8')
    .trimEnd()
    .split('\n');
  const towns = lines.map((line): readonly [Position, Town] => {
    const [id = '', name = '', lat, lon, people] = line.split('\t');
    const position = { lat: Number(lat), lon: Number(lon) };
    return [position, { id, name, position, people: Number(people) }];
  });
  index = new SpatialIndex(towns, CELL_M);
  return index;
}

/** Returns the town nearest to a position, or undefined if there is none within 200 km. */
export function findNearestTown(position: Position): Town | undefined {
  for (const radiusM of RADII_M) {
    let nearest: Town | undefined;
    let nearestM = Infinity;
    for (const town of openIndex().within(position, radiusM)) {
      const townM = distanceM(position, town.position);
      if (townM < nearestM) [nearest, nearestM] = [town, townM];
    }
    if (nearest !== undefined) return nearest;
  }
  return undefined;
}

/** Returns the towns within a radius of any of the positions, largest first. */
export function findTownsAround(positions: Iterable<Position>, radiusM: number): readonly Town[] {
  const towns = new Set<Town>();
  for (const position of positions) for (const town of openIndex().within(position, radiusM)) towns.add(town);
  return [...towns].sort((a, b) => b.people - a.people || a.id.localeCompare(b.id));
}
