import { hasGlobalRole } from '../../api/permissions.ts';
import { Checkbox } from '../../components/form.tsx';
import type { Zones } from '../../components/use-zones.ts';
import { ZonePicker } from '../../components/zone-fields.tsx';

interface ZoneAccessFieldProps {
  readonly zones: Zones;
  /** Ids of sites and zones; null for all. */
  readonly value: readonly string[] | null;
  readonly onChange: (value: readonly string[] | null) => void;
}

/** Chooses what an account may see. Only a global admin can grant everything. */
export function ZoneAccessField({ zones, value, onChange }: ZoneAccessFieldProps) {
  return (
    <>
      {hasGlobalRole('admin') && (
        <Checkbox label={zones.words.all} checked={value === null} onToggle={(isAll) => onChange(isAll ? null : [])} />
      )}
      {value !== null && <ZonePicker zones={zones} values={value} onChange={onChange} />}
    </>
  );
}
