import { z } from 'zod';
import type { ChannelConfigurationOf } from '../../../../control/notifications/channels/configuration.ts';
import type { StoredChannel } from '../../../../control/notifications/channels/stored-channel.ts';
import {
  PUBLIC_NTFY_DAILY_LIMIT,
  PUBLIC_NTFY_HOST,
  PUBLIC_NTFY_REMINDER_GAP_MIN,
} from '../../../../core/notifications/public-ntfy.ts';
import { sendFailure, type Sent } from '../../../../platform/sending/sent.ts';
import { classifyHttpReply, isHttpSuccess, type HttpReply } from '../../../../platform/sending/web/http-reply.ts';
import type { SsrfSafeHttpClient } from '../../../../platform/sending/web/ssrf-safe-http-client.ts';
import type { OutgoingMessage } from '../../messages/message.ts';
import type { ChannelOf } from '../type-definition.ts';
import { webhookRequestOf } from '../webhook-request.ts';
import { DailyBudget, isWithin, type OptionalUse } from './daily-budget.ts';
import { splitTopicUrl } from './ntfy-topic.ts';

type NtfyConfiguration = ChannelConfigurationOf<'webhook'>;

/** Also bounds how long a process is unaware of what other senders have used. */
const READ_INTERVAL_MS = 2 * 60_000;
const QUOTA_SPENT_CODE = 42908;
const FIX = 'send fewer messages, or use a paid plan or a server with a higher limit';

/** The reply to `GET /v1/account`. A login has a quota of its own only if it has a tier. */
const accountSchema = z.object({
  limits: z.object({ basis: z.string(), messages: z.int().positive() }),
  stats: z.object({ messages_remaining: z.int() }),
});

function serverOf(configuration: NtfyConfiguration) {
  const { url, ...request } = webhookRequestOf(configuration);
  const { root } = splitTopicUrl(url);
  const server = `${root.origin}${root.pathname}`;
  return { root, request, server, login: `${server} ${request.headers.authorization ?? ''}${root.search}` };
}

/** Not final, so the message is retried. It has no `retryAfterS`, which would also hold back new alerts. */
const quotaSpent = (host: string): Sent =>
  sendFailure(`${host} accepts no more messages until midnight UTC, as its daily quota is spent: ${FIX}`, 'channel');

/** Keeps part of each ntfy server's daily quota for new alerts. All channels of a server share one budget. */
export class NtfyQuota {
  readonly #poster: SsrfSafeHttpClient;
  /** By server, and by login for those with a tier. */
  readonly #budgets = new Map<string, DailyBudget>();
  /** Login to the Unix milliseconds of its last read. */
  readonly #readMs = new Map<string, number>();
  /** Channel id to the Unix milliseconds of its last delivered reminder. */
  readonly #remindedMs = new Map<string, number>();

  constructor(poster: SsrfSafeHttpClient) {
    this.#poster = poster;
  }

  /** Makes no request. If it turns false for `switch`, cancel the switch at once, while the quota still permits that. */
  allows(configuration: NtfyConfiguration, use: OptionalUse): boolean {
    return this.#budgetOf(configuration).allows(use);
  }

  /** Classifies and counts the reply to any publication: `poster.post(request, (reply) => quota.count(…, reply))`. */
  count(configuration: NtfyConfiguration, reply: HttpReply, classify = classifyHttpReply): Sent {
    const budget = this.#budgetOf(configuration);
    if (isHttpSuccess(reply)) budget.countMessage();
    if (reply.json['code'] !== QUOTA_SPENT_CODE) return classify(reply);
    budget.countRefusal();
    return quotaSpent(reply.host);
  }

  /** Calls `post`, unless the message must be skipped or must wait. */
  async send({ id, configuration }: ChannelOf<'webhook'>, message: OutgoingMessage, post: () => Promise<Sent>) {
    const budget = this.#budgetOf(configuration);
    const { host, hostname } = new URL(configuration.url);
    const isReminder = message.purpose === 'reminder';
    const skip = (why: string) => sendFailure(`not sent: ${why}`, 'recipient', { isFinal: true });
    if ((isReminder || message.isConfirmation === true) && !budget.allows('reminder'))
      return skip(`the rest of the daily quota of ${host} is kept for new alerts until midnight UTC: ${FIX}`);
    const isRationed = isReminder && hostname === PUBLIC_NTFY_HOST && !budget.isRead;
    if (isRationed && isWithin(PUBLIC_NTFY_REMINDER_GAP_MIN * 60_000, this.#remindedMs.get(id)))
      return skip(
        `the quota of ${host} is unknown, so it gets one reminder in ${PUBLIC_NTFY_REMINDER_GAP_MIN} minutes`,
      );
    if (budget.isPaused) {
      const isUrgent = message.contents.some(({ urgency }) => urgency === 'emergency');
      if (!isUrgent || budget.attempted.has(message.id)) return quotaSpent(host);
      budget.attempted.add(message.id);
    }
    const sent = await post();
    if (sent.ok && isReminder) this.#remindedMs.set(id, Date.now());
    return sent;
  }

  /** Reads the quotas that are due. One that cannot be read keeps its local count. */
  async refresh(channels: Iterable<StoredChannel>): Promise<void> {
    await Promise.all(ntfyConfigurationsOf(channels).map((configuration) => this.#read(configuration)));
  }

  /** The budgets that no longer allow reminders. */
  findLow(channels: Iterable<StoredChannel>): { host: string; remaining: number }[] {
    const hosts = new Map(ntfyConfigurationsOf(channels).map((each) => [this.#budgetOf(each), new URL(each.url).host]));
    return [...hosts]
      .filter(([budget]) => !budget.allows('reminder'))
      .map(([{ isPaused, remaining }, host]) => ({ host, remaining: isPaused ? 0 : remaining }));
  }

  async #read(configuration: NtfyConfiguration): Promise<void> {
    const { root, request, login } = serverOf(configuration);
    if (isWithin(READ_INTERVAL_MS, this.#readMs.get(login))) return;
    this.#readMs.set(login, Date.now());
    root.pathname += 'v1/account';
    const { data } = accountSchema.safeParse((await this.#poster.get({ ...request, url: root.href }))?.json);
    if (data === undefined) return;
    if (data.limits.basis !== 'tier') this.#budgets.delete(login);
    else if (!this.#budgets.has(login)) this.#budgets.set(login, new DailyBudget(data.limits.messages));
    this.#budgetOf(configuration).adopt(data.limits.messages, data.stats.messages_remaining);
  }

  #budgetOf(configuration: NtfyConfiguration): DailyBudget {
    const { root, server, login } = serverOf(configuration);
    const assumedLimit = root.hostname === PUBLIC_NTFY_HOST ? PUBLIC_NTFY_DAILY_LIMIT : Infinity;
    const shared = this.#budgets.get(server) ?? new DailyBudget(assumedLimit);
    this.#budgets.set(server, shared);
    return this.#budgets.get(login) ?? shared;
  }
}

const ntfyConfigurationsOf = (channels: Iterable<StoredChannel>): NtfyConfiguration[] =>
  [...channels].flatMap(({ disabled, configuration }) =>
    !disabled && configuration.kind === 'webhook' && configuration.preset === 'ntfy' ? [configuration] : [],
  );
