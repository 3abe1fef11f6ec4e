import { z } from 'zod';
import { useState } from 'preact/hooks';
import { channelSchema, newChannelReplySchema, type Channel } from '../../../contracts/api/notifications.ts';
import type { ChannelType } from '../../../contracts/operations/channels.ts';
import { callApi } from '../../api/api.ts';
import { Dialog } from '../../components/dialog.tsx';
import { TextField, SelectField, Checkbox } from '../../components/form.tsx';
import { texts } from '../../i18n/texts.ts';
import { ChannelFields } from './channel-fields.tsx';
import { isMachineChannel } from './channel-traits.ts';
import { parseChannelForm } from './parse-channel-form.ts';
import { hasGlobalRole } from '../../api/permissions.ts';

interface DialogProps {
  /** The channel to edit; null to create one. */
  readonly channel: Channel | null;
  /** @param secret the signing secret of a new webhook, which the API returns only once */
  readonly saved: (secret: string | null) => void;
  readonly onClose: () => void;
}

const KINDS: readonly ChannelType[] = ['email', 'push', 'telegram', 'pushover', 'pagerduty', 'twilio', 'webhook'];

export function ChannelDialog({ channel, saved, onClose }: DialogProps) {
  const t = texts.value.channels;
  const [kind, setKind] = useState<ChannelType>(channel?.kind ?? 'email');
  const [isDeleting, setDeleting] = useState(false);
  const path = `/v1/channels/${encodeURIComponent(channel?.id ?? '')}`;
  const save = async (body: object): Promise<void> => {
    if (channel === null) {
      saved((await callApi(newChannelReplySchema, '/v1/channels', { method: 'POST', body })).secret);
      return;
    }
    await callApi(channelSchema, path, { method: 'PATCH', body });
    saved(null);
  };
  const isMachine = channel !== null && isMachineChannel(channel);
  if (isDeleting && channel !== null) {
    const remove = async (): Promise<void> => {
      await callApi(z.unknown(), path, { method: 'DELETE' });
      saved(null);
    };
    return (
      <Dialog
        key="delete"
        title={t.deleteTitle(channel.name)}
        hint={isMachine ? `${t.deleteMachineHint} ${t.deleteHint}` : t.deleteHint}
        submitLabel={t.delete}
        onSubmit={remove}
        onClose={onClose}
      />
    );
  }
  return (
    <Dialog
      title={channel?.name ?? t.add}
      submitLabel={t.save}
      onSubmit={(form) => save(parseChannelForm(form, kind, channel?.settings))}
      secondaryAction={
        channel === null
          ? undefined
          : {
              text: channel.disabled ? t.enable : t.disable,
              onSubmit: () => save({ disabled: !channel.disabled }),
            }
      }
      onClose={onClose}
    >
      {channel === null && (
        <SelectField
          label={t.type}
          value={kind}
          options={KINDS.filter((value) => value !== 'push' || hasGlobalRole('admin')).map((value) => [
            value,
            t.kinds[value],
          ])}
          onValueChange={(value) => setKind(value as ChannelType)}
        />
      )}
      <TextField
        key={`name ${kind}`}
        label={t.nameLabel}
        name="name"
        required
        maxLength={100}
        defaultValue={channel?.name ?? t.kinds[kind].split(',')[0]}
      />
      <ChannelFields key={kind} kind={kind} settings={channel?.settings} />
      {channel?.needs_review === true && <Checkbox label={t.confirm} name="reviewed" />}
      {isMachine && <p>{t.disableMachineHint}</p>}
      {channel !== null && (
        <button type="button" class="link delete" onClick={() => setDeleting(true)}>
          {t.delete}
        </button>
      )}
    </Dialog>
  );
}
