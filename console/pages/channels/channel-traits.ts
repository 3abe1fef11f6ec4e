import type { Channel } from '../../../contracts/api/notifications.ts';
import { isProgramPreset, isSirenChannel } from '../../../contracts/operations/siren-channels.ts';
import { CHANNEL_FORMS } from './channel-forms.ts';

// These mirror `traits` of the channel types in services/notifier/channels, which the API does not expose.

/** Whether the channel sends to a fixed destination instead of the accounts that a route names. */
export const hasFixedRecipients = ({ kind, settings }: Channel): boolean =>
  kind === 'email' ? (settings.recipients ?? 0) > 0 : kind !== 'push';

/** Whether the receiver is a program that tracks alert state. Such channels get no reminders or summaries. */
export const isIntegrationChannel = ({ kind, settings: { preset = 'standard' } }: Channel): boolean =>
  CHANNEL_FORMS[kind].isMachine || isSirenChannel({ kind, preset }) || (kind === 'webhook' && isProgramPreset(preset));
