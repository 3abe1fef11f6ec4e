import type { ChannelType } from '../../../contracts/operations/channels.ts';
import type { ChannelConfiguration } from '../../../control/notifications/channels/configuration.ts';
import type { StoredChannel } from '../../../control/notifications/channels/stored-channel.ts';
import type { Sent } from '../../../platform/sending/sent.ts';
import type { OutgoingMessage } from '../messages/message.ts';
import { email } from './email.ts';
import { pagerduty } from './pagerduty.ts';
import { push } from './push.ts';
import { pushover } from './pushover.ts';
import { telegram } from './telegram.ts';
import { twilio } from './twilio.ts';
import { perMinute, type ChannelTraits, type ChannelTypeDefinition } from './type-definition.ts';
import { webhook } from './webhook.ts';

export type { ChannelLimits, ChannelTraits } from './type-definition.ts';

const TYPES: { readonly [Kind in ChannelType]: ChannelTypeDefinition<Kind> } = {
  email,
  webhook,
  push,
  telegram,
  pushover,
  pagerduty,
  twilio,
};

export const channelTypeDefinitionOf = <Kind extends ChannelType>(kind: Kind): ChannelTypeDefinition<Kind> =>
  TYPES[kind];

/** Sends through channels. Makes one attempt; the coordinator handles retries, ordering and limits. */
export interface ChannelSender {
  send(channel: StoredChannel, message: OutgoingMessage): Promise<Sent>;
  /** Tests the channel without notifying anyone; undefined if inconclusive. One process calls it every 20 s. */
  check?(channel: StoredChannel): Promise<Sent | undefined>;
}

export function channelTraitsOf(configuration: ChannelConfiguration): ChannelTraits {
  const traits = channelTypeDefinitionOf(configuration.kind).traits(configuration);
  const { concurrency, rate_per_minute: rate } = configuration;
  return { ...traits, ...(concurrency && { concurrency }), ...(rate && { rate: perMinute(rate) }) };
}
