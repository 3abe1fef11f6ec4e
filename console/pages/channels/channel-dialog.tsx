import { useState } from 'preact/hooks';
import { channelsApi } from '../../../contracts/api/endpoints/channels.ts';
import type { Channel } from '../../../contracts/api/notifications.ts';
import { WEBHOOK_PRESETS } from '../../../contracts/operations/channel-types/webhook.ts';
import { canCarryHealthNotices, type ChannelType } from '../../../contracts/operations/channels.ts';
import { isProgramPreset, isSirenChannel } from '../../../contracts/operations/siren-channels.ts';
import { callApi } from '../../api/api.ts';
import { hasGlobalRole } from '../../api/permissions.ts';
import type { BodyOf } from '../../api/request.ts';
import { Dialog } from '../../components/dialog.tsx';
import { TextField, SelectField, Checkbox } from '../../components/form.tsx';
import { texts } from '../../i18n/texts.ts';
import { formFieldsOf, parseChannelForm } from './channel-form-values.ts';
import { ChannelFields } from './channel-fields.tsx';
import { CHANNEL_FORMS, translate } from './channel-forms.ts';
import { channelLookOf } from './channel-look.ts';
import { isIntegrationChannel } from './channel-traits.ts';
import { useFieldErrors } from './use-field-errors.ts';

interface DialogProps {
  /** The channel to edit; null to create one. */
  readonly channel: Channel | null;
  /** @param secret the signing secret of a new webhook, which the API returns only once */
  readonly saved: (secret: string | null) => void;
  readonly updated: (channel: Channel) => void;
  readonly onClose: () => void;
}

const KINDS = Object.keys(CHANNEL_FORMS) as ChannelType[];

export function ChannelDialog({ channel, saved, updated, onClose }: DialogProps) {
  const t = texts.value.channels;
  const [kind, setKind] = useState<ChannelType>(channel?.kind ?? 'email');
  const [preset, setPreset] = useState(channel?.settings.preset);
  const { fieldErrors, describe, clear } = useFieldErrors([
    'name',
    ...formFieldsOf(kind, undefined).map(({ name }) => name),
  ]);
  const offersNotices =
    hasGlobalRole('admin') && !channel?.zones && canCarryHealthNotices({ kind, preset, call: channel?.settings.call });
  // Email and push carry the admins' notices unless that is turned off.
  const hasNotices = channel?.health_notices ?? (kind === 'email' || kind === 'push');
  const submit = (form: FormData): Promise<void> => {
    const isNoticesChanged = offersNotices && form.has('health_notices') !== hasNotices;
    return save({
      ...parseChannelForm(form, kind, channel?.settings),
      ...(isNoticesChanged && { health_notices: !hasNotices }),
    });
  };
  const [isDeleting, setDeleting] = useState(false);
  const save = async (body: object): Promise<void> => {
    if (channel === null) {
      // The fields depend on the channel type, and the API validates them.
      const added = await callApi(channelsApi.add, { body: body as BodyOf<typeof channelsApi.add> });
      // Only a program checks the signature.
      saved(isProgramPreset(added.channel.settings.preset) ? added.secret : null);
      return;
    }
    updated(await callApi(channelsApi.update, { params: { id: channel.id }, body }));
  };
  // A siren is switched off with its channel, so it is owed no resolution.
  const isMachine =
    channel !== null && isIntegrationChannel(channel) && !isSirenChannel({ kind, preset: channel.settings.preset });
  if (isDeleting && channel !== null) {
    const remove = async (): Promise<void> => {
      await callApi(channelsApi.remove, { params: { id: channel.id } });
      saved(null);
    };
    return (
      <Dialog
        key="delete"
        title={t.deleteTitle(channel.name)}
        hint={[isMachine && t.deleteMachineHint, t.deleteHint, !channel.owner && t.routesFirst]
          .filter(Boolean)
          .join(' ')}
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
      onSubmit={submit}
      describeError={describe}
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
            translate(CHANNEL_FORMS[value].name),
          ])}
          onValueChange={(value) => {
            setKind(value as ChannelType);
            setPreset(undefined);
            clear();
          }}
        />
      )}
      <TextField
        key={`name ${kind}`}
        label={t.nameLabel}
        name="name"
        required
        maxLength={100}
        defaultValue={channel?.name ?? channelLookOf({ kind, settings: { preset } }).name}
        error={fieldErrors.get('name')}
      />
      <ChannelFields
        key={kind}
        kind={kind}
        settings={channel?.settings}
        errors={fieldErrors}
        onChoose={(name, value) => name === 'preset' && setPreset(WEBHOOK_PRESETS.find((each) => each === value))}
      />
      {offersNotices && (
        <Checkbox key={`notices ${kind}`} label={t.healthNotices} name="health_notices" defaultChecked={hasNotices} />
      )}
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
