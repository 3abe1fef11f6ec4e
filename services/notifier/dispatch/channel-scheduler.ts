import type { NotificationReason } from '../../../core/notifications/delivery.ts';
import { SEND_PRIORITY, type SendPriority } from '../../../core/notifications/select-due-deliveries.ts';
import type { ChannelLimits, ChannelRate } from '../channels/channel-type.ts';

interface DeadlineEntry {
  readonly id: string;
  readonly priority: SendPriority;
  /** True for an earthquake's first warning or an update of it. */
  readonly isWarning?: boolean;
  /** When the shaking reaches the recipient, in Unix milliseconds. */
  readonly deadlineMs?: number | undefined;
  /** True if the recipient has already been warned. */
  readonly isUpdate?: boolean | undefined;
}

interface Bucket<T> {
  readonly key: string;
  readonly deadlineMs: number;
  readonly isUpdate: boolean;
  /** Goes before the Extreme device alerts that share its priority. */
  readonly isUrgentWarning: boolean;
  /** Entries in FIFO order. */
  readonly entries: Map<string, T>;
}

/** Time to deliver and read a warning. Without it, an overloaded channel would send each one just as the shaking begins. */
const USEFUL_LEAD_MS = 5000;

/**
 * Earliest deadline first among those that can still be met, then the most recently missed, then those without one.
 * First warnings go before updates. Entries are bucketed by the
 * second, so that a revised epicentre, which moves every deadline, needs no sort of all entries.
 */
class DeadlineQueue<T extends DeadlineEntry> {
  readonly #buckets = new Map<string, Bucket<T>>();
  readonly #bucketById = new Map<string, Bucket<T>>();

  get size(): number {
    return this.#bucketById.size;
  }

  /** Queues an entry. One that is already queued keeps its position unless its deadline changed. */
  put(entry: T): void {
    const deadlineMs = Math.floor((entry.deadlineMs ?? 0) / 1000) * 1000;
    const isUpdate = entry.isUpdate === true;
    const isUrgentWarning = entry.isWarning === true && entry.priority === SEND_PRIORITY.urgent;
    const key = `${deadlineMs}|${isUpdate}|${isUrgentWarning}`;
    if (this.#bucketById.get(entry.id)?.key !== key) this.delete(entry.id);
    const bucket = this.#buckets.get(key) ?? {
      key,
      deadlineMs,
      isUpdate,
      isUrgentWarning,
      entries: new Map<string, T>(),
    };
    this.#buckets.set(key, bucket);
    this.#bucketById.set(entry.id, bucket);
    bucket.entries.set(entry.id, entry);
  }

  delete(id: string): boolean {
    const bucket = this.#bucketById.get(id);
    if (bucket === undefined) return false;
    bucket.entries.delete(id);
    if (bucket.entries.size === 0) this.#buckets.delete(bucket.key);
    return this.#bucketById.delete(id);
  }

  /** Entries may be deleted during the iteration. */
  *inOrder(nowMs: number): Generator<T> {
    const urgencyOf = ({ deadlineMs }: Bucket<T>): number =>
      deadlineMs - nowMs >= USEFUL_LEAD_MS ? 0 : deadlineMs > nowMs ? 1 : 2;
    const buckets = [...this.#buckets.values()].sort(
      (a, b) =>
        Number(b.isUrgentWarning) - Number(a.isUrgentWarning) ||
        urgencyOf(a) - urgencyOf(b) ||
        Number(a.isUpdate) - Number(b.isUpdate) ||
        (urgencyOf(a) === 2 ? b.deadlineMs - a.deadlineMs : a.deadlineMs - b.deadlineMs),
    );
    for (const { entries } of buckets) yield* entries.values();
  }
}

export interface QueuedMessage extends DeadlineEntry {
  readonly channel: string;
  readonly isRetry: boolean;
  readonly reason?: NotificationReason;
  /** Messages with the same key are sent as one. */
  readonly group?: string | undefined;
  /** Until then, it leaves only together with another message of its group. Unix milliseconds. */
  readonly gatherUntilMs?: number | undefined;
}

export interface ChannelSchedulingState extends ChannelLimits {
  readonly concurrency: number;
  readonly isFailing: boolean;
  /** While the channel is failing: earliest time of the next retry, in Unix milliseconds. */
  readonly retryNotBeforeMs: number;
  /** End of the receiver's `Retry-After`. Only the first attempt of an urgent message ignores it. */
  readonly pausedUntilMs: number;
}

interface Lane<T extends QueuedMessage> {
  /** One queue per priority. */
  readonly queues: readonly DeadlineQueue<T>[];
  inFlight: number;
  /** Start times of the requests within the rate limit's window, oldest first. */
  starts: number[];
}

/** Share of a channel's rate limit that lower priorities may use. The rest is reserved for higher ones. */
const RATE_SHARE = { staff: 0.8, public: 0.7 };

/** Releases messages by priority, within each channel's own concurrency and rate limit. */
export class ChannelScheduler<T extends QueuedMessage> {
  readonly #lanes = new Map<string, Lane<T>>();

  /** Queues a message. One that is already queued keeps its position. */
  put(ready: T): void {
    for (const [priority, queue] of this.#laneOf(ready.channel).queues.entries()) {
      if (priority === ready.priority) queue.put(ready);
      else queue.delete(ready.id);
    }
  }

  /** Dequeues a message. Returns whether it was queued. */
  remove({ id, channel, priority }: QueuedMessage): boolean {
    const queue = this.#laneOf(channel).queues[priority];
    return queue !== undefined && queue.delete(id);
  }

  /** Moves the rate limits' windows back with the clock. */
  rewind(byMs: number): void {
    for (const lane of this.#lanes.values()) lane.starts = lane.starts.map((startMs) => startMs - byMs);
  }

  /** Adjusts the channel's count of sends in flight. */
  count(channel: string, change: 1 | -1): void {
    this.#laneOf(channel).inFlight += change;
  }

  /**
   * Dequeues the messages that may start now, each as its group of entries, and counts them as in flight.
   *
   * @param isCurrent false for an entry that must wait; an entry for which it returns true is taken
   */
  take(
    nowMs: number,
    stateOf: (channel: string) => ChannelSchedulingState,
    isCurrent: (ready: T) => boolean,
  ): { readonly messages: readonly (readonly [T, ...T[]])[]; readonly wakeMs: number } {
    const messages: [T, ...T[]][] = [];
    let wakeMs = Infinity;
    for (const [channel, lane] of this.#lanes) {
      if (lane.queues.every(({ size }) => size === 0)) continue;
      const state = stateOf(channel);
      lane.starts = lane.starts.filter((startMs) => startMs > nowMs - (state.rate?.seconds ?? 0) * 1000);
      for (const queue of lane.queues) {
        for (const ready of queue.inOrder(nowMs)) {
          const openMs = openAtMs(lane, state, ready);
          const startMs = Math.max(openMs, heldUntilMs(state, ready), ready.gatherUntilMs ?? 0);
          if (startMs > nowMs) wakeMs = Math.min(wakeMs, startMs);
          if (openMs > nowMs) break;
          if (startMs > nowMs || !isCurrent(ready)) continue;
          const message: [T, ...T[]] = [ready, ...othersOfGroup(lane, ready, nowMs).filter(isCurrent)];
          for (const each of message) this.remove(each);
          lane.inFlight += 1;
          if (state.rate !== undefined) recordRequests(lane, state.rate, ready, nowMs);
          messages.push(message);
        }
      }
    }
    return { messages, wakeMs };
  }

  #laneOf(channel: string): Lane<T> {
    const lane = this.#lanes.get(channel) ?? {
      queues: Object.values(SEND_PRIORITY).map(() => new DeadlineQueue<T>()),
      inFlight: 0,
      starts: [],
    };
    this.#lanes.set(channel, lane);
    return lane;
  }
}

const requestsOf = (rate: ChannelRate, { reason, isWarning }: QueuedMessage): number =>
  (reason && rate.requests?.[reason]) ?? (isWarning === true ? undefined : rate.requestsUnlessWarning) ?? 1;

function recordRequests({ starts }: Lane<QueuedMessage>, rate: ChannelRate, ready: QueuedMessage, nowMs: number): void {
  const windowMs = rate.seconds * 1000;
  for (let left = requestsOf(rate, ready); left > 0; left -= 1) {
    // A bucket's request is backdated, so that it leaves the window when its token is refilled.
    starts.push(rate.isBucket === true ? (starts.at(-1) ?? nowMs - windowMs) + windowMs / rate.count : nowMs);
  }
}

/** When the channel has capacity for this priority; Infinity until a send ends. Reserves one urgent slot. */
function openAtMs(
  { inFlight, starts }: Lane<QueuedMessage>,
  { concurrency, isFailing, rate, minGapMs }: ChannelSchedulingState,
  ready: QueuedMessage,
): number {
  const { priority } = ready;
  const slots = priority === SEND_PRIORITY.urgent ? concurrency : isFailing ? 1 : Math.max(1, concurrency - 1);
  if (inFlight >= slots) return Infinity;
  if (rate === undefined) return 0;
  const share =
    priority === SEND_PRIORITY.urgent ? 1 : priority < SEND_PRIORITY.public ? RATE_SHARE.staff : RATE_SHARE.public;
  // Long messages leave room for one warning, even if they are urgent.
  const reserved = rate.requestsUnlessWarning !== undefined && ready.isWarning !== true ? 1 : 0;
  const usable = Math.min(Math.floor(rate.count * share), rate.count - reserved);
  const allowed = Math.max(1, usable - requestsOf(rate, ready) + 1);
  const blocking = starts.at(-allowed);
  const gapEndsMs = minGapMs === undefined ? 0 : (starts.at(-1) ?? -Infinity) + minGapMs;
  return Math.max(gapEndsMs, blocking === undefined ? 0 : blocking + rate.seconds * 1000);
}

const heldUntilMs = (
  { retryNotBeforeMs, pausedUntilMs }: ChannelSchedulingState,
  { priority, isRetry }: QueuedMessage,
): number =>
  isRetry ? Math.max(retryNotBeforeMs, pausedUntilMs) : priority === SEND_PRIORITY.urgent ? 0 : pausedUntilMs;

const othersOfGroup = <T extends QueuedMessage>({ queues }: Lane<T>, { id, group }: T, nowMs: number): readonly T[] =>
  group === undefined
    ? []
    : queues.flatMap((queue) => [...queue.inOrder(nowMs)]).filter((each) => each.group === group && each.id !== id);
