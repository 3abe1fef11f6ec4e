import { z } from 'zod';
import type { ChannelConfigurationOf } from '../../../../control/notifications/channels/configuration.ts';
import type { StoredChannel } from '../../../../control/notifications/channels/stored-channel.ts';
import { PUBLIC_NTFY_HOST, PUBLIC_NTFY_LIMITS } from '../../../../core/notifications/public-ntfy.ts';
import { DAY_MS, MINUTE_MS } from '../../../../core/time/units.ts';
import { sendFailure, type Sent } from '../../../../platform/sending/sent.ts';
import { classifyHttpReply, isHttpSuccess, type HttpReply } from '../../../../platform/sending/web/http-reply.ts';
import type { SsrfSafeHttpClient } from '../../../../platform/sending/web/ssrf-safe-http-client.ts';
import type { OutgoingMessage } from '../../messages/message.ts';
import { webhookRequestOf } from '../webhook-request.ts';
import { splitTopicUrl } from '../presets/ntfy-topic.ts';

type Configuration = ChannelConfigurationOf<'webhook'>;

/** What a use must leave for new alerts: this many messages, or this share of a small limit. */
const RESERVES = { reminder: { messages: 100, share: 0.4 }, switch: { messages: 20, share: 0.2 } } as const;
/** Also bounds how long a process is unaware of what other senders have used. */
const READ_INTERVAL_MIN = 2;
/** One rejected login a minute makes ntfy refuse every login from the address. */
const REJECTED_LOGIN_WAIT_MIN = 60;
/** ntfy.sh bans an address for hours after 500 refusals in 30 minutes. */
const PAUSE_MIN = 5;
const QUOTA_SPENT_CODE = 42908;
const FIX = 'send fewer messages, or use a paid plan or a server with a higher limit';

const accountSchema = z.object({
  limits: z.object({ basis: z.string(), messages: z.int().positive() }),
  stats: z.object({ messages_remaining: z.int() }),
});

interface Budget {
  /** Days since the epoch. ntfy resets its counts at midnight UTC. */
  readonly day: number;
  readonly limit: number;
  readonly isRead: boolean;
  remaining: number;
  refusedMs?: number;
  /** Ids of the urgent messages that were tried during a pause. */
  readonly tried: Set<string>;
}

const today = (): number => Math.floor(Date.now() / DAY_MS);
const isWithin = (minutes: number, sinceMs = -Infinity) => Math.abs(Date.now() - sinceMs) < minutes * MINUTE_MS;
const skip = (why: string): Sent => sendFailure(`not sent: ${why}`, 'recipient', { isFinal: true });
/** Has no `retryAfterS`, which would also hold back new alerts. */
const quotaSpent = (host: string): Sent =>
  sendFailure(`the daily quota of ${host} is spent until midnight UTC: ${FIX}`, 'channel');

function serverOf(configuration: Configuration) {
  const { url, ...request } = webhookRequestOf(configuration);
  const { root } = splitTopicUrl(url);
  return { root, request, server: root.origin + root.pathname, login: `${root.href} ${request.headers.authorization}` };
}

const ntfyConfigurationsOf = (channels: Iterable<StoredChannel>): Configuration[] =>
  [...channels].flatMap(({ disabled, configuration }) =>
    !disabled && configuration.kind === 'webhook' && configuration.preset === 'ntfy' ? [configuration] : [],
  );

/** Keeps part of each ntfy server's daily quota for new alerts. */
export class NtfyQuota {
  /** By server. Only a login with a tier has a budget of its own. */
  readonly #budgets = new Map<string, Budget>();
  /** The last read of each login. */
  readonly #reads = new Map<string, { readonly atMs: number; waitMin: number }>();
  /** Topic URL to the Unix milliseconds of its last delivered reminder. */
  readonly #remindedMs = new Map<string, number>();
  readonly #poster: SsrfSafeHttpClient;

  constructor(poster: SsrfSafeHttpClient) {
    this.#poster = poster;
  }

  /** Makes no request. If it turns false for `switch`, cancel the switch at once, while the quota still permits that. */
  allows(configuration: Configuration, use: keyof typeof RESERVES): boolean {
    const { limit, remaining, refusedMs } = this.#budgetOf(configuration);
    return (
      !isWithin(PAUSE_MIN, refusedMs) && remaining >= Math.min(RESERVES[use].messages, limit * RESERVES[use].share)
    );
  }

  /** Counts and classifies the reply to any publication. */
  count(configuration: Configuration, reply: HttpReply, classify = classifyHttpReply): Sent {
    const budget = this.#budgetOf(configuration);
    if (isHttpSuccess(reply)) budget.remaining -= 1;
    if (reply.json['code'] !== QUOTA_SPENT_CODE) return classify(reply);
    budget.refusedMs = Date.now();
    return quotaSpent(reply.host);
  }

  /** Calls `post`, unless the message must be skipped or must wait. */
  async send(configuration: Configuration, message: OutgoingMessage, post: () => Promise<Sent>): Promise<Sent> {
    const { isRead, refusedMs, tried } = this.#budgetOf(configuration);
    const { host, hostname, href } = new URL(configuration.url);
    const { reminderGapMin } = PUBLIC_NTFY_LIMITS;
    const isReminder = message.purpose === 'reminder';
    if ((isReminder || message.isConfirmation === true) && !this.allows(configuration, 'reminder'))
      return skip(`the rest of the daily quota of ${host} is kept for new alerts until midnight UTC: ${FIX}`);
    if (isReminder && !isRead && hostname === PUBLIC_NTFY_HOST && isWithin(reminderGapMin, this.#remindedMs.get(href)))
      return skip(`the quota of ${host} cannot be read, so it gets one reminder in ${reminderGapMin} minutes`);
    if (isWithin(PAUSE_MIN, refusedMs)) {
      const isUrgent = message.contents.some(({ urgency }) => urgency === 'emergency');
      if (!isUrgent || tried.has(message.id)) return quotaSpent(host);
      tried.add(message.id);
    }
    const sent = await post();
    if (sent.ok && isReminder) this.#remindedMs.set(href, Date.now());
    return sent;
  }

  /** Reads the quotas that are due. One that cannot be read keeps its local count. */
  async refresh(channels: Iterable<StoredChannel>): Promise<void> {
    await Promise.all(ntfyConfigurationsOf(channels).map((each) => this.#read(each)));
  }

  /** The hosts on which reminders are skipped. */
  findLow(channels: Iterable<StoredChannel>): string[] {
    const low = ntfyConfigurationsOf(channels).filter((each) => !this.allows(each, 'reminder'));
    return [...new Set(low.map(({ url }) => new URL(url).host))];
  }

  async #read(configuration: Configuration): Promise<void> {
    const { root, request, server, login } = serverOf(configuration);
    const last = this.#reads.get(login);
    if (last !== undefined && isWithin(last.waitMin, last.atMs)) return;
    const read = { atMs: Date.now(), waitMin: READ_INTERVAL_MIN };
    this.#reads.set(login, read);
    const reply = await this.#poster.get({ ...request, url: `${server}v1/account${root.search}` });
    if (reply?.status === 401) read.waitMin = REJECTED_LOGIN_WAIT_MIN;
    const { data } = accountSchema.safeParse(reply?.json);
    if (data === undefined) return;
    const remaining = data.stats.messages_remaining;
    // Remaining quota ends a pause, as after a change of plan.
    const base = remaining > 0 ? { day: today(), tried: new Set<string>() } : this.#budgetOf(configuration);
    const key = data.limits.basis === 'tier' ? login : server;
    this.#budgets.delete(login);
    this.#budgets.set(key, { ...base, limit: data.limits.messages, remaining, isRead: true });
  }

  #budgetOf(configuration: Configuration): Budget {
    const { root, server, login } = serverOf(configuration);
    const key = this.#budgets.has(login) ? login : server;
    const known = this.#budgets.get(key);
    if (known?.day === today()) return known;
    const limit = known?.limit ?? (root.hostname === PUBLIC_NTFY_HOST ? PUBLIC_NTFY_LIMITS.daily : Infinity);
    const budget = { day: today(), limit, remaining: limit, isRead: known?.isRead ?? false, tried: new Set<string>() };
    this.#budgets.set(key, budget);
    return budget;
  }
}
