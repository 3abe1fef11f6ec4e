import { SEND_PRIORITY, type SendPriority } from '../../../core/notifications/choose-sends.ts';
import type { ChannelLimits } from '../channels/channel-type.ts';
import { DeadlineQueue, type Queued } from './deadline-queue.ts';

/** A message that waits for its channel. */
export interface Ready extends Queued {
  readonly channel: string;
  readonly priority: SendPriority;
  readonly isRetry: boolean;
  /** Messages with the same key are sent as one. */
  readonly group?: string | undefined;
}

export interface ChannelState extends ChannelLimits {
  readonly concurrency: number;
  readonly isFailing: boolean;
  /** While it is failing: no retry before this time, Unix milliseconds. */
  readonly retryNotBeforeMs: number;
  /** The receiver has asked for a pause, which only an urgent first attempt ignores. */
  readonly pausedUntilMs: number;
}

interface Lane<T extends Ready> {
  /** By priority. */
  readonly queues: readonly DeadlineQueue<T>[];
  inFlight: number;
  /** Start times within the rate limit's window, oldest first. */
  starts: number[];
}

/** Shares of a rate limit. The rest is kept for higher priorities. */
const RATE_SHARE = { staff: 0.8, public: 0.7 };

/** Releases messages by priority, within each channel's own concurrency and rate limit. */
export class ChannelScheduler<T extends Ready> {
  readonly #lanes = new Map<string, Lane<T>>();

  /** A message that is already waiting keeps its place. */
  put(ready: T): void {
    for (const [priority, queue] of this.#laneOf(ready.channel).queues.entries()) {
      if (priority === ready.priority) queue.put(ready);
      else queue.delete(ready.id);
    }
  }

  /** Returns whether it was waiting. */
  remove({ id, channel, priority }: Ready): boolean {
    const queue = this.#laneOf(channel).queues[priority];
    return queue !== undefined && queue.delete(id);
  }

  /** Counts a send in flight, or its end. */
  count(channel: string, change: 1 | -1): void {
    this.#laneOf(channel).inFlight += change;
  }

  /**
   * The messages that may start now, each as the entries that it carries. They count as in flight.
   *
   * @param isCurrent false for an entry that must first be reconciled again
   */
  take(
    nowMs: number,
    stateOf: (channel: string) => ChannelState,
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
          const openMs = openAtMs(lane, state, ready.priority);
          const startMs = Math.max(openMs, heldUntilMs(state, ready));
          if (startMs > nowMs) wakeMs = Math.min(wakeMs, startMs);
          if (openMs > nowMs) break;
          if (startMs > nowMs || !isCurrent(ready)) continue;
          const message: [T, ...T[]] = [ready, ...othersOfGroup(lane, ready, nowMs).filter(isCurrent)];
          for (const each of message) this.remove(each);
          lane.inFlight += 1;
          if (state.rate !== undefined) lane.starts.push(nowMs);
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

/** When the channel has room for this priority; Infinity until a send ends. One slot is kept for urgent messages. */
function openAtMs(
  { inFlight, starts }: Lane<Ready>,
  { concurrency, isFailing, rate }: ChannelState,
  priority: SendPriority,
): number {
  const slots = priority === SEND_PRIORITY.urgent ? concurrency : isFailing ? 1 : Math.max(1, concurrency - 1);
  if (inFlight >= slots) return Infinity;
  if (rate === undefined) return 0;
  const share =
    priority === SEND_PRIORITY.urgent ? 1 : priority < SEND_PRIORITY.public ? RATE_SHARE.staff : RATE_SHARE.public;
  const allowed = Math.max(1, Math.floor(rate.count * share));
  const blocking = starts.at(-allowed);
  return blocking === undefined ? 0 : blocking + rate.seconds * 1000;
}

const heldUntilMs = ({ retryNotBeforeMs, pausedUntilMs }: ChannelState, { priority, isRetry }: Ready): number =>
  isRetry ? Math.max(retryNotBeforeMs, pausedUntilMs) : priority === SEND_PRIORITY.urgent ? 0 : pausedUntilMs;

const othersOfGroup = <T extends Ready>({ queues }: Lane<T>, { id, group }: T, nowMs: number): readonly T[] =>
  group === undefined
    ? []
    : queues.flatMap((queue) => [...queue.inOrder(nowMs)]).filter((each) => each.group === group && each.id !== id);
