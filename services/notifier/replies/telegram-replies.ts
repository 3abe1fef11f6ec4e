import { z } from 'zod';
import { telegramChannel } from '../../../contracts/operations/channel-types/telegram.ts';
import type { ChannelConfigurationOf } from '../../../control/notifications/channels/configuration.ts';
import type { StoredChannel } from '../../../control/notifications/channels/stored-channel.ts';
import { describeHttpError, isHttpSuccess } from '../../../platform/sending/web/http-reply.ts';
import type { SsrfSafeHttpClient } from '../../../platform/sending/web/ssrf-safe-http-client.ts';
import { joinUrl, JSON_HEADERS } from '../channels/requests.ts';
import { NOTIFICATION_TEXTS } from '../messages/texts.ts';
import type { Inbox, ReplyReader } from './reply-reader.ts';

const LONG_POLL_S = 10;
/** An update repeats the whole message, and responses are cut at 64 KiB. */
const UPDATES_PER_POLL = 3;

const pressSchema = z.object({
  id: z.string(),
  data: z.string(),
  from: z.object({ language_code: z.string().optional() }),
  message: z.object({ chat: z.object({ id: z.number() }) }),
});
const updatesSchema = z.array(z.object({ update_id: z.number(), callback_query: z.unknown().optional() }));
const webhookInfoSchema = z.object({ url: z.string().min(1) });

const settingsOf = ({ configuration }: StoredChannel) => configuration as ChannelConfigurationOf<'telegram'>;

export class TelegramReplies implements ReplyReader {
  readonly intervalS = 1;
  readonly isAlwaysRead = true;
  readonly #poster: SsrfSafeHttpClient;
  /** By inbox: the first update that has not been handled. Asking for it deletes the earlier ones at Telegram. */
  readonly #offsets = new Map<string, number>();

  constructor(poster: SsrfSafeHttpClient) {
    this.#poster = poster;
  }

  inboxKeyOf(channel: StoredChannel): string {
    const { api_url: apiUrl, token } = settingsOf(channel);
    return joinUrl(apiUrl ?? telegramChannel.apiUrl, `/bot${token}`);
  }

  async read({ key, channels: [bot], take }: Inbox): Promise<string | undefined> {
    const reply = await this.#call(bot, 'getUpdates', {
      offset: String(this.#offsets.get(key) ?? 0),
      limit: String(UPDATES_PER_POLL),
      timeout: String(LONG_POLL_S),
      allowed_updates: JSON.stringify(['callback_query']),
    });
    if ('ok' in reply) return reply.ok ? undefined : reply.failure;
    const updates = updatesSchema.safeParse(reply.json['result']).data;
    if (!isHttpSuccess(reply) || updates === undefined) return describeHttpError(reply);
    // After a week without updates, Telegram numbers them anew, perhaps below the offset.
    if (updates.length === 0) this.#offsets.delete(key);
    for (const { update_id: id, callback_query: query } of updates) {
      const press = pressSchema.safeParse(query).data;
      if (press !== undefined) {
        const chat = String(press.message.chat.id);
        const isValid = await take(press.data, (channel) => settingsOf(channel).to.includes(chat));
        const texts = NOTIFICATION_TEXTS[press.from.language_code?.startsWith('es') === true ? 'es' : 'en'];
        const answer = { callback_query_id: press.id, ...(!isValid && { text: texts.buttonSpent }) };
        await this.#call(bot, 'answerCallbackQuery', answer);
      }
      this.#offsets.set(key, id + 1);
    }
    return undefined;
  }

  async test(channel: StoredChannel): Promise<string | undefined> {
    const reply = await this.#call(channel, 'getWebhookInfo', {});
    const hasWebhook = !('ok' in reply) && webhookInfoSchema.safeParse(reply.json['result']).success;
    return hasWebhook
      ? 'another program gets this bot’s updates by webhook: create a bot for Telltale alone'
      : undefined;
  }

  #call(channel: StoredChannel, method: string, query: Readonly<Record<string, string>>) {
    const url = `${this.inboxKeyOf(channel)}/${method}?${new URLSearchParams(query).toString()}`;
    return this.#poster.getOrFail({ url, headers: JSON_HEADERS, secrets: [settingsOf(channel).token] });
  }
}
