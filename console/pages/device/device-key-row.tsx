import type { Device } from '../../../contracts/api/devices.ts';
import { now } from '../../api/clock.ts';
import { showToast } from '../../app/toast.tsx';
import { formatShortDate } from '../../format/times.ts';
import { ConfirmButton } from '../../components/dialog.tsx';
import { Icon } from '../../components/icon.tsx';
import { userLocale, texts } from '../../i18n/texts.ts';

type Key = Device['api_keys'][number];
type KeyStatus = 'signs' | 'notYet' | 'expired' | 'revoked';

interface KeyRowProps {
  readonly item: Key;
  readonly validLabel: string;
  /** Undefined if the user may not revoke the key. */
  readonly onRevoke: (() => Promise<void>) | undefined;
  readonly reload: () => void;
}

export function DeviceKeyRow({ item, validLabel, onRevoke, reload }: KeyRowProps) {
  const t = texts.value.device;
  const status = keyStatus(item, now.value);
  const day = (at: string): string => formatShortDate(Date.parse(at), userLocale.value, now.value);
  const end = item.revoked_at ?? item.not_after;
  const isRevocable = status === 'signs' || status === 'notYet';
  const revoke = async (): Promise<void> => {
    await onRevoke?.();
    showToast(t.keyRevoked(item.id));
    reload();
  };
  return (
    <li class="row">
      <Icon name={status === 'signs' ? 'check' : 'disabled'} />
      <div>
        <h3 class={status === 'signs' ? undefined : 'soft'}>
          <code>{item.id}</code> {status === 'signs' ? validLabel : t[status]}
        </h3>
        <p>{status === 'signs' && end !== null ? t.keyExpires(day(end)) : t.keyCreated(day(item.created_at))}</p>
      </div>
      {isRevocable && onRevoke !== undefined ? (
        <ConfirmButton
          class="link act"
          aria-label={`${t.revoke} ${item.id}`}
          label={t.revoke}
          title={t.revokeTitle(item.id)}
          hint={t.revokeHint}
          submitLabel={t.revoke}
          onSubmit={revoke}
        />
      ) : (
        <span class="aside">{status === 'signs' || end === null ? '' : day(end)}</span>
      )}
    </li>
  );
}

export const newestKeyFirst = (a: Key, b: Key): number => Date.parse(b.created_at) - Date.parse(a.created_at);

function keyStatus({ not_before: from, not_after: to, revoked_at: revoked }: Key, nowMs: number): KeyStatus {
  const isPast = (at: string | null): boolean => at !== null && Date.parse(at) <= nowMs;
  if (isPast(revoked)) return 'revoked';
  if (isPast(to)) return 'expired';
  return from === null || isPast(from) ? 'signs' : 'notYet';
}
