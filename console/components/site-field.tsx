import { useId, useState } from 'preact/hooks';
import { findCaseVariants } from '../../core/text/case-variants.ts';
import { closestWord } from '../../core/text/closest-word.ts';
import { hasGlobalRole } from '../api/permissions.ts';
import { siteTexts } from '../i18n/sites.ts';
import { useDeviceScope } from './fleet-pickers.tsx';
import { TextField } from './form.tsx';
import { Icon } from './icon.tsx';
import { MAX_SITE_NAME_LENGTH, SiteDialog } from './site-dialog.tsx';
import { useZones } from './use-zones.ts';
import './site-field.css';

interface SiteFieldProps {
  /** A site's name or a label, as typed; empty for none. */
  readonly value: string;
  readonly onChange: (name: string) => void;
  /** What the empty value means, if not that the device has no site. */
  readonly emptyLabel?: string;
}

/** Offers the sites, and takes any other text as a label. A global admin can also create a site. */
export function SiteField({ value, onChange, emptyLabel }: SiteFieldProps) {
  const t = siteTexts.value;
  const listId = useId();
  const { sites, resource } = useZones();
  const labels = useDeviceScope().summary?.sites ?? [];
  const [initial] = useState(value);
  const [isAdding, setAdding] = useState(false);
  const typed = value.trim();
  const names = sites.map(({ name }) => name);
  // The device that is being edited does not count as another one.
  const usedByOthers = labels.filter(({ name, devices }) => devices > (name === initial ? 1 : 0));
  const known = [...names, ...usedByOthers.map(({ name }) => name)];
  const [variant] = names.includes(typed) ? [] : findCaseVariants(typed, known);
  const meant = typed === '' || known.includes(typed) ? undefined : closestWord(typed, names);
  const misspelt = meant === undefined ? undefined : t.misspelt(typed, meant);
  const warning = variant === undefined ? misspelt : t.caseDiffers(typed, variant);
  const chooseNew = (name: string): void => {
    onChange(name);
    resource.reload();
  };
  return (
    <div class="site-field">
      <TextField
        label={t.kinds.sites.one}
        name="site"
        list={listId}
        value={value}
        placeholder={emptyLabel ?? t.noSite}
        maxLength={MAX_SITE_NAME_LENGTH}
        autocomplete="off"
        aria-describedby={`${listId}-hint`}
        onValueChange={onChange}
      />
      <datalist id={listId}>
        {names.map((name) => (
          <option key={name} value={name} />
        ))}
      </datalist>
      {hasGlobalRole('admin') && (
        <button type="button" class="btn" onClick={() => setAdding(true)}>
          {t.add}
        </button>
      )}
      <small id={`${listId}-hint`}>{t.fieldHint}</small>
      {warning !== undefined && (
        <p class="notice warning" role="alert">
          <Icon name="moderate" />
          {warning}
        </p>
      )}
      {isAdding && (
        <SiteDialog
          suggestion={names.includes(typed) ? '' : typed}
          onSaved={chooseNew}
          onClose={() => setAdding(false)}
        />
      )}
    </div>
  );
}
