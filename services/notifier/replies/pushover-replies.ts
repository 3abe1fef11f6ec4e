import { pushoverChannel } from '../../../contracts/operations/channel-types/pushover.ts';
import type { ChannelConfigurationOf } from '../../../control/notifications/channels/configuration.ts';
import type { StoredChannel } from '../../../control/notifications/channels/stored-channel.ts';
import { describeHttpError, isHttpRefusal, isHttpSuccess } from '../../../platform/sending/web/http-reply.ts';
import type { SsrfSafeHttpClient } from '../../../platform/sending/web/ssrf-safe-http-client.ts';
import { FORM_HEADERS, joinUrl } from '../channels/requests.ts';
import type { Inbox, ReplyReader } from './reply-reader.ts';

/** Asks for the receipts of emergency messages, one at a time: Pushover allows two connections. */
export class PushoverReplies implements ReplyReader {
  readonly intervalS = 15;
  readonly #poster: SsrfSafeHttpClient;
  /** By inbox: receipts that can no longer change, or were refused. Pushover blocks clients that repeat those. */
  readonly #finished = new Map<string, Set<string>>();

  constructor(poster: SsrfSafeHttpClient) {
    this.#poster = poster;
  }

  inboxKeyOf({ id }: StoredChannel): string {
    return id;
  }

  async read({ key, channels: [channel], receipts, take }: Inbox): Promise<string | undefined> {
    const { token, api_url: apiUrl } = channel.configuration as ChannelConfigurationOf<'pushover'>;
    const finished = new Set([...(this.#finished.get(key) ?? [])].filter((receipt) => receipts.has(receipt)));
    this.#finished.set(key, finished);
    for (const [receipt, replyToken] of receipts) {
      if (finished.has(receipt)) continue;
      const url = joinUrl(apiUrl ?? pushoverChannel.apiUrl, `/1/receipts/${receipt}.json?token=${token}`);
      const reply = await this.#poster.getOrFail({ url, headers: FORM_HEADERS, secrets: [token, receipt] });
      if ('ok' in reply) return reply.ok ? undefined : reply.failure;
      const { acknowledged, expired } = reply.json;
      if (acknowledged === 1) await take(replyToken, () => true);
      if (acknowledged === 1 || expired === 1 || isHttpRefusal(reply)) finished.add(receipt);
      if (!isHttpSuccess(reply)) return describeHttpError(reply);
    }
    return undefined;
  }
}
