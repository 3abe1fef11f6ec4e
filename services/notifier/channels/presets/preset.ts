import type { Sent } from '../../../../platform/sending/sent.ts';
import type { HttpReply } from '../../../../platform/sending/web/http-reply.ts';
import type { OutgoingMessage } from '../../messages/message.ts';
import type { ChannelTraits } from '../type-definition.ts';

export interface WebhookPreset {
  readonly traits: ChannelTraits;
  /** @param url a copy of the channel's URL, which the preset may modify */
  write(message: OutgoingMessage, url: URL): string;
  /** Classifies a service-specific response. Returns undefined for the default handling. */
  classifyReply?(reply: HttpReply): Sent | undefined;
}
