import type { ChannelConfiguration } from '../../../control/notifications/channels/configuration.ts';
import { loadNodemailer } from '../../../platform/sending/mail/mail-sender.ts';
import { loadUndici } from '../../../platform/sending/web/load-undici.ts';
import { loadMqtt } from '../sirens/broker-session.ts';
import { loadWebPush } from './push.ts';

/** Returns the loaders of the packages that a channel sends with. A loader may be asynchronous. */
export function packageLoadersOf(configuration: ChannelConfiguration): readonly (() => unknown)[] {
  switch (configuration.kind) {
    case 'email':
      return configuration.oauth ? [loadNodemailer, loadUndici] : [loadNodemailer];
    case 'push':
      return [loadUndici, loadWebPush];
    case 'mqtt':
      return [loadMqtt];
    case 'webhook':
    case 'telegram':
    case 'pushover':
    case 'pagerduty':
    case 'twilio':
    case 'fcm':
      return [loadUndici];
  }
}
