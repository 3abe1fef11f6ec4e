import { Picker } from '../../components/picker.tsx';
import { useZones } from '../../components/use-zones.ts';

interface AreaPickerProps {
  readonly label: string;
  /** The JSON editor can put anything into the draft. */
  readonly value: unknown;
  readonly error: string | undefined;
  readonly set: (id: string | undefined) => void;
}

/** Chooses the zone of a geofence. Sites are left out, because they have no area. */
export function AreaPicker({ value, set, ...props }: AreaPickerProps) {
  const { areas } = useZones();
  return (
    <Picker
      {...props}
      max={1}
      options={areas.map(({ id, name }) => ({ value: id, label: name }))}
      values={typeof value === 'string' && value !== '' ? [value] : []}
      onChange={([id]) => set(id)}
    />
  );
}
