import { useState } from 'preact/hooks';
import { z } from 'zod';
import type { Device } from '../../../contracts/api/devices.ts';
import { ask } from '../../api/api.ts';
import { now } from '../../api/clock.ts';
import { tell } from '../../app/toast.tsx';
import { formatDay } from '../../format/times.ts';
import { Dialog } from '../../components/dialog.tsx';
import { Icon } from '../../components/icon.tsx';
import { reader, texts } from '../../i18n/texts.ts';

type Key = Device['api_keys'][number];
type Standing = 'signs' | 'notYet' | 'expired' | 'revoked';

interface KeyRowProps {
  readonly item: Key;
  /** What one does that holds. */
  readonly holding: string;
  /** Where it is in the API; undefined for who may not revoke it. */
  readonly path: string | undefined;
  readonly reload: () => void;
}

/** A key of either kind, since or until when it holds, and the end of it. */
export function KeyRow({ item, holding, path, reload }: KeyRowProps) {
  const t = texts.value.device;
  const [isEnding, setEnding] = useState(false);
  const standing = standingOf(item, now.value);
  const day = (at: string): string => formatDay(Date.parse(at), reader.value, now.value);
  const end = item.revoked_at ?? item.not_after;
  const holds = standing === 'signs' || standing === 'notYet';
  const revoke = async (): Promise<void> => {
    await ask(z.unknown(), path ?? '', { method: 'DELETE' });
    tell(t.keyRevoked(item.id));
    reload();
  };
  return (
    <li class="row">
      <Icon name={standing === 'signs' ? 'check' : 'disabled'} />
      <div>
        <h3 class={standing === 'signs' ? undefined : 'soft'}>
          <code>{item.id}</code> {standing === 'signs' ? holding : t[standing]}
        </h3>
        <p>{standing === 'signs' && end !== null ? t.until(day(end)) : t.since(day(item.created_at))}</p>
      </div>
      {holds && path !== undefined ? (
        <button class="link act" aria-label={`${t.revoke} ${item.id}`} onClick={() => setEnding(true)}>
          {t.revoke}
        </button>
      ) : (
        <span class="aside">{standing === 'signs' || end === null ? '' : day(end)}</span>
      )}
      {isEnding && (
        <Dialog
          title={t.revokeTitle(item.id)}
          hint={t.revokeHint}
          action={t.revoke}
          run={revoke}
          closed={() => setEnding(false)}
        />
      )}
    </li>
  );
}

/** The newest first. */
export const byAge = (a: Key, b: Key): number => Date.parse(b.created_at) - Date.parse(a.created_at);

function standingOf({ not_before: from, not_after: to, revoked_at: revoked }: Key, nowMs: number): Standing {
  const isPast = (at: string | null): boolean => at !== null && Date.parse(at) <= nowMs;
  if (isPast(revoked)) return 'revoked';
  if (isPast(to)) return 'expired';
  return from === null || isPast(from) ? 'signs' : 'notYet';
}
