import type { ChannelType } from '../../../contracts/operations/channels.ts';
import type { ChannelConfiguration } from '../../../control/notifications/channels/configuration.ts';
import type { StoredChannel } from '../../../control/notifications/channels/stored-channel.ts';
import type { Sent } from '../../../platform/sending/sent.ts';
import type { OutgoingMessage } from '../messages/message.ts';
import { emailChannelType } from './email.ts';
import { fcmChannelType, type FcmContext } from './fcm/fcm.ts';
import { mqttChannelType } from './mqtt.ts';
import { pagerdutyChannelType } from './pagerduty.ts';
import { pushChannelType } from './push.ts';
import { pushoverChannelType } from './pushover.ts';
import { telegramChannelType } from './telegram.ts';
import { twilioChannelType } from './twilio.ts';
import { ratePerMinute, type ChannelTraits, type ChannelTypeDefinition } from './type-definition.ts';
import { webhookChannelType } from './webhook.ts';

export type { ChannelLimits, ChannelRate, ChannelTraits } from './type-definition.ts';

/** What any of the channel types needs in order to send. */
export type ChannelContext = FcmContext;

const TYPES: { readonly [Kind in ChannelType]: ChannelTypeDefinition<Kind, ChannelContext> } = {
  email: emailChannelType,
  webhook: webhookChannelType,
  push: pushChannelType,
  telegram: telegramChannelType,
  pushover: pushoverChannelType,
  pagerduty: pagerdutyChannelType,
  twilio: twilioChannelType,
  mqtt: mqttChannelType,
  fcm: fcmChannelType,
};

export const channelTypeDefinitionOf = <Kind extends ChannelType>(
  kind: Kind,
): ChannelTypeDefinition<Kind, ChannelContext> => TYPES[kind];

/** Sends through channels. Makes one attempt; the coordinator handles retries, ordering and limits. */
export interface ChannelSender {
  send(channel: StoredChannel, message: OutgoingMessage): Promise<Sent>;
  /** Tests the channel without notifying anyone; undefined if inconclusive. One process calls it every 20 s. */
  check?(channel: StoredChannel): Promise<Sent | undefined>;
}

export function channelTraitsOf(configuration: ChannelConfiguration): ChannelTraits {
  const traits = channelTypeDefinitionOf(configuration.kind).traits(configuration);
  const { concurrency, rate_per_minute: rate } = configuration;
  const isConfirming = 'replies' in configuration && configuration.replies === true;
  return {
    ...traits,
    ...(isConfirming && { confirmsAcknowledgement: true }),
    ...(concurrency && { concurrency }),
    ...(rate && { rate: ratePerMinute(rate) }),
  };
}
