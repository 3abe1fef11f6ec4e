import { useRef, useState } from 'preact/hooks';
import type { NewSensor } from '../../../../contracts/api/gateways.ts';
import { initialDraft, keyOf, type Draft, type InboxRow } from './drafts.ts';

export type ChangeRows = (rows: readonly Pick<InboxRow, 'key'>[], change: Partial<Draft>) => void;

/**
 * Keeps what the user has entered while the list reloads. A sensor that appears later is added at the end, so that no row
 * moves under the pointer. Once the user has begun, it is also not selected, so that it is not adopted unseen.
 */
export function useRows(sensors: readonly NewSensor[]) {
  const [changes, setChanges] = useState<ReadonlyMap<string, Partial<Draft>>>(new Map());
  const arrivals = useRef(new Map<string, { readonly place: number; readonly isLate: boolean }>()).current;
  const hasBegun = sensors.some((sensor) => changes.has(keyOf(sensor)));
  const rows = sensors
    .map((sensor) => {
      const key = keyOf(sensor);
      const arrival = arrivals.get(key) ?? { place: arrivals.size, isLate: hasBegun };
      arrivals.set(key, arrival);
      const draft = { ...initialDraft(sensor), ...(arrival.isLate && { isSelected: false }), ...changes.get(key) };
      return { key, sensor, draft, place: arrival.place };
    })
    .sort((one, other) => one.place - other.place);
  const change: ChangeRows = (chosen, added) =>
    setChanges(
      (before) => new Map([...before, ...chosen.map(({ key }) => [key, { ...before.get(key), ...added }] as const)]),
    );
  return { rows, change };
}
