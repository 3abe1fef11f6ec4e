import { useState } from 'preact/hooks';
import { hasGlobalRole } from '../api/permissions.ts';
import { siteTexts } from '../i18n/sites.ts';
import { SelectField, type SelectOption } from './form.tsx';
import { SiteDialog } from './site-dialog.tsx';
import { useZones } from './use-zones.ts';
import './site-field.css';

interface SiteFieldProps {
  /** The site's name; empty for none. */
  readonly value: string;
  readonly onChange: (name: string) => void;
  /** What the empty value means, if not that the device has no site. */
  readonly emptyLabel?: string;
}

/** Chooses a device's site by name. A global admin can also create one. */
export function SiteField({ value, onChange, emptyLabel }: SiteFieldProps) {
  const t = siteTexts.value;
  const { sites, resource } = useZones();
  const [initial] = useState(value);
  const [isAdding, setAdding] = useState(false);
  const names = sites.map(({ name }) => name);
  // A device may have a label that is no site, such as a seismic station's id. Saving the form must keep it.
  const isLabel = resource.data.value !== undefined && hasGlobalRole('viewer') && !names.includes(initial);
  const options = [...new Set([...names, initial, value])]
    .filter((name) => name !== '')
    .map((name): SelectOption => [name, isLabel && name === initial ? t.labelOnly(name) : name]);
  const chooseNew = (name: string): void => {
    onChange(name);
    resource.reload();
  };
  return (
    <div class="site-field">
      <SelectField
        label={t.kinds.sites.one}
        name="site"
        value={value}
        options={[['', emptyLabel ?? t.noSite], ...options]}
        onValueChange={onChange}
      />
      {hasGlobalRole('admin') && (
        <button type="button" class="btn" onClick={() => setAdding(true)}>
          {t.add}
        </button>
      )}
      {isAdding && <SiteDialog onSaved={chooseNew} onClose={() => setAdding(false)} />}
    </div>
  );
}
