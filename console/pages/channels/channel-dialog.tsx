import { useState } from 'preact/hooks';
import { channelsApi } from '../../../contracts/api/endpoints/channels.ts';
import type { Channel } from '../../../contracts/api/notifications.ts';
import type { ChannelType } from '../../../contracts/operations/channels.ts';
import { isRelayPreset, isSirenChannel } from '../../../contracts/operations/siren-channels.ts';
import { callApi } from '../../api/api.ts';
import { hasGlobalRole } from '../../api/permissions.ts';
import type { BodyOf } from '../../api/request.ts';
import { Dialog } from '../../components/dialog.tsx';
import { TextField, SelectField, Checkbox } from '../../components/form.tsx';
import { texts } from '../../i18n/texts.ts';
import { ChannelFields } from './channel-fields.tsx';
import { isIntegrationChannel } from './channel-traits.ts';

type Settings = Channel['settings'];

const NUMBERS = new Set(['port', 'concurrency', 'rate_per_minute', 'retry_s', 'expire_s']);
/**
 * Fields whose stored value the form shows, so emptying one clears it. An empty secret field keeps the stored secret
 * instead.
 */
const CLEARABLE = new Set([
  'user',
  'ca',
  'certificate_sha256',
  'api_url',
  'language',
  'alert_topic',
  'concurrency',
  'rate_per_minute',
]);
const FCM_SWITCHES = ['critical_alerts', 'graded_loudness', 'data_only', 'clock_time'];
const FOLLOWS = 'follows_maintenance';
const OAUTH = 'oauth.';

/**
 * Builds the API request body from the channel form.
 * @param stored the current settings; undefined for a new channel
 */
function parseChannelForm(form: FormData, kind: ChannelType, stored: Settings | undefined): object {
  const entries = [...form].map(([name, value]) => [name, typeof value === 'string' ? value.trim() : ''] as const);
  const fields = entries.flatMap(([name, text]): [string, unknown][] => {
    if (name.startsWith(OAUTH)) return [];
    if (name === 'reviewed') return [['zones', null]];
    if (name === 'to') return [[name, text.split(/[\s,]+/).filter(Boolean)]];
    if (name === 'discovery_prefix') return [[name, text || null]];
    if (text === '') return CLEARABLE.has(name) && stored?.[name as keyof Settings] !== undefined ? [[name, null]] : [];
    // Browsers differ in the line breaks that they submit.
    if (name === 'ca' && text.replaceAll('\r', '') === stored?.ca?.replaceAll('\r', '')) return [];
    return [[name, NUMBERS.has(name) ? Number(text) : text]];
  });
  const oauth = entries.filter(([name, text]) => name.startsWith(OAUTH) && text !== '');
  return {
    ...(stored === undefined && { kind }),
    ...Object.fromEntries(fields),
    ...(kind === 'fcm' && Object.fromEntries(FCM_SWITCHES.map((name) => [name, form.has(name)]))),
    ...((form.has(FOLLOWS) || stored?.[FOLLOWS] === true) && { [FOLLOWS]: form.has(FOLLOWS) }),
    ...readOAuth(Object.fromEntries(oauth.map(([name, text]) => [name.slice(OAUTH.length), text])), stored?.oauth),
  };
}

/** The API replaces `oauth` as a whole, so it is sent only if it was edited. */
function readOAuth(given: Readonly<Record<string, string>>, stored: Settings['oauth']): object {
  if (stored !== undefined && given['token_url'] === undefined) return { oauth: null };
  const shown: Readonly<Record<string, string | undefined>> = stored ?? {};
  const isEdited = Object.keys({ ...given, ...shown }).some((name) => given[name] !== shown[name]);
  return isEdited ? { oauth: given } : {};
}

interface DialogProps {
  /** The channel to edit; null to create one. */
  readonly channel: Channel | null;
  /** @param secret the signing secret of a new webhook, which the API returns only once */
  readonly saved: (secret: string | null) => void;
  readonly onClose: () => void;
}

const KINDS: readonly ChannelType[] = [
  'email',
  'push',
  'telegram',
  'pushover',
  'pagerduty',
  'twilio',
  'fcm',
  'mqtt',
  'webhook',
];

export function ChannelDialog({ channel, saved, onClose }: DialogProps) {
  const t = texts.value.channels;
  const [kind, setKind] = useState<ChannelType>(channel?.kind ?? 'email');
  const [isDeleting, setDeleting] = useState(false);
  const save = async (body: object): Promise<void> => {
    if (channel === null) {
      // The fields depend on the channel type, and the API validates them.
      const added = await callApi(channelsApi.add, { body: body as BodyOf<typeof channelsApi.add> });
      // Requests to a relay are not signed.
      saved(isRelayPreset(added.channel.settings.preset) ? null : added.secret);
      return;
    }
    await callApi(channelsApi.update, { params: { id: channel.id }, body });
    saved(null);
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
