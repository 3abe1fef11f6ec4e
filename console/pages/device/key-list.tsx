import type { Device } from '../../../contracts/api/devices.ts';
import { now } from '../../api/clock.ts';
import { showToast } from '../../app/toast.tsx';
import { ConfirmButton } from '../../components/dialog.tsx';
import { ListRow } from '../../components/layout.tsx';
import { formatShortDate } from '../../format/times.ts';
import { userLocale, texts } from '../../i18n/texts.ts';

type Key = Device['api_keys'][number];

interface KeyListProps {
  readonly keys: readonly Key[];
  readonly validLabel: string;
  readonly mayChange: boolean;
  readonly revoke: (id: string) => Promise<void>;
  readonly reload: () => void;
}

/** Signing keys or API keys, the newest first. */
export function KeyList({ keys, validLabel, mayChange, revoke, reload }: KeyListProps) {
  const t = texts.value.device;
  const day = (at: string): string => formatShortDate(Date.parse(at), userLocale.value, now.value);
  const toRow = (key: Key) => {
    const status = keyStatus(key, now.value);
    const isValid = status === 'signs';
    const end = key.revoked_at ?? key.not_after;
    return (
      <ListRow
        key={key.id}
        icon={isValid ? 'check' : 'disabled'}
        title={`${key.id} · ${isValid ? validLabel : t[status]}`}
        description={isValid && end !== null ? t.keyExpires(day(end)) : t.keyCreated(day(key.created_at))}
      >
        {mayChange && (isValid || status === 'notYet') ? (
          <ConfirmButton
            class="link act"
            aria-label={`${t.revoke} ${key.id}`}
            label={t.revoke}
            title={t.revokeTitle(key.id)}
            hint={t.revokeHint}
            submitLabel={t.revoke}
            onSubmit={async () => {
              await revoke(key.id);
              showToast(t.keyRevoked(key.id));
              reload();
            }}
          />
        ) : (
          <span class="aside">{!isValid && end !== null && day(end)}</span>
        )}
      </ListRow>
    );
  };
  return <ul>{keys.toSorted((a, b) => Date.parse(b.created_at) - Date.parse(a.created_at)).map(toRow)}</ul>;
}

function keyStatus({ not_before: from, not_after: to, revoked_at: revoked }: Key, nowMs: number) {
  const isPast = (at: string | null): boolean => at !== null && Date.parse(at) <= nowMs;
  if (isPast(revoked)) return 'revoked';
  if (isPast(to)) return 'expired';
  return from === null || isPast(from) ? 'signs' : 'notYet';
}
