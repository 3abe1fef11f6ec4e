import { updateQueryParams } from '../app/router.ts';
import { Select, type SelectOption } from './form.tsx';
import { Picker, type PickerFieldProps } from './picker.tsx';
import { useZones, zoneLabelOf, type Zones } from './use-zones.ts';

/** The options of a select for one site or zone. The first, with an empty value, stands for all. */
export function zoneOptionsOf({ all, areas, words }: Zones): readonly SelectOption[] {
  const options = all.map((zone): SelectOption => [zone.id, areas.length === 0 ? zone.name : zoneLabelOf(zone)]);
  return [['', words.all], ...options];
}

/** Filters a list by site or zone, through the `zone` query parameter. Hidden if there are none. */
export function ZoneFilter({ zone }: { readonly zone: string | undefined }) {
  const zones = useZones();
  if (zones.all.length === 0) return null;
  return (
    <Select
      aria-label={zones.words.one}
      value={zone ?? ''}
      options={zoneOptionsOf(zones)}
      onValueChange={(value) => updateQueryParams({ zone: value, pages: undefined })}
    />
  );
}

interface ZonePickerProps extends Omit<PickerFieldProps, 'label'> {
  readonly zones: Zones;
}

/** Chooses the ids of sites and zones. Hidden if there is nothing to choose or remove. */
export function ZonePicker({ zones: { all, words }, ...props }: ZonePickerProps) {
  if (all.length + props.values.length === 0) return null;
  const options = all.map((zone) => ({ value: zone.id, label: zoneLabelOf(zone) }));
  return <Picker {...props} label={words.many} options={options} />;
}
