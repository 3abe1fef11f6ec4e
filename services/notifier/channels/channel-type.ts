import type { ChannelConfiguration, StoredChannel } from '../../../control/channels/stored-channel.ts';
import type { RoutingChannel } from '../../../core/notifications/routing.ts';
import type { Sent } from '../../../platform/sending/sent.ts';
import type { Message } from '../messages/message.ts';

/** Sends through the channels of one type. It makes one attempt: retries, order and limits are the coordinator's. */
export interface ChannelSender {
  send(channel: StoredChannel, message: Message): Promise<Sent>;
  /** Tests the channel without notifying anybody; undefined if its type cannot. Called every 20 s, by one process. */
  check?(channel: StoredChannel): Promise<Sent | undefined>;
}

export interface ChannelLimits {
  /** Sends in flight, across all processes. Without it, TELLTALE_NOTIFIER_JOBS. */
  readonly concurrency?: number | undefined;
  /** At most `count` sends start in any `seconds`. */
  readonly rate?: { readonly count: number; readonly seconds: number } | undefined;
}

export type ChannelTraits = Pick<RoutingChannel, 'isMachine' | 'hasRecipients' | 'needsEnd' | 'isMail'> & ChannelLimits;

export function traitsOf(configuration: ChannelConfiguration): ChannelTraits {
  const isMachine = configuration.kind === 'webhook' && configuration.preset !== 'ntfy';
  return {
    isMachine,
    needsEnd: isMachine,
    hasRecipients: configuration.kind === 'webhook' || (configuration.kind === 'email' && configuration.to.length > 0),
    isMail: configuration.kind === 'email',
    concurrency: configuration.kind === 'email' ? 4 : undefined,
  };
}
