import { useState } from 'preact/hooks';
import { hasGlobalRole } from '../../../api/permissions.ts';
import { SiteDialog } from '../../../components/site-dialog.tsx';
import type { Zones } from '../../../components/use-zones.ts';
import { siteTexts } from '../../../i18n/sites.ts';

/** No site's name has a line break. */
const NEW_SITE = '\nnew';
const PROMPT = '\nprompt';

interface SiteSelectProps {
  readonly label: string;
  readonly zones: Zones;
  /** A site's name or a label; empty for none. Without a value, the select shows `label`, and works like a menu. */
  readonly value?: string;
  readonly onChoose: (name: string) => void;
}

/** A global admin can also create a site. */
export function SiteSelect({ label, zones, value = PROMPT, onChoose }: SiteSelectProps) {
  const t = siteTexts.value;
  const [isAdding, setAdding] = useState(false);
  const names = new Set([...zones.sites.map(({ name }) => name), ...(value === '' || value === PROMPT ? [] : [value])]);
  const choose = (select: HTMLSelectElement): void => {
    const chosen = select.value;
    select.value = value;
    if (chosen === NEW_SITE) setAdding(true);
    else if (chosen !== PROMPT) onChoose(chosen);
  };
  const chooseNew = (name: string): void => {
    onChoose(name);
    zones.resource.reload();
  };
  return (
    <>
      <select class="select" aria-label={label} value={value} onChange={(event) => choose(event.currentTarget)}>
        {value === PROMPT && <option value={PROMPT}>{label}</option>}
        <option value="">{t.noSite}</option>
        {[...names].map((name) => (
          <option key={name} value={name}>
            {name}
          </option>
        ))}
        {/* The sign keeps it from being chosen by typing a site's first letter. */}
        {hasGlobalRole('admin') && <option value={NEW_SITE}>+ {t.add}…</option>}
      </select>
      {isAdding && <SiteDialog onSaved={chooseNew} onClose={() => setAdding(false)} />}
    </>
  );
}
