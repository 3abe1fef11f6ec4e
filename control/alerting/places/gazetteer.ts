import { readFileSync } from 'node:fs';
import { distanceM, type Position } from '../../../core/geo/position.ts';
import { SpatialIndex } from '../../../core/geo/spatial-index.ts';

/** A town of the gazetteer that ships: those of GeoNames (CC BY 4.0) with 15,000 people or a region to govern. */
export interface Town {
  readonly id: string;
  readonly name: string;
  readonly position: Position;
  readonly people: number;
}

/** At sea nobody knows a place by a town that is farther. */
const NEAR_M = 200_000;
const CELL_M = 50_000;
/** Most wanted are those next to it: farther ones are looked for when there is none. */
const RADII_M = [25_000, 75_000, NEAR_M];

let index: SpatialIndex<Town> | undefined;

/** Read when somebody first asks: 25,000 lines take 30 ms. */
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

/** The town next to a position, such as that where an earthquake began; undefined at sea, far from all. */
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

/** Towns within a radius of any of the positions, those with the most people first. */
export function findTownsAround(positions: Iterable<Position>, radiusM: number): readonly Town[] {
  const towns = new Set<Town>();
  for (const position of positions) for (const town of openIndex().within(position, radiusM)) towns.add(town);
  return [...towns].sort((a, b) => b.people - a.people || a.id.localeCompare(b.id));
}
