import { mayCarrySignInLinks } from '../../../control/channels/channel-scope.ts';
import { loadChannels, type ChannelStores, type StoredChannel } from '../../../control/channels/stored-channel.ts';
import { nextAttemptMs } from '../../../core/notifications/retries.ts';
import { GatheredReads } from '../../../platform/postgres/gathered-reads.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import { failed, type Sent, type SendFailure } from '../../../platform/sending/sent.ts';
import { WrittenNews } from '../messages/written-news.ts';
import type { NotifierMetrics } from '../metrics.ts';
import { giveBack } from './due-deliveries.ts';
import type { Letter, Teller } from './letter.ts';
import { loadLetters, type WaitingDelivery } from './load-letters.ts';
import { noteChannel, type ChannelNews } from './note-channel.ts';
import { addInstead, type NextChannel } from './next-deliveries.ts';
import { prepareLetters, type LetterSources } from './prepare-letters.ts';
import { nextReminderMs, OutcomeLog, UNTRIED, type DeliveryOutcome } from './record-attempts.ts';
import { SeenAlerts } from './seen-alerts.ts';
import { leaveUrlOf, writeNotice } from './write-notice.ts';

/** What a job knows: ids alone. */
export interface DeliverData {
  readonly channel: string;
  readonly deliveries: readonly string[];
}

export interface DeliverContext {
  readonly stores: ChannelStores;
  readonly tellers: Readonly<Record<StoredChannel['configuration']['kind'], Teller>>;
  /** Of the console. */
  readonly publicUrl: string;
  readonly metrics: NotifierMetrics;
  readonly log: Logger;
}

/** Messages of one job on their way at once. */
const AT_ONCE = 10;
/** A channel that fails is tried by one job of this process at a time; the others look again after this. */
const FAILING_WAIT_MS = 2000;

/** Tells what is due by one channel, and writes down what became of it. Running twice tells nothing twice but what a kill left unwritten. */
export class DeliverJob {
  readonly #context: DeliverContext;
  readonly #outcomes: OutcomeLog;
  readonly #channels: GatheredReads<string, StoredChannel>;
  readonly #waiting: GatheredReads<string, WaitingDelivery>;
  readonly #sources: LetterSources;
  readonly #trying = new Set<string>();
  /** Deliveries that nobody has answered yet. */
  readonly #underWay = new Set<string>();
  #isStopping = false;

  constructor(context: DeliverContext) {
    this.#context = context;
    const { stores, publicUrl } = context;
    const { database, keyRing } = stores;
    this.#outcomes = new OutcomeLog(database);
    this.#channels = new GatheredReads(async (ids) => byId(await loadChannels(database, keyRing, ids)));
    this.#waiting = new GatheredReads(async (ids) => byId(await loadLetters(stores, ids)));
    this.#sources = { alerts: new SeenAlerts(database), news: new WrittenNews(), publicUrl };
  }

  /** Nothing new is told; what is on its way may end. The rest is for whoever goes on. */
  stop(): void {
    this.#isStopping = true;
  }

  /** What nobody has answered by then is told again, with the same id. */
  async handOver(): Promise<void> {
    if (this.#underWay.size > 0) await giveBack(this.#context.stores.database, [...this.#underWay]);
  }

  async run({ channel: channelId, deliveries }: DeliverData): Promise<void> {
    const { stores } = this.#context;
    const [channels, found] = await Promise.all([this.#channels.find([channelId]), this.#waiting.find(deliveries)]);
    const channel = channels.get(channelId);
    const own = new Set(deliveries);
    const waiting = [...found.values()].filter(({ id }) => own.has(id));
    if (channel === undefined || waiting.length === 0) return;
    if (channel.disabled) {
      const failure = { failure: 'the channel is switched off' };
      await this.#record(
        channel,
        waiting.map((delivery) => giveUp(delivery, failure, null)),
      );
    } else if (channel.failing_since === null) {
      await this.#tellAll(channel, waiting);
    } else {
      // Nobody waits for a server that does not answer: the next channel begins, and this one is tried beside it.
      await addInstead(
        stores.database,
        waiting.map(({ id, next_channels: next }) => ({ id, instead: nextOf(next) })),
      );
      await this.#tryFailing(channel, waiting);
    }
  }

  async #tryFailing(channel: StoredChannel, waiting: readonly WaitingDelivery[]): Promise<void> {
    if (this.#trying.has(channel.id)) {
      const later = {
        state: 'waiting',
        reason: channel.failure,
        ...UNTRIED,
        due_ms: Date.now() + FAILING_WAIT_MS,
      } as const;
      await this.#record(
        channel,
        waiting.map(({ id }) => ({ id, ...later })),
      );
    } else {
      this.#trying.add(channel.id);
      try {
        await this.#tellAll(channel, waiting);
      } finally {
        this.#trying.delete(channel.id);
      }
    }
  }

  async #tellAll(channel: StoredChannel, waiting: readonly WaitingDelivery[]): Promise<void> {
    const { letters, outcomes } = await prepareLetters(this.#sources, waiting);
    await this.#record(channel, outcomes);
    const queue = [...letters];
    // What the channel answers to one it would answer to all: nobody waits for it again.
    let failure: Sent | undefined;
    let isFailing = channel.failing_since !== null;
    const tellNext = async (): Promise<void> => {
      const letter = queue.shift();
      if (letter === undefined) return;
      const startedMs = performance.now();
      for (const { id } of letter.deliveries) this.#underWay.add(id);
      const sent = failure ?? (await this.#tell(channel, letter));
      for (const { id } of letter.deliveries) this.#underWay.delete(id);
      // Its connection is closed with us.
      if (this.#isStopping && !sent.ok) return void queue.push(letter);
      const isWell = sent.ok || sent.concerns === 'recipient';
      if (!isWell) failure = sent;
      const news = isWell
        ? isFailing
          ? { failure: null }
          : undefined
        : { failure: sent.failure, disable: sent.isGone };
      isFailing = !isWell;
      // At once: what is not written down is told again after a kill.
      await this.#record(channel, this.#judge(letter, sent, Math.round(performance.now() - startedMs)), news);
    };
    const tellOn = async (): Promise<void> => {
      while (queue.length > 0 && !this.#isStopping) await tellNext();
    };
    // The first one alone, where nothing has arrived lately.
    if (isFailing && !this.#isStopping) await tellNext();
    await Promise.all(Array.from({ length: Math.min(AT_ONCE, queue.length) }, tellOn));
    const left = queue.flatMap((letter) => letter.deliveries.map(({ id }) => id));
    if (left.length > 0) await giveBack(this.#context.stores.database, left);
  }

  /** What cannot be written for one keeps nothing from the others. */
  async #tell(channel: StoredChannel, letter: Letter): Promise<Sent> {
    const { stores, tellers, publicUrl, log } = this.#context;
    if (letter.deliveries[0].purpose === 'account' && !mayCarrySignInLinks(channel)) {
      return failed('sign-in links go only through shared email channels', 'recipient', { isFinal: true });
    }
    try {
      return await tellers[channel.configuration.kind].tell(channel, {
        ...letter,
        notice: await writeNotice(stores, letter, publicUrl),
        leaveUrl: leaveUrlOf(stores.keyRing, letter, publicUrl),
      });
    } catch (error) {
      log.error({ err: error, delivery: letter.id }, 'a message cannot be written');
      return failed('the message cannot be written', 'recipient');
    }
  }

  #judge({ id: letterId, deliveries }: Letter, sent: Sent, tookMs: number): readonly DeliveryOutcome[] {
    const { attempts, seconds } = this.#context.metrics;
    const told_as = deliveries.length > 1 ? letterId : null;
    attempts.inc({ outcome: sent.ok ? 'delivered' : 'failed' });
    return deliveries.map((delivery) => {
      if (!sent.ok) return { ...retry(delivery, sent, tookMs), told_as };
      seconds.observe(Math.max(0, Date.now() - delivery.wanted_ms) / 1000);
      const again_ms = nextReminderMs(delivery);
      return { id: delivery.id, state: 'delivered', reason: null, ...UNTRIED, took_ms: tookMs, told_as, again_ms };
    });
  }

  async #record(channel: StoredChannel, outcomes: readonly DeliveryOutcome[], news?: ChannelNews): Promise<void> {
    await this.#outcomes.write(outcomes);
    if (news !== undefined) await noteChannel(this.#context.stores.database, channel.id, news);
  }
}

const byId = <T extends { readonly id: string }>(rows: readonly T[]): ReadonlyMap<string, T> =>
  new Map(rows.map((row) => [row.id, row]));

type Failure = Pick<SendFailure, 'failure'> & Partial<SendFailure>;

function retry(delivery: WaitingDelivery, sent: SendFailure, tookMs: number): DeliveryOutcome {
  const { attempts, wanted_ms: firstDueMs } = delivery;
  const { isFinal = false, isGone = false, retryAfterS } = sent;
  const next = nextAttemptMs({ attempts: attempts + 1, firstDueMs, nowMs: Date.now(), retryAfterS });
  const failed = giveUp(delivery, sent, tookMs);
  return isFinal || isGone || next === undefined ? failed : { ...failed, state: 'waiting', due_ms: Math.round(next) };
}

/** The next channel takes over after the first attempt, whether this one goes on or not. */
function giveUp(delivery: WaitingDelivery, { failure }: Failure, tookMs: number | null): DeliveryOutcome {
  const { id, attempts, next_channels: nextChannels } = delivery;
  const instead = attempts > 0 ? null : nextOf(nextChannels);
  const again_ms = nextReminderMs(delivery);
  return { id, state: 'failed', reason: failure, ...UNTRIED, took_ms: tookMs, instead, again_ms };
}

function nextOf([channel, ...next]: readonly string[]): NextChannel | null {
  return channel === undefined ? null : { channel, next };
}
