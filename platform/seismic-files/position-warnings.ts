/** Finds implausible station positions in a recording. They are only warnings, because the wrong one is unknown. */
import { distanceM } from '../../core/geo/position.ts';
import type { RecordedStation } from './select-sensor.ts';

type Station = Pick<RecordedStation, 'id' | 'position'>;

/** Wider than the gaps in a regional network. Near 180°, a longitude without its sign is only some hundred kilometres off. */
export const GROUP_GAP_KM = 500;

/** Names one station of each group, smallest group first. Empty if all stations form one group. */
export function describeDistantGroups(stations: readonly Station[]): string[] {
  const groups = groupNeighbours(stations);
  if (groups.length === 1) return [];
  return groups
    .sort((a, b) => a.length - b.length)
    .map(([{ id, position }, ...others]) => {
      const more = others.length === 0 ? '' : ` with ${others.length} more`;
      return `${id} at ${position.lat}, ${position.lon}${more}`;
    });
}

function groupNeighbours(stations: readonly Station[]): [Station, ...Station[]][] {
  const groups: [Station, ...Station[]][] = [];
  const ungrouped = new Set(stations);
  for (const first of ungrouped) {
    ungrouped.delete(first);
    const group: [Station, ...Station[]] = [first];
    // The loop also visits the members that it adds.
    for (const member of group) {
      for (const other of ungrouped) {
        if (distanceM(member.position, other.position) > GROUP_GAP_KM * 1000) continue;
        ungrouped.delete(other);
        group.push(other);
      }
    }
    groups.push(group);
  }
  return groups;
}

/** The ids of the stations that have exactly the coordinates of another. */
export function findSharedPositions(stations: readonly Station[]): string[] {
  const keyOf = ({ position }: Station): string => `${position.lat} ${position.lon}`;
  const counts = new Map<string, number>();
  for (const key of stations.map(keyOf)) counts.set(key, (counts.get(key) ?? 0) + 1);
  return stations.filter((station) => counts.get(keyOf(station)) !== 1).map(({ id }) => id);
}
