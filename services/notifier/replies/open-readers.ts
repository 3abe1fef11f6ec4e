import type { ChannelType } from '../../../contracts/operations/channels.ts';
import { takesReplies } from '../../../control/notifications/routes/channel-link.ts';
import type { SsrfSafeHttpClient } from '../../../platform/sending/web/ssrf-safe-http-client.ts';
import { NtfyReplies } from './ntfy-replies.ts';
import { PushoverReplies } from './pushover-replies.ts';
import type { FindReplyReader, ReplyReader } from './reply-reader.ts';
import { TelegramReplies } from './telegram-replies.ts';

export function openReplyReaders(poster: SsrfSafeHttpClient): FindReplyReader {
  const readers: Partial<Record<ChannelType, ReplyReader>> = {
    webhook: new NtfyReplies(poster),
    telegram: new TelegramReplies(poster),
    pushover: new PushoverReplies(poster),
  };
  return (channel) => (takesReplies(channel) ? readers[channel.configuration.kind] : undefined);
}
