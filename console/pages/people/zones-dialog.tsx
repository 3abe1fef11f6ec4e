import { useState } from 'preact/hooks';
import type { Account } from '../../../contracts/api/sessions.ts';
import { zonesSchema } from '../../../contracts/api/zones-and-rules.ts';
import { useApi } from '../../api/use-api.ts';
import { Dialog } from '../../components/dialog.tsx';
import { Checkbox } from '../../components/form.tsx';
import { texts } from '../../i18n/texts.ts';
import { hasGlobalRole } from '../../api/permissions.ts';

interface ZonesDialogProps {
  readonly account: Account;
  /** Receives the selected zone ids; null for all zones. */
  readonly change: (zones: readonly string[] | null) => void;
  readonly onClose: () => void;
}

/** Selects the zones that an account can access. */
export function AccountZonesDialog({ account, change, onClose }: ZonesDialogProps) {
  const t = texts.value.people;
  const zones = useApi(zonesSchema, '/v1/zones?limit=1000');
  const [chosen, setChosen] = useState(account.zones?.map(({ id }) => id) ?? null);
  const toggle = (id: string): void => {
    const known = chosen ?? [];
    setChosen(known.includes(id) ? known.filter((each) => each !== id) : [...known, id]);
  };
  return (
    <Dialog title={t.zonesOf(account.name)} submitLabel={t.save} onSubmit={() => change(chosen)} onClose={onClose}>
      <div class="zones">
        {hasGlobalRole('admin') && (
          <Checkbox
            label={t.allZones}
            checked={chosen === null}
            onToggle={() => setChosen(chosen === null ? [] : null)}
          />
        )}
        {zones.data.value?.items.map(({ id, name }) => (
          <Checkbox key={id} label={name} checked={chosen?.includes(id) === true} onToggle={() => toggle(id)} />
        ))}
      </div>
    </Dialog>
  );
}
