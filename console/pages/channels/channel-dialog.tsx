import { useState } from 'preact/hooks';
import {
  channelSchema,
  newChannelReplySchema,
  type Channel,
  type ChannelKind,
} from '../../../contracts/api/notifications.ts';
import { ask } from '../../api/api.ts';
import { Dialog } from '../../pieces/dialog.tsx';
import { Switch } from '../../pieces/switch.tsx';
import { texts } from '../../texts/texts.ts';
import { EmailFields, PushFields, WebhookFields } from './channel-fields.tsx';
import { readChannel } from './read-channel.ts';
import { hasGlobalRole } from '../../api/permissions.ts';

interface DialogProps {
  /** Null for a new one. */
  readonly channel: Channel | null;
  /** @param secret by which the receiver of a new one checks what it gets, told once */
  readonly saved: (secret: string | null) => void;
  readonly closed: () => void;
}

const KINDS: readonly ChannelKind[] = ['email', 'webhook', 'push'];

export function ChannelDialog({ channel, saved, closed }: DialogProps) {
  const t = texts.value.channels;
  const [kind, setKind] = useState<ChannelKind>(channel?.kind ?? 'email');
  const save = async (body: object): Promise<void> => {
    if (channel === null) {
      saved((await ask(newChannelReplySchema, '/v1/channels', { method: 'POST', body })).secret);
      return;
    }
    await ask(channelSchema, `/v1/channels/${encodeURIComponent(channel.id)}`, { method: 'PATCH', body });
    saved(null);
  };
  const Fields = { email: EmailFields, webhook: WebhookFields, push: PushFields }[kind];
  return (
    <Dialog
      title={channel?.name ?? t.add}
      action={t.save}
      run={(given) => save(readChannel(given, kind, channel === null))}
      other={
        channel === null
          ? undefined
          : {
              text: channel.disabled ? t.switchOn : t.switchOff,
              run: () => save({ disabled: !channel.disabled }),
            }
      }
      closed={closed}
    >
      {channel === null && (
        <Switch
          label={t.heading}
          value={kind}
          choices={KINDS.filter((value) => value !== 'push' || hasGlobalRole('admin')).map((value) => ({
            value,
            text: t.kinds[value],
          }))}
          choose={setKind}
        />
      )}
      <label class="field">
        {t.name}{' '}
        <input class="input" name="name" required maxLength={100} defaultValue={channel?.name ?? t.kinds[kind]} />
      </label>
      <Fields settings={channel?.settings} />
      {channel?.needs_review === true && (
        <label>
          <input type="checkbox" name="reviewed" /> {t.confirm}
        </label>
      )}
    </Dialog>
  );
}
