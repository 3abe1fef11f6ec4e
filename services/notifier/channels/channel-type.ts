import type { ChannelConfiguration } from '../../../control/notifications/channels/configuration.ts';
import type { StoredChannel } from '../../../control/notifications/channels/stored-channel.ts';
import type { Sent } from '../../../platform/sending/sent.ts';
import type { Message } from '../messages/message.ts';
import { perMinute, type ChannelTraits } from './type-definition.ts';
import { definitionOf } from './types.ts';

export type { ChannelLimits, ChannelTraits } from './type-definition.ts';

/** Sends through the channels of one type. It makes one attempt: retries, order and limits are the coordinator's. */
export interface ChannelSender {
  send(channel: StoredChannel, message: Message): Promise<Sent>;
  /** Tests the channel without notifying anybody; undefined if it learned nothing. Called every 20 s, by one process. */
  check?(channel: StoredChannel): Promise<Sent | undefined>;
}

export function traitsOf(configuration: ChannelConfiguration): ChannelTraits {
  const traits = definitionOf(configuration.kind).traits(configuration);
  const { concurrency, rate_per_minute: rate } = configuration;
  return { ...traits, ...(concurrency && { concurrency }), ...(rate && { rate: perMinute(rate) }) };
}
