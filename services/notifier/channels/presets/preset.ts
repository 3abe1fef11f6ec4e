import type { Sent } from '../../../../platform/sending/sent.ts';
import type { HttpReply } from '../../../../platform/sending/web/http-reply.ts';
import type { Message } from '../../messages/message.ts';
import type { ChannelTraits } from '../type-definition.ts';

/** The body that one kind of webhook receiver expects. */
export interface WebhookPreset {
  readonly traits: ChannelTraits;
  /** @param url a copy of the channel's URL, which the preset may modify */
  write(message: Message, url: URL): string;
  /** Classifies a reply that is specific to this service. Returns undefined to use the webhook's default handling. */
  judge?(reply: HttpReply): Sent | undefined;
}
