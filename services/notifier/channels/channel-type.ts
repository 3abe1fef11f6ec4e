import type { ChannelConfiguration } from '../../../control/notifications/channels/configuration.ts';
import type { StoredChannel } from '../../../control/notifications/channels/stored-channel.ts';
import type { Sent } from '../../../platform/sending/sent.ts';
import type { OutgoingMessage } from '../messages/message.ts';
import { perMinute, type ChannelTraits } from './type-definition.ts';
import { channelTypeDefinitionOf } from './types.ts';

export type { ChannelLimits, ChannelTraits } from './type-definition.ts';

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
