import type { Channel } from '../../../contracts/api/notifications.ts';
import { isProgramPreset, isSirenChannel } from '../../../contracts/operations/siren-channels.ts';
import { CHANNEL_FORMS } from './channel-forms.ts';
import { CALL_MUST_WAIT } from '../../../contracts/operations/channel-types/twilio.ts';

// These mirror `traits` of the channel types in services/notifier/channels, which the API does not expose.

/** Whether the channel sends to a fixed destination instead of the accounts that a route names. */
export const hasFixedRecipients = ({ kind, settings }: Channel): boolean =>
  kind === 'email' ? (settings.recipients ?? 0) > 0 : kind !== 'push';

/** Whether the receiver is a program that tracks alert state. Such channels get no reminders or summaries. */
export const isIntegrationChannel = ({ kind, settings: { preset = 'standard' } }: Channel): boolean =>
  CHANNEL_FORMS[kind].isMachine || isSirenChannel({ kind, preset }) || (kind === 'webhook' && isProgramPreset(preset));

export const isPersonalEmail = (channel: Channel): boolean => channel.kind === 'email' && !hasFixedRecipients(channel);

export const isNtfyChannel = ({ settings }: Channel): boolean => settings.preset === 'ntfy';

export const hasAcknowledgeButton = (channel: Channel): boolean =>
  isNtfyChannel(channel) || channel.settings.replies === true;

/** Whether its messages can have a link or button that acknowledges without signing in. */
export const carriesAcknowledgeLink = (channel: Channel): boolean =>
  isPersonalEmail(channel) || hasAcknowledgeButton(channel);

/** Also true after a failed test or a rejected address, which the API's `state` does not count. */
export const isFailingChannel = ({ failing_since: since, disabled, last }: Channel): boolean =>
  since !== null || (!disabled && last !== null && last.failure !== null && last.failure !== CALL_MUST_WAIT);
