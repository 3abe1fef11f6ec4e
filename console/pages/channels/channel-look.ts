import type { Channel } from '../../../contracts/api/notifications.ts';
import type { IconName } from '../../components/icon.tsx';
import { CHANNEL_FORMS, PRESET_NAMES, translate } from './channel-forms.ts';

const PRESET_ICONS: Readonly<Record<string, IconName>> = {
  ntfy: 'ntfy',
  slack: 'hash',
  discord: 'hash',
  teams: 'hash',
};

/** What people call a channel's type. A webhook goes by the app that it sends to. */
export function channelLookOf({ kind, settings: { preset, call } }: Pick<Channel, 'kind' | 'settings'>): {
  readonly name: string;
  readonly icon: IconName;
} {
  const { name, icon } = CHANNEL_FORMS[kind];
  if (call === true) return { name: translate({ en: 'Twilio call', es: 'Llamada de Twilio' }), icon };
  if (preset === undefined || preset === 'standard') return { name: translate(name).split(',')[0] ?? '', icon };
  return { name: translate(PRESET_NAMES[preset]), icon: PRESET_ICONS[preset] ?? icon };
}
