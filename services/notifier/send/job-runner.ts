import { setImmediate as nextTurn, setTimeout as delay } from 'node:timers/promises';
import { coversZones } from '../../../control/zone-scope.ts';
import { accountIdOfRecipient, FIXED_RECIPIENT_KEY } from '../../../core/notifications/routing.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import { sendFailure, type Sent } from '../../../platform/sending/sent.ts';
import type { ChannelSender } from '../channels/channel-type.ts';
import type { SendJobDelivery, SendAttempt, SendAttemptFunction, SendJob, JobMessageResult } from '../send-job.ts';
import type { NotifierStore } from '../store/notifier-store.ts';
import { MessageComposer, type MessageComposerContext } from './message-composer.ts';

export interface SendJobRunnerContext extends MessageComposerContext {
  /** Sends a message that is not about an alert, such as a channel's test. */
  readonly sendOutboxMessage: (id: string, attempt: SendAttemptFunction) => Promise<SendAttempt | undefined>;
  readonly store: NotifierStore;
  readonly sender: ChannelSender;
  readonly log: Logger;
}

const REPORT_RETRY_MS = 250;
const REMEMBERED_RESULTS = 1000;

/** Runs send jobs: one attempt for each message, reported to the coordinator as soon as it ends. */
export class SendJobRunner {
  readonly #context: SendJobRunnerContext;
  /** Messages without a result, as job and message id. */
  readonly #running = new Set<readonly [string, string]>();
  readonly #jobs = new Set<Promise<void>>();
  #results: JobMessageResult[] = [];
  /** The latest results that Redis has acknowledged. */
  #reported: JobMessageResult[] = [];
  #reporting: Promise<void> | undefined;
  #isStopping = false;
  #isStopped = false;

  constructor(context: SendJobRunnerContext) {
    this.#context = context;
  }

  async run(job: SendJob): Promise<void> {
    if (this.#isStopping) return;
    const running = this.#run(job);
    this.#jobs.add(running);
    await running.finally(() => this.#jobs.delete(running));
  }

  /** Reports recent results again for a new term, as a Redis failover may have lost them. Results are idempotent. */
  reportAgain(): void {
    for (const result of this.#reported.splice(0)) this.#report(result);
  }

  /** Takes no more jobs. Resolves when those in progress have ended. */
  async drain(): Promise<void> {
    this.#isStopping = true;
    await Promise.allSettled(this.#jobs);
  }

  /** Reports unfinished sends as abandoned; the coordinator retries them with the same id. */
  async abandon(): Promise<void> {
    for (const [job, message] of this.#running) this.#report({ job, message, atMs: Date.now(), wasStarted: true });
    this.#isStopped = true;
    await this.#reporting;
  }

  async #run(job: SendJob): Promise<void> {
    const { store, directory, log } = this.#context;
    const [claimed, composer] = await Promise.allSettled([
      store.claim(job.id, job.term),
      MessageComposer.open(this.#context, job),
      directory.revision === job.directory ? undefined : directory.refresh(),
    ]);
    if (claimed.status === 'fulfilled' && !claimed.value) return;
    await Promise.all(
      job.messages.map(async (message) => {
        const entry = [job.id, message.id] as const;
        const isReady = claimed.status === 'fulfilled' && composer.status === 'fulfilled';
        this.#running.add(entry);
        const attempt = await (isReady ? this.#send(message, composer.value) : Promise.resolve(undefined)).catch(
          (error: unknown) => {
            log.warn({ err: error, delivery: message.id }, 'a message could not be loaded or recorded');
            return undefined;
          },
        );
        this.#running.delete(entry);
        this.#report({ job: job.id, message: message.id, atMs: Date.now(), attempt, wasStarted: isReady });
      }),
    );
  }

  async #send(message: SendJob['messages'][number], composer: MessageComposer): Promise<SendAttempt | undefined> {
    return 'isOutbox' in message
      ? await this.#context.sendOutboxMessage(message.id, this.#attempt)
      : await this.#sendAlert(message, composer);
  }

  async #sendAlert(message: SendJobDelivery, composer: MessageComposer): Promise<SendAttempt | undefined> {
    const { directory } = this.#context;
    const { channels, accounts } = directory;
    const channel = channels.get(message.channel);
    if (channel === undefined) {
      const sent = sendFailure('the channel was removed, or this process lacks the key to read it', 'recipient');
      return { sent, tookMs: 0, channelVersion: 0 };
    }
    const account = accounts.get(accountIdOfRecipient(message.recipient) ?? '');
    const subscriber = directory.findSubscriber(message.recipient.replace('subscriber:', ''));
    if (message.recipient !== FIXED_RECIPIENT_KEY && account === undefined && subscriber === undefined) {
      const sent = sendFailure('the recipient was disabled or has unsubscribed', 'recipient', { isFinal: true });
      return { sent, tookMs: 0, channelVersion: 0 };
    }
    return await this.#attempt(channel, account === undefined ? [] : account.zones, () =>
      composer.compose(message, channel),
    );
  }

  readonly #attempt: SendAttemptFunction = async (channel, accountZones, compose) => {
    const { sender, log } = this.#context;
    const startedMs = performance.now();
    let sent: Sent;
    try {
      // A zone admin controls the channel's server, and must not learn the addresses of accounts in other zones.
      sent = coversZones(channel.zones, accountZones)
        ? await sender.send(channel, await compose())
        : sendFailure('a zone’s channel reaches only accounts within its zones: use a shared channel', 'recipient', {
            isFinal: true,
          });
    } catch (error) {
      log.error({ err: error, channel: channel.id }, 'a message could not be composed');
      sent = sendFailure('the message could not be composed: see the notifier’s log', 'recipient');
    }
    // A failure during shutdown must not count against the channel.
    if (this.#isStopped && !sent.ok) return undefined;
    return {
      sent: sanitiseSendResult(sent),
      tookMs: Math.round(performance.now() - startedMs),
      channelVersion: channel.version,
    };
  };

  #report(result: JobMessageResult): void {
    if (this.#isStopped) return;
    this.#results.push(result);
    this.#reporting ??= this.#flush();
  }

  /** Writes results in batches, one per event-loop tick. Buffers them while Redis is down. */
  async #flush(): Promise<void> {
    await nextTurn();
    while (this.#results.length > 0) {
      const results = this.#results;
      this.#results = [];
      try {
        await this.#context.store.appendResults(results);
        this.#reported = [...this.#reported, ...results].slice(-REMEMBERED_RESULTS);
      } catch {
        if (this.#isStopped) break;
        this.#results = [...results, ...this.#results];
        await delay(REPORT_RETRY_MS);
      }
    }
    this.#reporting = undefined;
  }
}

/** Strips control characters and lone surrogates from remote error text, as PostgreSQL rejects some. */
export const sanitiseSendResult = (sent: Sent): Sent =>
  JSON.parse(JSON.stringify(sent), (_key, value: unknown) =>
    typeof value === 'string' ? value.replace(/[\p{Cc}\p{Cs}]+/gu, ' ') : value,
  ) as Sent;
