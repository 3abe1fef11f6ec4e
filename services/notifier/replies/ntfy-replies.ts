import { z } from 'zod';
import type { ChannelConfigurationOf } from '../../../control/notifications/channels/configuration.ts';
import type { StoredChannel } from '../../../control/notifications/channels/stored-channel.ts';
import { parseJsonWithSchema } from '../../../core/text/parse-json-with.ts';
import { classifyHttpReply, describeHttpError, isHttpRefusal } from '../../../platform/sending/web/http-reply.ts';
import { MAX_REPLY_BYTES, type SsrfSafeHttpClient } from '../../../platform/sending/web/ssrf-safe-http-client.ts';
import { REPLY_TAG, replyButtonUrlOf, replyTopicOf, splitTopicUrl } from '../channels/presets/ntfy-topic.ts';
import { webhookRequestOf } from '../channels/webhook-request.ts';
import type { Inbox, ReplyReader } from './reply-reader.ts';

/** Each poll also covers this much of the time before the previous one. */
const OVERLAP_S = 60;

/** The topic is a secret, so a failure cannot name it. */
const REPLY_TOPIC = 'the reply topic, whose name is the topic’s followed by -reply';

const replySchema = z.object({ topic: z.string(), message: z.string() });

const requestOf = ({ configuration }: StoredChannel) =>
  webhookRequestOf(configuration as ChannelConfigurationOf<'webhook'>);
const topicOf = (channel: StoredChannel): string => replyTopicOf(requestOf(channel).url);

/** Polls all of a server's reply topics in one request, which uses none of the daily quota. */
export class NtfyReplies implements ReplyReader {
  readonly intervalS = 15;
  readonly #poster: SsrfSafeHttpClient;
  /** When the last complete poll of each inbox began, on the monotonic clock. */
  readonly #readMs = new Map<string, number>();
  /** Inboxes in which junk has filled a response. The server then filters by the button's tag. */
  readonly #flooded = new Set<string>();

  constructor(poster: SsrfSafeHttpClient) {
    this.#poster = poster;
  }

  inboxKeyOf(channel: StoredChannel): string {
    const { url, headers, ca } = requestOf(channel);
    return JSON.stringify([splitTopicUrl(url).root, headers.authorization, ca]);
  }

  async read(inbox: Inbox): Promise<string | undefined> {
    const startedMs = performance.now();
    const readMs = this.#readMs.get(inbox.key);
    const since = readMs === undefined ? 'all' : `${Math.ceil((startedMs - readMs) / 1000) + OVERLAP_S}s`;
    const failure = await this.#readTopics(inbox, inbox.channels, since);
    if (failure === undefined) this.#readMs.set(inbox.key, startedMs);
    return failure;
  }

  async test(channel: StoredChannel): Promise<string | undefined> {
    const polled = await this.#poll([channel], { since: 'none' });
    if (!('ok' in polled) && isHttpRefusal(polled))
      return `${describeHttpError(polled)}: let the channel read ${REPLY_TOPIC}, in at most 64 characters`;
    const { url, ca, secrets } = requestOf(channel);
    let refusal: string | undefined;
    // As the button does it: without the channel's login.
    await this.#poster.post({ url: replyButtonUrlOf(url), headers: {}, body: 'test', ca, secrets }, (reply) => {
      if (isHttpRefusal(reply)) refusal = `${describeHttpError(reply)}: let everyone write to ${REPLY_TOPIC}`;
      return { ok: true };
    });
    return refusal;
  }

  async #readTopics(inbox: Inbox, channels: Inbox['channels'], since: string): Promise<string | undefined> {
    const isFiltered = this.#flooded.has(inbox.key);
    const reply = await this.#poll(channels, { since, ...(isFiltered && { tags: REPLY_TAG }) });
    if ('ok' in reply) return reply.ok ? undefined : reply.failure;
    if (isHttpRefusal(reply) && channels.length > 1) {
      // One forbidden topic fails the request for all.
      const failures = await Promise.all(channels.map((channel) => this.#readTopics(inbox, [channel], since)));
      return failures.find(Boolean);
    }
    const result = classifyHttpReply(reply);
    if (!result.ok) return result.failure;
    for (const line of reply.text.split('\n')) {
      const posted = parseJsonWithSchema(replySchema, line);
      if (posted) await inbox.take(posted.message, (channel) => topicOf(channel) === posted.topic);
    }
    if (isFiltered || Buffer.byteLength(reply.text) <= MAX_REPLY_BYTES) return undefined;
    this.#flooded.add(inbox.key);
    return await this.#readTopics(inbox, channels, since);
  }

  #poll(channels: Inbox['channels'], query: Readonly<Record<string, string>>) {
    const { url, ...request } = requestOf(channels[0]);
    const { root } = splitTopicUrl(url);
    root.pathname += `${[...new Set(channels.map(topicOf))].join(',')}/json`;
    for (const [name, value] of Object.entries({ poll: '1', ...query })) root.searchParams.set(name, value);
    return this.#poster.getOrFail({ ...request, url: root.href });
  }
}
