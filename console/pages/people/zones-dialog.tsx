import { useState } from 'preact/hooks';
import type { Account } from '../../../contracts/api/sessions.ts';
import { zonesSchema } from '../../../contracts/api/zones-and-rules.ts';
import { callApi } from '../../api/api.ts';
import { useResource } from '../../api/use-resource.ts';
import { Dialog } from '../../components/dialog.tsx';
import { texts } from '../../i18n/texts.ts';
import { hasGlobalRole } from '../../api/permissions.ts';

interface ZonesDialogProps {
  readonly account: Account;
  /** Receives the selected zone ids; null for all zones. */
  readonly change: (zones: readonly string[] | null) => void;
  readonly closed: () => void;
}

/** Selects the zones that an account can access. */
export function AccountZonesDialog({ account, change, closed }: ZonesDialogProps) {
  const t = texts.value.people;
  const zones = useResource('zones', (signal) => callApi(zonesSchema, '/v1/zones?limit=1000', { signal }));
  const [chosen, setChosen] = useState(account.zones?.map(({ id }) => id) ?? null);
  const toggle = (id: string): void => {
    const known = chosen ?? [];
    setChosen(known.includes(id) ? known.filter((each) => each !== id) : [...known, id]);
  };
  return (
    <Dialog title={t.zonesOf(account.name)} submitLabel={t.save} onSubmit={() => change(chosen)} closed={closed}>
      <div class="zones">
        {hasGlobalRole('admin') && (
          <label>
            <input type="checkbox" checked={chosen === null} onChange={() => setChosen(chosen === null ? [] : null)} />
            {t.everywhere}
          </label>
        )}
        {zones.data.value?.items.map(({ id, name }) => (
          <label key={id}>
            <input type="checkbox" checked={chosen?.includes(id) === true} onChange={() => toggle(id)} />
            {name}
          </label>
        ))}
      </div>
    </Dialog>
  );
}
