import { telegramChannel } from '../../../contracts/operations/channel-types/telegram.ts';
import { sendFailure, type Sent } from '../../../platform/sending/sent.ts';
import {
  describeHttpError,
  isHttpSuccess,
  classifyHttpReply,
  type HttpReply,
} from '../../../platform/sending/web/http-reply.ts';
import type { OutgoingMessage } from '../messages/message.ts';
import { NOTIFICATION_TEXTS } from '../messages/texts.ts';
import { escapeMention, escapeAndTruncate, joinLines, toShortMessageText, withTick } from './message-text.ts';
import { RequestPacer } from './request-pacer.ts';
import { joinUrl, JSON_HEADERS, sendToEachRecipient } from './requests.ts';
import { HUMAN_CHANNEL_TRAITS, ratePerMinute, type ChannelTypeDefinition } from './type-definition.ts';

/** Bot API `sendMessage`. Without `parse_mode` the text is never markup. */
export const telegramChannelType: ChannelTypeDefinition<'telegram'> = {
  // Telegram allows 20 messages a minute to a group, one a second to a chat, and 30 a second from a bot.
  traits: () => ({ ...HUMAN_CHANNEL_TRAITS, concurrency: 2, rate: ratePerMinute(20), minGapMs: 1000 }),
  open({ poster }) {
    const pacer = new RequestPacer(30, 1000);
    return {
      async send({ configuration: { token, to, api_url: apiUrl } }, message) {
        const { title, text, url, urgency } = withTick(toShortMessageText(message));
        const heading = escapeAndTruncate(title, 300, { escape: escapeMention });
        const content = {
          text: joinLines(heading, escapeAndTruncate(text, 3000, { escape: escapeMention }), url),
          entities: [{ type: 'bold', offset: 0, length: heading.length }],
          disable_notification: urgency === 'quiet',
          link_preview_options: { is_disabled: true },
        };
        const request = {
          url: joinUrl(apiUrl ?? telegramChannel.apiUrl, `/bot${token}/sendMessage`),
          headers: JSON_HEADERS,
          secrets: [token, ...to],
        };
        return await sendToEachRecipient(message, to, async (chat) => {
          await pacer.wait(request.url);
          const body = JSON.stringify({ chat_id: chat, ...content, reply_markup: buttonOf(message, chat) });
          return await poster.post({ ...request, body }, (reply) => classifyResponse(reply, to.length));
        });
      },
    };
  },
};

/** Anybody can join a public `@channel`, so it gets no button. */
function buttonOf({ reply, contents, language }: OutgoingMessage, chat: string): object | undefined {
  if (reply === undefined || chat.startsWith('@')) return undefined;
  const text = NOTIFICATION_TEXTS[language][contents.length === 1 ? 'acknowledge' : 'acknowledgeAll'];
  return { inline_keyboard: [[{ text, callback_data: reply.token }]] };
}

function classifyResponse(reply: HttpReply, chats: number): Sent {
  if (isHttpSuccess(reply))
    return reply.json['ok'] === true ? { ok: true } : sendFailure(describeHttpError(reply), 'channel');
  // 400: the chat does not exist or has a new id. 403: the bot was blocked or removed.
  const isChatError = reply.json['ok'] === false && (reply.status === 400 || reply.status === 403);
  if (!isChatError) return classifyHttpReply(reply);
  // If the channel's only chat fails, the whole channel is failing.
  return sendFailure(describeHttpError(reply), chats === 1 ? 'channel' : 'recipient', { isFinal: true });
}
