import type { ResourceStack } from '../../../platform/lifecycle/resource-stack.ts';
import { AddressGuard } from '../../../platform/sending/web/address-guard.ts';
import { GuardedPoster } from '../../../platform/sending/web/guarded-poster.ts';
import type { NotifierConfig } from '../config.ts';
import type { ChannelSender } from './channel-type.ts';
import { EmailSender } from './email.ts';
import { PushSender } from './push.ts';
import { WebhookSender } from './webhook.ts';

export interface SenderOptions {
  readonly config: NotifierConfig;
  readonly resources: ResourceStack;
  /** Of the console. */
  readonly publicUrl: string;
  /** A push service no longer knows this subscription. */
  readonly onPushTargetGone: (id: string) => void;
}

/** One sender for channels of every type. */
export function openSenders({
  config,
  resources,
  publicUrl,
  onPushTargetGone,
}: SenderOptions): Required<ChannelSender> {
  const poster = new GuardedPoster(new AddressGuard(config.TELLTALE_NOTIFIER_ALLOWED_NETWORKS));
  resources.defer('receivers', () => poster.close());
  const email = new EmailSender(publicUrl);
  resources.defer('mail servers', () => email[Symbol.dispose]());
  const senders: Readonly<Record<'email' | 'webhook' | 'push', ChannelSender>> = {
    email,
    webhook: new WebhookSender(poster),
    push: new PushSender(poster, onPushTargetGone),
  };
  return {
    send: async (channel, message) => await senders[channel.configuration.kind].send(channel, message),
    check: async (channel) => await senders[channel.configuration.kind].check?.(channel),
  };
}
