import type { StoredChannel } from '../../../control/notifications/channels/stored-channel.ts';
import { acknowledgeByLink } from '../../../control/notifications/routes/acknowledge-by-link.ts';
import { createChannelToken } from '../../../control/notifications/routes/channel-link.ts';
import { intersectZones } from '../../../control/zone-scope.ts';
import { recipientLocationZones } from '../../../core/notifications/routing.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import type { ChannelSender } from '../channels/channel-type.ts';
import type { RoutingDirectory } from '../directory/directory.ts';
import type { OutageTracker } from '../health/outage-tracker.ts';
import { writeConfirmation, type AnsweredQuestion } from './confirmation.ts';
import { readAlertRecords, stateOfQuestion } from './question-state.ts';
import type { Question, Questions } from './questions.ts';
import type { FindReplyReader, Inbox } from './reply-reader.ts';

interface ReplyWatchContext {
  readonly stores: Parameters<typeof acknowledgeByLink>[0];
  readonly directory: RoutingDirectory;
  readonly outages: Pick<OutageTracker, 'current' | 'found'>;
  readonly questions: Questions;
  readonly readerOf: FindReplyReader;
  readonly sender: ChannelSender;
  readonly log: Logger;
}

/** A channel's confirmations use its rate limit, so those that follow each other closely are merged. */
const CONFIRMATION_GAP_S = 15;
const PAUSE_AFTER_FAILURE_S = 10;

/** On the coordinator: fetches replies while a question is open, and confirms each acknowledgement, whoever has made it. */
export class ReplyWatch {
  readonly #context: ReplyWatchContext;
  /** The pass in which each task may start again. Infinity while it runs. */
  readonly #duePasses = new Map<string, number>();
  /** By task, while it fails. */
  readonly #failures = new Map<string, string>();
  /** The channels that the last pass had to read, by task. */
  #reading = new Map<string, readonly StoredChannel[]>();
  /** Counts the seconds: while any question waits, there is one pass in each. */
  #passes = 0;

  constructor(context: ReplyWatchContext) {
    this.#context = context;
  }

  /** Waits for no provider, so that a slow one delays no other. Returns whether any question waits for something. */
  async pass(): Promise<boolean> {
    const { stores, directory, outages, questions, readerOf } = this.#context;
    if (outages.found === undefined || ![...directory.channels.values()].some(readerOf)) {
      this.#reading.clear();
      return false;
    }
    this.#passes += 1;
    const all = await questions.list();
    const records = await readAlertRecords(stores.redis, all);
    const open: Question[] = [];
    const over: Question[] = [];
    const answered: AnsweredQuestion[] = [];
    for (const question of all) {
      const { message } = question;
      const sources = { records, outages: outages.current, ...this.#zonesOf(question) };
      const state = stateOfQuestion(question, sources, Date.now());
      // A press that stayed unread during maintenance would silence the alarm that follows it.
      if (state === 'open' || state === 'paused') open.push(question);
      else if (typeof state === 'object' && message) answered.push({ ...question, message, answer: state });
      else if (state !== 'kept') over.push(question);
    }
    await questions.spend([...answered, ...over]);
    await questions.close(over);
    this.#confirm(answered);
    this.#poll(open);
    return open.length + answered.length > 0;
  }

  /** The names of the channels whose replies cannot be fetched, with the reason. */
  listFailures(): { name: string; failure: string }[] {
    return [...this.#failures].flatMap(([task, failure]) =>
      (this.#reading.get(task) ?? []).map(({ name }) => ({ name, failure })),
    );
  }

  #zonesOf({ channel, route }: Question) {
    const { channels, routes } = this.#context.directory;
    const stored = routes.get(route);
    const rights = intersectZones(stored?.reach ?? null, channels.get(channel)?.zones ?? null);
    return { rights, zones: recipientLocationZones(rights, stored?.route.zones ?? null) };
  }

  #confirm(answered: readonly AnsweredQuestion[]): void {
    const { directory, questions, readerOf, sender } = this.#context;
    const newestFirst = answered.toSorted((a, b) => b.askedMs - a.askedMs);
    for (const id of new Set(answered.map(({ channel }) => channel))) {
      const [first, ...others] = newestFirst.filter(({ channel }) => channel === id);
      if (first === undefined) continue;
      const channel = directory.channels.get(id);
      const isAlike = ({ answer, message }: AnsweredQuestion): boolean =>
        JSON.stringify(answer) === JSON.stringify(first.answer) && message.status === first.message.status;
      const together = [first, ...others.filter(isAlike)] as const;
      this.#start(`confirm ${id}`, [id], CONFIRMATION_GAP_S, async () => {
        const sent = channel && readerOf(channel) && (await sender.send(channel, writeConfirmation(together)));
        const isOwed = sent?.ok === false && sent.isFinal !== true && !sent.addresses?.accepted.length;
        if (!isOwed) await questions.close(together);
        return isOwed ? sent.failure : undefined;
      });
    }
  }

  #poll(open: readonly Question[]): void {
    const { directory, readerOf } = this.#context;
    const inboxes = new Map<string, [StoredChannel, ...StoredChannel[]]>();
    for (const channel of directory.channels.values()) {
      const reader = readerOf(channel);
      if (!reader || !(reader.isAlwaysRead === true || open.some((each) => each.channel === channel.id))) continue;
      const key = reader.inboxKeyOf(channel);
      inboxes.set(key, [channel, ...(inboxes.get(key) ?? [])]);
    }
    this.#reading = inboxes;
    for (const [key, channels] of inboxes) {
      const reader = readerOf(channels[0]);
      if (reader === undefined) continue;
      const take: Inbox['take'] = (token, isSource) =>
        this.#take(token, (each) => readerOf(each)?.inboxKeyOf(each) === key && isSource(each));
      const ids = channels.map(({ id }) => id);
      const read = () => reader.read({ key, channels, take, receipts: this.#receiptsOf(channels[0], open) });
      this.#start(key, ids, reader.intervalS, read);
    }
  }

  #receiptsOf(channel: StoredChannel, open: readonly Question[]): Inbox['receipts'] {
    const receipts = new Map<string, string>();
    for (const { key, channel: id, message } of open) {
      if (id !== channel.id || message === undefined) continue;
      for (const each of message.receipts)
        receipts.set(each, this.#context.questions.tokenOf(key, message.code, channel));
    }
    return receipts;
  }

  /** A reply passes the same checks as the channel's acknowledge link. */
  async #take(token: string, isSource: (channel: StoredChannel) => boolean): Promise<boolean> {
    const { stores, directory, questions } = this.#context;
    const question = await questions.findAnswered(token, directory.channels);
    const channel = question && directory.channels.get(question.channel);
    if (question === undefined || channel === undefined || !isSource(channel)) return false;
    const link = createChannelToken(stores.keyRing, question.target, question.route, channel) ?? '';
    const result = await acknowledgeByLink(stores, { token: link }, null);
    if (result.ok || result.error.code === 'alert-over') await questions.spend([question]);
    return result.ok;
  }

  /** @param run resolves to its failure, if any */
  #start(task: string, channels: string[], intervalS: number, run: () => Promise<string | undefined>): void {
    const started = this.#passes;
    if (started < (this.#duePasses.get(task) ?? 0)) return;
    this.#duePasses.set(task, Infinity);
    void run()
      .catch((error: unknown) => `an answer cannot be recorded: ${String(error)}`)
      .then((failure) => {
        // The task's name may contain a login.
        if (failure !== undefined && !this.#failures.has(task))
          this.#context.log.warn({ channels, failure }, 'replies cannot be fetched or confirmed, trying again');
        if (failure === undefined) this.#failures.delete(task);
        else this.#failures.set(task, failure);
        this.#duePasses.set(task, started + Math.max(intervalS, failure === undefined ? 0 : PAUSE_AFTER_FAILURE_S));
      });
  }
}
